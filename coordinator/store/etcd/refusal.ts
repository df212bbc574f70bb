import { Refusal } from './schemas.ts';

/** An error answer of the gateway. */
export interface GatewayRefusal {
  /** One of `grpcCodes`, or another gRPC code. */
  readonly code: number;
  readonly message: string;
}

/**
 * The gRPC codes that need their own errors. All other codes mean that the store cannot answer now. `unavailable`: etcd has
 * no leader at the moment, or its members did not answer in time.
 */
export const grpcCodes = { unknown: 2, invalidArgument: 3, notFound: 5, unavailable: 14 } as const;

/** Undefined if the body is not an error answer of the gateway. */
export function refusalOf(body: unknown): GatewayRefusal | undefined {
  const parsed = Refusal.safeParse(body);
  return parsed.success ? parsed.data : undefined;
}

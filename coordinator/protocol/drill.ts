import * as z from 'zod';

/** Long enough for the node to count as dead, and far below the time after which its data are copied to others. */
const longestDrillSeconds = 120;

/**
 * The query of `POST /v1/nodes/<id or name>/drill`. The node is cut off from the first line of the answer that is not empty,
 * until the answer ends or the client disconnects.
 */
export const DrillQuery = z.strictObject({ seconds: z.int().min(1).max(longestDrillSeconds) });

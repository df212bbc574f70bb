import { endpoints } from './endpoints-service.ts';
import { redisEndpoints } from './redis-endpoints.ts';
import { sharedClient } from './shared-client.ts';

/**
 * A line for the section `[Unit]` of Apache and of the workers. At a shutdown, systemd stops units in the reverse order. So
 * the last requests still reach the databases, Redis and the common files. The line does not start these units.
 */
export const afterDataAccess = `After=${endpoints.unit} ${redisEndpoints.unit} ${sharedClient.unit}`;

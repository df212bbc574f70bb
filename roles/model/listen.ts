/** The ports of a node. They do not overlap, so that all five roles can run on one machine. */
export const listen = {
  /** HAProxy, on every address. */
  http: 80,
  /** HAProxy with TLS, on every address. HTTP/3 uses the same port of UDP. */
  https: 443,
  /** Gossip (TCP) and heartbeats (UDP), on the node's own address. */
  gossip: 7700,
  /** The agent's HTTPS API, on the node's own address. */
  api: 7701,
  /** etcd for clients, on loopback only. */
  etcdClient: 7702,
  /** etcd for its peers, on the node's own address. */
  etcdPeer: 7703,
  /** The agent's metrics for Prometheus, on the node's own address. Closed by default. */
  metrics: 7704,
  /** The agent, for clients with a deploy key, on every address of a balancer. Closed while there is no such key. */
  deploys: 7705,
  /** rsyslog on a log node, for the other nodes. */
  logs: 7706,
  /** `muster dashboard`, on loopback. It is always the same, so that an operator can use the same tunnel every day. */
  dashboard: 7780,
  /** Apache, on the node's own address. */
  web: 8081,
  /** Apache, on loopback. It serves releases of applications that are not checked yet. */
  preview: 8083,
  /** HAProxy in front of the HTTP workers of applications, on every address. Only balancers can reach it. */
  workers: 8084,
  /** nginx, on the node's own address. */
  cache: 8080,
  /** The GlusterFS daemon, on the node's own address. */
  volumes: 24_007,
  /**
   * The bricks of the GlusterFS volume, on the node's own address. A node has one brick. While a brick is
   * replaced, its successor uses the next port.
   */
  bricks: [49_152, 49_153, 49_154],
  /** The kernel's NFS server, on every address. Only web nodes can reach it. */
  files: 2049,
  /**
   * HAProxy, for caches only. If a cache has no stored answer, it sends the request back to the balancer that
   * it came from.
   */
  origin: 8082,
  /** The common memcached, on the node's own address. It has the sessions of the default site. */
  pool: 11211,
  /**
   * mariadbd, on the node's own address. On the loopback of every web node, this is the port for writes,
   * wherever the primary is.
   */
  database: 3306,
  /**
   * The port for reads, on the loopback of every web node. Reads go to the replicas, or to the primary if
   * there are none.
   */
  databaseReads: 3307,
  /**
   * The first port for the Redis of applications. Each application has its own port, by its user id: on the address of
   * the node that runs its Redis, and on the loopback of every web node.
   */
  redis: 16_000,
  /** The first port for the memcached of applications, on the address of every cache. Each has its own, by its user id. */
  sessions: 17_000,
} as const;

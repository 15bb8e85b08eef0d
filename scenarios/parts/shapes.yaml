# Included by other scenarios: each seed draws how the cluster is laid out and secured, and its storage thresholds.
swarm:
  draw:
    cluster.shape: [separate, separate, combined, combined, single]
    cluster.tls: [false, true]
    cluster.acls: [false, true]
    cluster.config.client: [{}, {}, {dns: {enabled: true}}]
    cluster.config.server: [{}, {raft_snapshot_threshold: 20, raft_snapshot_interval: 10s, raft_trailing_logs: 5}]
    workload.filler: [0, 0, 0, 0, 0, 100]
    workload.namespace: [default, shop]

# What a server does beyond Raft and gossip: the peer set, leadership, evaluations, plans, nodes.
add_library(core_server STATIC)
target_sources(core_server
  PRIVATE alloc_waits.cpp alloc_waits.hpp archive.cpp archive_files.cpp autopilot.cpp blocked_evals.cpp cluster.cpp collection.cpp commit_witness.cpp dry_run.cpp row_limits.cpp consensus.cpp csi_claims.cpp deployments.cpp drains.cpp entries.cpp eval_broker.cpp evaluations.cpp event_log.cpp garbage.cpp heartbeats.cpp impl.hpp keyring.cpp launches.cpp leadership.cpp leaving.cpp levels.cpp
    membership.cpp missed_evaluations.cpp node_credentials.cpp node_leave.cpp nodes.cpp predecessors.cpp outcomes.cpp peer_set.cpp peers.cpp peers_file.cpp raft_metrics.cpp rejections.cpp replication.cpp requests.cpp restoring.cpp rollback.cpp saving.cpp scheduling.cpp scheduling_metrics.cpp shared_rows.cpp server.cpp snapshotting.cpp snapshots.cpp tar.cpp starting.cpp twins.cpp variable_locks.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    archive.hpp archive_files.hpp autopilot.hpp blocked_evals.hpp collection.hpp commit_witness.hpp dry_run.hpp row_limits.hpp consensus.hpp csi_claims.hpp deployments.hpp drains.hpp duty.hpp entries.hpp eval_broker.hpp evaluations.hpp event_log.hpp garbage.hpp heartbeats.hpp job_limits.hpp keyring.hpp keyring_config.hpp launches.hpp leadership.hpp membership.hpp missed_evaluations.hpp node_credentials.hpp node_leave.hpp nodes.hpp predecessors.hpp peer_set.hpp peers_file.hpp pure_results.hpp raft_metrics.hpp rejections.hpp replication.hpp replication_config.hpp restoring.hpp rollback.hpp scheduling.hpp scheduling_metrics.hpp scheduler_workers.hpp server.hpp shared_rows.hpp snapshotting.hpp snapshots.hpp tar.hpp twins.hpp variable_locks.hpp)
target_link_libraries(core_server
  PUBLIC core_gossip core_keyring core_raft core_scheduler core_state core_storage core_wire_rpc core_world
  PRIVATE core_cron core_wire_csi core_wire_protobuf fmt::fmt OpenSSL::Crypto ZLIB::ZLIB)

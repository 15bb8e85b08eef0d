# The pure agent: joins server, client and API; one machine, events in, effects out.
add_subdirectory(discovery/clouds)
add_library(core_agent STATIC)
target_sources(core_agent
  PRIVATE
    agent.cpp clock.cpp lifecycle.cpp settings.cpp world_calls.cpp
    discovery/cloud_queries.cpp discovery/consul_presence.cpp discovery/consul_search.cpp discovery/joiner.cpp discovery/names.cpp
      discovery/server_search.cpp
    halves/client_calls.cpp halves/client_half.cpp halves/server_half.cpp halves/server_outputs.cpp
    recording/moment.cpp recording/recording.cpp recording/replay.cpp
    requests/blocking.cpp requests/client_requests.cpp requests/computations.cpp requests/forwarder.cpp
      requests/held.cpp requests/http_requests.cpp requests/identities.cpp requests/next_hop.cpp requests/replies.cpp
      requests/quick_reads.cpp requests/request_log.cpp requests/router.cpp requests/archive_transfers.cpp requests/server_requests.cpp
      requests/steps.cpp requests/view.cpp requests/watchers.cpp requests/writes.cpp
    rpc/certificate.cpp rpc/inbox.cpp rpc/known_servers.cpp rpc/node_paths.cpp rpc/peer_names.cpp rpc/regions.cpp
      rpc/bulk.cpp rpc/connection.cpp rpc/rpc.cpp rpc/silence_judge.cpp rpc/transport.cpp rpc/transport_tls.cpp
    requests/audit_log.cpp rpc/admissions.cpp upkeep/backups.cpp upkeep/generations.cpp upkeep/own_machine.cpp upkeep/renewal.cpp
    streams/event_follows.cpp streams/exec_sessions.cpp streams/inspections.cpp streams/log_follows.cpp
      streams/monitors.cpp
    telemetry/client_metrics.cpp telemetry/incidents.cpp telemetry/publishing.cpp telemetry/request_rates.cpp
      telemetry/machine_warnings.cpp telemetry/problem_watch.cpp telemetry/port_checks.cpp telemetry/usage.cpp upkeep/gossip_keys.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    agent.hpp clock.hpp lifecycle.hpp settings.hpp turn.hpp world_calls.hpp
    discovery/cloud_queries.hpp discovery/consul_presence.hpp discovery/consul_search.hpp discovery/joiner.hpp discovery/names.hpp
      discovery/server_search.hpp
    halves/client_calls.hpp halves/client_half.hpp halves/server_half.hpp halves/server_outputs.hpp
    recording/moment.hpp recording/recording.hpp
    requests/blocking.hpp requests/client_requests.hpp requests/computations.hpp requests/forwarder.hpp
      requests/held.hpp requests/http_requests.hpp requests/identities.hpp requests/next_hop.hpp requests/replies.hpp
      requests/request.hpp requests/request_log.hpp requests/router.hpp requests/archive_transfers.hpp requests/server_requests.hpp requests/steps.hpp
      requests/quick_reads.hpp requests/view.hpp requests/watchers.hpp requests/writes.hpp
    rpc/certificate.hpp rpc/inbox.hpp rpc/known_servers.hpp rpc/node_paths.hpp rpc/peer_names.hpp rpc/refused_by.hpp
      rpc/regions.hpp rpc/bulk.hpp rpc/connection.hpp rpc/rpc.hpp rpc/silence.hpp rpc/silence_judge.hpp rpc/transport.hpp
    requests/audit_log.hpp rpc/admissions.hpp upkeep/backups.hpp upkeep/generations.hpp upkeep/own_machine.hpp upkeep/renewal.hpp
    streams/event_follows.hpp streams/exec_sessions.hpp streams/inspections.hpp streams/log_follows.hpp
      streams/monitors.hpp
    telemetry/client_metrics.hpp telemetry/incidents.hpp telemetry/log_rate_limit.hpp telemetry/publishing.hpp
      telemetry/machine_warnings.hpp telemetry/problem_watch.hpp telemetry/request_rates.hpp telemetry/usage.hpp
      telemetry/port_checks.hpp upkeep/gossip_keys.hpp)
target_link_libraries(core_agent
  PUBLIC core_agent_clouds core_api core_client core_consul core_parts core_server core_trust core_wire_rpc core_world PRIVATE core_crypto core_describe core_wire_protobuf PkgConfig::zstd fmt::fmt)

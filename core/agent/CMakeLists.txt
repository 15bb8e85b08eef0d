# The pure agent: joins server, client and API; one machine, events in, effects out.
add_library(core_agent STATIC)
target_sources(core_agent
  PRIVATE agent.cpp blocking.cpp certificate.cpp client_calls.cpp client_metrics.cpp computations.cpp connections.cpp node_paths.cpp consul.cpp event_stream.cpp identities.cpp impl.hpp inspections.cpp joining.cpp lifecycle.cpp moment.cpp outcomes.cpp peer_names.cpp recording.cpp refusals.cpp regions.cpp replay.cpp request_rates.cpp requests.cpp sessions.cpp streams.cpp telemetry.cpp transport.cpp transport_tls.cpp usage.cpp view.cpp volume_calls.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES agent.hpp blocking.hpp certificate.hpp client_metrics.hpp computations.hpp identities.hpp node_paths.hpp moment.hpp peer_names.hpp recording.hpp refused_by.hpp regions.hpp request.hpp request_rates.hpp transport.hpp)
target_link_libraries(core_agent
  PUBLIC core_api core_client core_consul core_server core_wire_rpc core_world PRIVATE core_crypto core_describe core_wire_protobuf PkgConfig::zstd fmt::fmt)

# SWIM, Lifeguard and Serf: members, suspicion, broadcasts, Lamport clocks. To it a server is a member with tags.
add_library(core_gossip STATIC)
target_sources(core_gossip
  PRIVATE broadcast_queue.cpp config.cpp coordinates.cpp departure.cpp event_ring.cpp exchanges.cpp filters.cpp gossip.cpp
    identity.cpp internal_queries.cpp member_table.cpp merge_rule.cpp metrics.cpp moves.cpp name_index.cpp node_table.cpp outbox.cpp pool.cpp queries.cpp serf.cpp serf_sync.cpp
    snapshot.cpp suspicion.cpp swim.cpp swim_packet.cpp swim_probe.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
  FILES awareness.hpp broadcast_queue.hpp config.hpp coordinates.hpp departure.hpp event_ring.hpp events.hpp exchanges.hpp
    filters.hpp forgotten.hpp gossip.hpp identity.hpp ids.hpp lamport.hpp member.hpp member_table.hpp merge_rule.hpp metrics.hpp moves.hpp name_index.hpp node_table.hpp outbox.hpp pool.hpp prober.hpp
    queries.hpp serf.hpp snapshot.hpp suspicion.hpp swim.hpp ticker.hpp turn.hpp)
target_link_libraries(core_gossip PUBLIC core_base core_wire_serf PRIVATE PkgConfig::re2 PkgConfig::xxhash)

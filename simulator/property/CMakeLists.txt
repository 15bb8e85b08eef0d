# What property tests of Raft and gossip are written with: small worlds, operations, invariants; and, for those who
# have RapidCheck, generators.
add_library(simulator_property STATIC)
target_sources(simulator_property
  PRIVATE campaign.cpp published.cpp raft_mix.cpp
    gossip_history.cpp gossip_invariants.cpp gossip_operations.cpp gossip_pool.cpp raft_cluster.cpp raft_invariants.cpp
    raft_operations.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    campaign.hpp published.hpp raft_mix.hpp
    draws.hpp gossip_history.hpp gossip_invariants.hpp gossip_mix.hpp gossip_operations.hpp gossip_pool.hpp raft_cluster.hpp raft_disk.hpp
    raft_invariants.hpp raft_operations.hpp)
target_link_libraries(simulator_property PUBLIC core_gossip core_raft simulator_raft_rules PRIVATE fmt::fmt)
# Raft's events and gossip's have the same names: in a unity build each of the two is a unit.
set_target_properties(simulator_property PROPERTIES UNITY_BUILD_MODE GROUP)
set_source_files_properties(gossip_history.cpp gossip_invariants.cpp gossip_operations.cpp gossip_pool.cpp PROPERTIES UNITY_GROUP gossip)
set_source_files_properties(raft_cluster.cpp raft_invariants.cpp raft_mix.cpp raft_operations.cpp PROPERTIES UNITY_GROUP raft)
set_source_files_properties(campaign.cpp published.cpp PROPERTIES UNITY_GROUP both)

add_library(simulator_generators STATIC)
target_sources(simulator_generators
  PRIVATE generators.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES generators.hpp)
target_link_libraries(simulator_generators PUBLIC simulator_property rapidcheck)

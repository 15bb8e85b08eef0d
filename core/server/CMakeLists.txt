# What a server does beyond Raft and gossip: the peer set, leadership, evaluations, plans, nodes.
add_library(core_server STATIC)
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
file(GLOB_RECURSE headers RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.hpp)
target_sources(core_server PRIVATE ${sources} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${headers})
target_link_libraries(core_server
  PUBLIC core_gossip core_keyring core_trust core_parts core_raft core_scheduler core_state core_storage core_wire_rpc core_world
  PRIVATE core_cron core_hcl core_wire_csi core_wire_protobuf fmt::fmt OpenSSL::Crypto PkgConfig::zstd ZLIB::ZLIB)

# The client half of an agent: registration and heartbeats, allocations and their tasks, what is kept of them.
add_library(core_client STATIC)
# Every file below this folder, so that a new part, step or template source needs no line here.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cpp)
file(GLOB_RECURSE headers RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.hpp)
target_sources(core_client PRIVATE ${sources} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${headers})
target_link_libraries(core_client PUBLIC core_parts core_consul core_vault core_drivers core_template core_model core_wire_rpc core_world core_raft PRIVATE core_artifact core_cloud core_crypto core_hcl core_wire_csi core_wire_protobuf fmt::fmt Boost::json PkgConfig::re2)

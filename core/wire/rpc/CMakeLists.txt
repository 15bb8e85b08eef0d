# What agents say to each other on the RPC port.
add_library(core_wire_rpc STATIC)
target_sources(core_wire_rpc
  PRIVATE failure.cpp framing.cpp tables.cpp volume_call.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES framing.hpp messages.hpp refusals.hpp volume_call.hpp)
target_link_libraries(core_wire_rpc PUBLIC core_model core_raft PRIVATE core_crypto core_wire_protobuf fmt::fmt)

# The requests and responses of CSI plugins.
add_library(core_wire_csi STATIC)
target_sources(core_wire_csi
  PRIVATE csi.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES csi.hpp messages.hpp)
target_link_libraries(core_wire_csi PUBLIC core_model core_wire_protobuf core_wire_rpc)

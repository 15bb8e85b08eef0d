# Volume directory operations and CSI plugin calls. Each runs in a short-lived process.
add_library(io_real_volumes STATIC)
target_sources(io_real_volumes
  PRIVATE grpc.cpp volumes.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES grpc.hpp volumes.hpp)
target_link_libraries(io_real_volumes PUBLIC core_world PRIVATE io_real_host io_real_plugins fmt::fmt)

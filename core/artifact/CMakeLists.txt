# Parses the source and options of an artifact. Does no I/O.
add_library(core_artifact STATIC)
target_sources(core_artifact
  PRIVATE checksum.cpp object_location.cpp source.cpp url.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES checksum.hpp object_location.hpp source.hpp url.hpp)
target_link_libraries(core_artifact PUBLIC core_base)

# One table a type, and what walks it: equality and order, hash, text, JSON.
add_library(core_describe STATIC)
target_sources(core_describe
  PRIVATE compare.cpp hash.cpp json_read.cpp json_write.cpp scalar.cpp text.cpp time_text.cpp type.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES compare.hpp hash.hpp json.hpp scalar.hpp text.hpp time_text.hpp type.hpp)
target_sources(core_describe PRIVATE json_shape.cpp json_text.cpp loose_json.cpp PUBLIC FILE_SET HEADERS FILES json_shape.hpp json_text.hpp loose_json.hpp)
target_link_libraries(core_describe PUBLIC core_base Boost::json PRIVATE fmt::fmt PkgConfig::xxhash)

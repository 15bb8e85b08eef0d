# Described values as protobuf, by the numbers of the checked-in .proto files.
#
# protoc checks the files and writes their descriptors; make_contract turns those into one constexpr table.
# Only that tool links libprotobuf: the agent does not.
file(GLOB_RECURSE proto_files CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/proto ${PROJECT_SOURCE_DIR}/proto/*.proto)
list(TRANSFORM proto_files PREPEND ${PROJECT_SOURCE_DIR}/proto/ OUTPUT_VARIABLE proto_paths)
set(descriptors ${CMAKE_CURRENT_BINARY_DIR}/contract.binpb)
set(levels ${PROJECT_SOURCE_DIR}/proto/levels.txt)
set(table ${CMAKE_CURRENT_BINARY_DIR}/contract.cpp)

add_executable(make_contract make_contract.cpp)
set_target_properties(make_contract PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}
  DISABLE_PRECOMPILE_HEADERS ON)  # it is not optimised as the others are
target_include_directories(make_contract SYSTEM PRIVATE ${Protobuf_INCLUDE_DIRS})
target_compile_options(make_contract PRIVATE -O0 -g0)
target_link_libraries(make_contract PRIVATE protobuf::libprotobuf Threads::Threads)

add_custom_command(OUTPUT ${table}
  COMMAND protobuf::protoc -I ${PROJECT_SOURCE_DIR}/proto --descriptor_set_out=${descriptors} ${proto_files}
  COMMAND make_contract ${descriptors} ${levels} ${table}
  DEPENDS make_contract ${proto_paths} ${levels}
  COMMENT "Numbers of the .proto files" VERBATIM)

add_library(core_wire_protobuf STATIC)
target_sources(core_wire_protobuf
  PRIVATE decode.cpp encode.cpp newer.cpp packed.cpp plan.cpp protobuf.cpp ${table}
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    contract.hpp packed.hpp plan.hpp protobuf.hpp recording.hpp varint.hpp)
target_include_directories(core_wire_protobuf PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(core_wire_protobuf PUBLIC core_describe core_world PRIVATE core_model)

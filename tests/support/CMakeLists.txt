add_library(tests_paths STATIC paths.cpp paths.hpp)
target_include_directories(tests_paths PUBLIC ${PROJECT_SOURCE_DIR})
target_compile_definitions(tests_paths PRIVATE NOMAD_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  NOMAD_PROGRAMS_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")

# What tests share: the script runner, generators of described values, and the list of types with a .proto message.
add_library(tests_support STATIC arbitrary.cpp arbitrary.hpp script.cpp script.hpp)
target_include_directories(tests_support PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(tests_support PUBLIC core_describe tests_paths GTest::gtest rapidcheck rapidcheck_gtest)

add_library(tests_wire_types STATIC wire_types.cpp wire_types.hpp)
target_link_libraries(tests_wire_types PUBLIC tests_support core_model core_state core_wire_protobuf core_wire_rpc core_world)
add_executable(proto_skeleton proto_skeleton.cpp)
target_link_libraries(proto_skeleton PRIVATE tests_wire_types)

# Reads that fail, in a child: for tests of what an agent does then.
add_library(tests_failing_read STATIC failing_read.cpp failing_read.hpp)
target_include_directories(tests_failing_read PUBLIC ${PROJECT_SOURCE_DIR})
add_executable(failing_read failing_read_main.cpp)
target_link_libraries(failing_read PRIVATE tests_failing_read)

# Counts allocations. It replaces operator new, so a program that links it must not link the target `allocator`.
add_library(tests_allocation_count STATIC allocation_count.cpp allocation_count.hpp)
target_include_directories(tests_allocation_count PUBLIC ${PROJECT_SOURCE_DIR})
if(NOMAD_SANITIZE)
  target_compile_definitions(tests_allocation_count PRIVATE NOMAD_SANITIZER_ALLOCATES)
endif()

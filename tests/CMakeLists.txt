# One test program a folder, `tests_<folder>`; nomad_test(core_raft) below makes one of tests/core/raft/*.cpp.
# Each program's cases are found at build time and run by ctest in parallel.
include(GoogleTest)

# What is tested is optimised as it is shipped; the tests themselves run once and are compiled quickly.
if(NOT CMAKE_CXX_FLAGS MATCHES "-O0")
  add_compile_options($<$<NOT:$<BOOL:$<TARGET_PROPERTY:NOMAD_MEASURES>>>:-O0>)
endif()

add_subdirectory(support)

# nomad_test(NAME FOLDER [LINK targets...] [LABELS label]): a GoogleTest + RapidCheck program from FOLDER's *.cpp.
# Its cases get the label; tests/README.md says what `processes` means.
function(nomad_test name folder)
  cmake_parse_arguments(arg "" "LABELS" "LINK" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE tests_support GTest::gtest_main ${arg_LINK})
  if(NOT TARGET tests_pch)
    file(WRITE ${CMAKE_BINARY_DIR}/tests_pch.cpp "")
    add_library(tests_pch STATIC ${CMAKE_BINARY_DIR}/tests_pch.cpp)
    target_link_libraries(tests_pch PRIVATE tests_support)
    if(NOMAD_PRECOMPILE)
      target_precompile_headers(tests_pch PRIVATE <gtest/gtest.h> <rapidcheck.h> <rapidcheck/gtest.h> <rapidcheck/state.h>
        ${library_headers})
    endif()
  endif()
  if(NOMAD_PRECOMPILE)
    target_precompile_headers(${name} REUSE_FROM tests_pch)
  endif()
  set(properties TIMEOUT 600)
  if(NOMAD_SANITIZE)
    set(properties TIMEOUT 3600)
  endif()
  if(arg_LABELS)
    list(APPEND properties LABELS ${arg_LABELS})
  endif()
  gtest_discover_tests(${name} TEST_PREFIX ${name}. DISCOVERY_TIMEOUT 60 PROPERTIES ${properties})
endfunction()

# nomad_bench(NAME [SHARDS n]): the tests of program NAME that must find known bugs, in the build that has them.
# With SHARDS, GoogleTest divides them among n processes, each of which is a test of its own.
function(nomad_bench name)
  if(NOMAD_MUTANTS)
    return()  # they are among its other tests
  endif()
  cmake_parse_arguments(arg "" "SHARDS" "" ${ARGN})
  if(NOT arg_SHARDS)
    set(arg_SHARDS 1)
  endif()
  set(program ${PROJECT_SOURCE_DIR}/build/clang/bin/${name})
  math(EXPR last "${arg_SHARDS} - 1")
  foreach(shard RANGE ${last})
    set(test ${name}.KnownBugs)
    if(arg_SHARDS GREATER 1)
      set(test ${name}_${shard}.KnownBugs)
    endif()
    add_test(NAME ${test} COMMAND sh -c
      "[ -x ${program} ] || { echo '${program} is missing: scripts/build clang ${name}'; exit 1; }; exec ${program} --gtest_filter=*Bench.*")
    set_tests_properties(${test} PROPERTIES TIMEOUT 600 FAIL_REGULAR_EXPRESSION "PASSED  ] 0 tests"
      ENVIRONMENT "GTEST_TOTAL_SHARDS=${arg_SHARDS};GTEST_SHARD_INDEX=${shard}")
  endforeach()
endfunction()

# Each folder of tests that exists becomes a program, linked to the library it mirrors.
file(GLOB_RECURSE test_lists CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */tests.cmake)
foreach(list IN LISTS test_lists)
  include(${CMAKE_CURRENT_SOURCE_DIR}/${list})
endforeach()

# Benchmarks: programs that ctest does not run, one list a part. Built on demand: `ninja benchmarks`.
get_property(tests_only DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
file(GLOB bench_lists CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/benchmarks/*.cmake)
foreach(list IN LISTS bench_lists)
  include(${list})
endforeach()
get_property(bench_programs DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
list(REMOVE_ITEM bench_programs ${tests_only})
set_target_properties(${bench_programs} PROPERTIES EXCLUDE_FROM_ALL ON NOMAD_MEASURES ON)
add_custom_target(benchmarks)
add_dependencies(benchmarks ${bench_programs})

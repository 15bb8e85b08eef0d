# nomad-sim-coverage, for scripts/coverage: core is compiled once more, with counters and without the known bugs. The linker
# prefers those objects, and takes all other code from the libraries of nomad-sim.
add_executable(nomad-sim-coverage EXCLUDE_FROM_ALL simulator/main.cpp)
target_link_libraries(nomad-sim-coverage PRIVATE agent_web_ui allocator io_real_memory simulator fmt::fmt)
target_link_options(nomad-sim-coverage PRIVATE -fprofile-instr-generate)

# Library headers get no counters (profile-list), which keeps the build small and the runs quick. Paths are relative to the
# build folder, because checkouts share the compiler cache.
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/profile-list.txt CONTENT "[clang]\nsource:/usr/*=skip\ndefault:allow\n")
set(targets ${all_targets})
list(FILTER targets INCLUDE REGEX "^core_")
foreach(target IN LISTS targets)
  set(counted counted_${target})
  add_library(${counted} OBJECT EXCLUDE_FROM_ALL)
  get_target_property(folder ${target} SOURCE_DIR)
  get_target_property(sources ${target} SOURCES)
  foreach(source IN LISTS sources)
    string(REPLACE ${PROJECT_BINARY_DIR}/simulator/mutants/sources ${PROJECT_SOURCE_DIR} source ${source})
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
    get_property(is_alone SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY SKIP_UNITY_BUILD_INCLUSION)
    set_property(SOURCE ${source} PROPERTY SKIP_UNITY_BUILD_INCLUSION ${is_alone})
    target_sources(${counted} PRIVATE ${source})
  endforeach()
  foreach(property COMPILE_DEFINITIONS COMPILE_OPTIONS LINK_LIBRARIES)
    get_property(value TARGET ${target} PROPERTY ${property})
    set_property(TARGET ${counted} PROPERTY ${property} ${value})
  endforeach()
  get_property(header TARGET ${target} PROPERTY PRECOMPILE_HEADERS_REUSE_FROM)
  if(header)
    target_precompile_headers(${counted} REUSE_FROM ${header})
  endif()
  target_include_directories(${counted} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(${counted} PRIVATE -fprofile-instr-generate -fcoverage-mapping -fcoverage-compilation-dir=.
    -fprofile-list=${PROJECT_BINARY_DIR}/profile-list.txt)
  add_dependencies(${counted} ${target})  # for its generated sources
  target_link_libraries(nomad-sim-coverage PRIVATE ${counted})
endforeach()

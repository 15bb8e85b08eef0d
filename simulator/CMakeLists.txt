# The libraries of nomad-sim. Other projects link them by name, so the names do not follow the folders.

# simulator_library(NAME folders...): a library of the sources and headers in these folders, without their subfolders.
function(simulator_library name)
  add_library(${name} STATIC)
  foreach(folder IN LISTS ARGN)
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cpp)
    file(GLOB headers CONFIGURE_DEPENDS ${folder}/*.hpp)
    target_sources(${name} PRIVATE ${sources} PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${headers})
  endforeach()
  target_link_libraries(${name} PRIVATE fmt::fmt)
endfunction()

simulator_library(simulator_scenario scenario scenario/needs)
target_link_libraries(simulator_scenario PUBLIC agent_config core_base io_sim Boost::json
  PRIVATE agent_cli core_drivers core_jobspec core_scheduler core_template PkgConfig::fyaml PkgConfig::re2)

simulator_library(simulator_generated drive/generated)
target_link_libraries(simulator_generated PUBLIC core_state Boost::json PRIVATE core_migration)

simulator_library(simulator_promises rules/jobs)
target_link_libraries(simulator_promises PUBLIC core_state PRIVATE core_keyring core_world PkgConfig::re2)

simulator_library(simulator_rest rules/rest)
target_link_libraries(simulator_rest PUBLIC core_api core_scheduler core_server core_state)

simulator_library(simulator_raft_rules rules/raft/safety rules/raft/steps)
target_link_libraries(simulator_raft_rules PUBLIC core_describe core_raft)

simulator_library(simulator_quick worlds/leader)
target_link_libraries(simulator_quick PUBLIC simulator_generated simulator_promises core_api core_server io_sim
  PRIVATE core_client simulator_rest)

simulator_library(simulator_api drive/api rules/api)
target_link_libraries(simulator_api PUBLIC io_sim simulator_generated Boost::json PRIVATE core_crypto)

simulator_library(simulator_explore search/explore)
target_link_libraries(simulator_explore PUBLIC simulator_property core_raft PRIVATE core_describe)

simulator_library(simulator_load tools/load)
target_link_libraries(simulator_load PUBLIC core_agent io_sim PRIVATE agent_config Boost::json)

# These and `simulator` link to each other, because its table of commands calls them.
simulator_library(simulator_shards search/shards)
target_link_libraries(simulator_shards PUBLIC agent_cli simulator)
simulator_library(simulator_rehearse tools/rehearse)
target_link_libraries(simulator_rehearse PUBLIC agent_cli simulator
  PRIVATE core_api core_client core_jobspec core_migration core_server core_template simulator_page PkgConfig::re2)
simulator_library(simulator_try tools/try)
target_link_libraries(simulator_try PUBLIC agent_cli simulator PRIVATE core_drivers core_jobspec core_template PkgConfig::re2)

simulator_library(simulator_debug tools/debug)
target_link_libraries(simulator_debug PUBLIC simulator PRIVATE core_client core_server core_wire_rpc core_wire_serf)
simulator_library(simulator_serve tools/serve)
target_link_libraries(simulator_serve PUBLIC io_real_http simulator_debug PRIVATE core_api io_real_asio)

simulator_library(simulator worlds worlds/api worlds/cluster worlds/gossip worlds/raft
  drive/expect drive/faults drive/managed drive/visitors drive/workload
  rules rules/cluster rules/coverage rules/gossip rules/raft rules/readers rules/silence rules/tasks rules/visitors rules/watch
  report run search tools/commands tools/records)
file(GLOB released_headers CONFIGURE_DEPENDS package/released/*.hpp)
target_sources(simulator PRIVATE mutants/bench.cpp options.cpp ${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp
  PUBLIC FILE_SET HEADERS FILES mutants/bench.hpp options.hpp ${released_headers})
target_link_libraries(simulator
  PUBLIC simulator_scenario io_sim core_agent core_scheduler core_raft core_state core_wire_protobuf
    simulator_api simulator_generated simulator_mutants simulator_promises simulator_property
  PRIVATE agent_cli core_client core_gossip core_server core_wire_rpc core_wire_serf
    simulator_debug simulator_serve
    simulator_explore simulator_load simulator_page simulator_quick simulator_rehearse simulator_rest simulator_shards simulator_try
    Boost::json Threads::Threads ZLIB::ZLIB PkgConfig::fyaml PkgConfig::re2)

add_custom_target(simulator_build_id BYPRODUCTS ${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION}
    -DOUT=${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp -P ${CMAKE_CURRENT_SOURCE_DIR}/search/build_id.cmake)
add_dependencies(simulator simulator_build_id)
# It changes with every source of core, which must not recompile the rest of this library.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_subdirectory(mutants)
add_subdirectory(property)
add_subdirectory(report/page)

if(NOMAD_PROGRAMS)
  add_executable(nomad-sim main.cpp)
  target_link_libraries(nomad-sim PRIVATE agent_web_ui allocator io_real_memory simulator fmt::fmt)
endif()

# nomad-sim: scenarios, clusters of real agents, faults, checkers, reports.
add_library(simulator_scenario STATIC)
target_sources(simulator_scenario
  PRIVATE scenario/action_keys.cpp scenario/cli_words.cpp scenario/condition.cpp scenario/contradictions.cpp scenario/files.cpp
    scenario/groups.cpp scenario/happening.cpp scenario/host_keys.cpp scenario/include.cpp scenario/json_schema.cpp scenario/language.cpp
    scenario/names.cpp scenario/problem.cpp scenario/read.cpp scenario/reference.cpp scenario/rules.cpp scenario/selector.cpp
    scenario/settings.cpp scenario/shape.cpp scenario/swarm.cpp scenario/values.cpp scenario/words.cpp scenario/yaml.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    scenario/action_keys.hpp scenario/actions.hpp scenario/cli_words.hpp scenario/condition.hpp scenario/describe.hpp scenario/files.hpp
    scenario/groups.hpp scenario/happening.hpp scenario/host_keys.hpp scenario/outside.hpp scenario/include.hpp scenario/json_schema.hpp scenario/language.hpp
    scenario/problem.hpp scenario/reading.hpp scenario/reference.hpp scenario/rules.hpp scenario/scenario.hpp scenario/selector.hpp
    scenario/settings.hpp scenario/shape.hpp scenario/swarm.hpp scenario/values.hpp scenario/words.hpp scenario/yaml.hpp)
target_link_libraries(simulator_scenario PUBLIC agent_config core_base io_sim Boost::json
  PRIVATE agent_cli core_jobspec core_scheduler fmt::fmt PkgConfig::fyaml)

add_library(simulator STATIC)
target_sources(simulator
  PRIVATE checkers/cap.cpp checkers/changes.cpp checkers/collected.cpp checkers/complete.cpp checkers/drained.cpp checkers/durable.cpp checkers/durable_log.cpp checkers/elect.cpp
    checkers/electable.cpp checkers/leftovers.cpp checkers/ending.cpp checkers/enough_healthy.cpp
    checkers/health.cpp checkers/history.cpp checkers/immutable.cpp checkers/linear.cpp checkers/linear_search.cpp
    checkers/launched_once.cpp checkers/level.cpp checkers/log_match.cpp checkers/mono.cpp checkers/no_false.cpp checkers/node_identities.cpp checkers/node_facts.cpp checkers/node_state.cpp checkers/root_keys.cpp checkers/overdue.cpp checkers/prefix.cpp checkers/promise_watch.cpp
    checkers/mesh.cpp checkers/task_secrets.cpp checkers/undisturbed.cpp
    checkers/quorum.cpp checkers/rate.cpp checkers/reach.cpp checkers/readable.cpp checkers/rollout.cpp checkers/room.cpp checkers/shared.cpp checkers/single_writer.cpp checkers/state_hash.cpp checkers/steady.cpp checkers/task_checks.cpp checkers/task_sockets.cpp checkers/task_starts.cpp checkers/task_volumes.cpp
    checkers/check_restarts.cpp checkers/check_verdicts.cpp checkers/listings.cpp checkers/service_facts.cpp checkers/task_environment.cpp
    checkers/task_templates.cpp checkers/trust.cpp checkers/unplaced.cpp checkers/watch.cpp checkers/woken.cpp
    cluster/cluster.cpp cluster/command_line.cpp cluster/fiber.cpp cluster/links.cpp cluster/operator.cpp cluster/remembered_results.cpp cluster/terminal.cpp cluster/topology.cpp
    commands/campaign.cpp commands/commands.cpp commands/debug.cpp commands/explore.cpp commands/gossip.cpp commands/interrupt.cpp commands/jobs.cpp commands/load.cpp commands/mutant_option.cpp
    commands/mutants.cpp commands/progress.cpp commands/replay.cpp commands/replay_input.cpp commands/reporting.cpp
    commands/cluster_options.cpp commands/run.cpp commands/schema.cpp commands/shard.cpp commands/shrink.cpp
    coverage/command_points.cpp coverage/coverage.cpp coverage/event_points.cpp coverage/server_points.cpp
    expect/expectations.cpp expect/happenings.cpp expect/measure.cpp
    faults/choosing.cpp faults/clocks.cpp faults/commands.cpp faults/core.cpp faults/director.cpp faults/disks.cpp faults/expensive_requests.cpp faults/hosts.cpp faults/intruders.cpp faults/jobs.cpp faults/lifecycle.cpp
    faults/membership.cpp faults/nemeses.cpp faults/operation.cpp faults/partitions.cpp mutants/bench.cpp options.cpp
    run/difference.cpp run/run.cpp run/scripts.cpp
    records/checks.cpp records/files.cpp records/replay.cpp
    search/guide.cpp search/hunt.cpp search/keep.cpp search/minimise.cpp search/packing.cpp search/replay_file.cpp search/slim.cpp
    workload/generated.cpp workload/registers.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    checkers/mesh.hpp checkers/task_secrets.hpp checkers/undisturbed.hpp
    checkers/cap.hpp checkers/task_checks.hpp checkers/task_sockets.hpp checkers/task_starts.hpp checkers/task_volumes.hpp checkers/changes.hpp checkers/checker.hpp checkers/collected.hpp checkers/complete.hpp checkers/drained.hpp checkers/durable.hpp checkers/durable_log.hpp checkers/elect.hpp
    checkers/task_templates.hpp checkers/electable.hpp checkers/leftovers.hpp checkers/ending.hpp checkers/enough_healthy.hpp checkers/health.hpp checkers/history.hpp checkers/immutable.hpp checkers/linear.hpp
    checkers/launched_once.hpp checkers/level.hpp checkers/linear_search.hpp checkers/log_match.hpp checkers/mono.hpp checkers/no_false.hpp checkers/node_identities.hpp checkers/node_facts.hpp checkers/node_state.hpp checkers/root_keys.hpp checkers/overdue.hpp
    checkers/prefix.hpp checkers/promise_watch.hpp checkers/quorum.hpp checkers/rate.hpp checkers/reach.hpp checkers/readable.hpp checkers/rollout.hpp checkers/room.hpp checkers/shared.hpp checkers/single_writer.hpp checkers/sound.hpp checkers/state_hash.hpp checkers/steady.hpp
    checkers/check_restarts.hpp checkers/check_verdicts.hpp checkers/listings.hpp checkers/service_facts.hpp checkers/task_environment.hpp
    checkers/placements.hpp checkers/trust.hpp checkers/unplaced.hpp checkers/watch.hpp checkers/woken.hpp
    cluster/cluster.hpp cluster/command_line.hpp cluster/fiber.hpp cluster/links.hpp cluster/operator.hpp cluster/remembered_results.hpp cluster/terminal.hpp
    cluster/topology.hpp commands/commands.hpp commands/interrupt.hpp commands/mutant_option.hpp
    commands/cluster_options.hpp commands/progress.hpp commands/replay_input.hpp commands/reporting.hpp
    commands/run_settings.hpp coverage/command_points.hpp coverage/coverage.hpp coverage/event_points.hpp
    coverage/server_points.hpp expect/expectations.hpp expect/happenings.hpp expect/measure.hpp
    faults/director.hpp faults/fault_times.hpp faults/operation.hpp mutants/bench.hpp options.hpp
    run/difference.hpp run/run.hpp run/scripts.hpp
    records/checks.hpp records/files.hpp records/replay.hpp
    search/build_id.hpp search/case.hpp search/ddmin.hpp search/guide.hpp search/hunt.hpp search/keep.hpp search/minimise.hpp
    search/packing.hpp search/points.hpp search/purposes.hpp search/replay_file.hpp search/slim.hpp workload/generated.hpp workload/own_jobs.hpp workload/registers.hpp)
target_link_libraries(simulator PUBLIC simulator_scenario io_sim core_agent core_scheduler core_raft core_state
  core_wire_protobuf simulator_generated simulator_mutants simulator_promises PRIVATE agent_cli simulator_load simulator_quick simulator_explore fmt::fmt Boost::json Threads::Threads ZLIB::ZLIB PkgConfig::fyaml)
add_custom_target(simulator_build_id BYPRODUCTS ${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION}
    -DOUT=${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp -P ${CMAKE_CURRENT_SOURCE_DIR}/search/build_id.cmake)
add_dependencies(simulator simulator_build_id)
# It changes with every source of core, which must not recompile the rest of this library.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/build_id.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

add_subdirectory(generated)
add_subdirectory(load)
add_subdirectory(promises)
add_subdirectory(quick)
add_subdirectory(mutants)
add_subdirectory(report)

if(NOMAD_PROGRAMS)
  add_executable(nomad-sim main.cpp)
  target_link_libraries(nomad-sim PRIVATE allocator simulator fmt::fmt)
endif()

add_subdirectory(debug)
add_subdirectory(explore)
add_subdirectory(property)
add_subdirectory(shards)
add_subdirectory(rehearse)

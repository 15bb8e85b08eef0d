nomad_test(tests_simulator_quick simulator/quick LINK simulator_quick simulator_rest)
target_sources(tests_simulator_quick PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/core/scheduler/world.cpp)

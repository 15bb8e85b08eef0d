nomad_test(tests_simulator_debug simulator/debug LINK simulator)
add_dependencies(tests_simulator_debug nomad-sim)

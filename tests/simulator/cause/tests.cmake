nomad_test(tests_simulator_cause simulator/cause LINK simulator fmt::fmt)
add_dependencies(tests_simulator_cause nomad-sim)
nomad_bench(tests_simulator_cause SHARDS 4)

nomad_test(tests_simulator_cause simulator/cause LINK simulator fmt::fmt)
add_dependencies(tests_simulator_cause nomad-sim)
nomad_bench(tests_simulator_cause)
if(TEST tests_simulator_cause.KnownBugs)
  # It takes minutes, and would get only a fraction of a core beside the hunts, which use several threads each.
  set_tests_properties(tests_simulator_cause.KnownBugs PROPERTIES RUN_SERIAL TRUE)
endif()

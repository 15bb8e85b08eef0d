nomad_test(tests_simulator simulator LINK simulator simulator_load simulator_quick)
add_dependencies(tests_simulator nomad-sim)

add_test(NAME simulator.mutants COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/simulator/mutants_check.py)
set_tests_properties(simulator.mutants PROPERTIES ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)

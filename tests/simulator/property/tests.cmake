nomad_test(tests_simulator_property simulator/property LINK simulator_generators simulator_mutants)
nomad_bench(tests_simulator_property)
set(examples ${PROJECT_SOURCE_DIR}/simulator/property/examples)
target_sources(tests_simulator_property PRIVATE ${examples}/election_property.cpp ${examples}/log_property.cpp
  ${examples}/gossip_property.cpp)

# Somebody else's project: installs the package, finds it, builds the examples against it and runs them.
set(package_test ${CMAKE_COMMAND} -DBUILD=${CMAKE_BINARY_DIR} -DEXAMPLES=${examples} -DCOMPILER=${CMAKE_CXX_COMPILER}
  -DLAUNCHER=${CCACHE} -DSANITIZE=${NOMAD_SANITIZE})
set(package_test_script ${CMAKE_CURRENT_SOURCE_DIR}/simulator/property/package_test.cmake)
add_test(NAME tests_simulator_package.SomebodyElsesProjectUsesIt COMMAND ${package_test} -P ${package_test_script})
# The same as a part of that project's build, from what is committed here.
add_test(NAME tests_simulator_package.SomebodyElsesProjectBuildsIt
  COMMAND ${package_test} -DGIT=file://${PROJECT_SOURCE_DIR} -P ${package_test_script})
set_tests_properties(tests_simulator_package.SomebodyElsesProjectUsesIt tests_simulator_package.SomebodyElsesProjectBuildsIt
  PROPERTIES TIMEOUT 600)

# What is told of runs; and the page in a headless Chromium, as it is written by the program.
if(TARGET simulator)
  nomad_test(tests_simulator_report simulator/report LINK simulator core_wire_rpc Boost::json fmt::fmt)
  set(page_check ${Python3_EXECUTABLE} ${CMAKE_CURRENT_LIST_DIR}/page_check.py -v)
  add_test(NAME simulator.page COMMAND ${page_check} PageTest)
  add_test(NAME simulator.page_of_a_failure COMMAND ${page_check} PageOfAFailureTest)
  set_tests_properties(simulator.page simulator.page_of_a_failure PROPERTIES TIMEOUT 600 ENVIRONMENT
    "NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>;NOMAD_SIM_MUTANTS=${PROJECT_SOURCE_DIR}/build/clang/bin/nomad-sim;PYTHONDONTWRITEBYTECODE=1")
endif()

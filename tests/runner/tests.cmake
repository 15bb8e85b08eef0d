# Tests scripts/run_tests.py on small generated ctest projects.
add_test(NAME runner.run_tests COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_LIST_DIR}/run_tests_test.py -v)
set_tests_properties(runner.run_tests PROPERTIES TIMEOUT 300)

# Checks the table of Nomad's security fixes. e2e/tests.cmake registers the end-to-end tests that the table refers to.
add_test(NAME security.nomad_changelog COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_LIST_DIR}/nomad_changelog_test.py -v)
set_tests_properties(security.nomad_changelog PROPERTIES TIMEOUT 60)

# Adds one test for each page that has examples. ctest reads this file, with `root`, `python` and `environment` set by
# tests.cmake.
file(GLOB_RECURSE pages RELATIVE "${root}" "${root}/docs/*.md")
list(REMOVE_ITEM pages docs/jobs/compose.md docs/operating/maintenance.md docs/operating/production.md) # these have tests of their own
foreach(page IN LISTS pages ITEMS README.md)
  file(STRINGS "${root}/${page}" examples REGEX "^ *```console$")
  if(examples)
    string(REGEX REPLACE "\\.md$" ".examples" name "${page}")
    add_test("${name}" "${python}" "${root}/tests/docs/examples_test.py" "${root}/${page}")
    set_tests_properties("${name}" PROPERTIES TIMEOUT 300 COST 100 SKIP_RETURN_CODE 77 LABELS processes
      ENVIRONMENT "${environment}")
  endif()
endforeach()

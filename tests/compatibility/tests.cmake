# Tests that the stored data and interfaces of earlier releases still work.
if(TARGET nomad AND TARGET nomad-sim)
  file(GLOB compatibility_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/compatibility/*_test.py)
  list(FILTER compatibility_tests EXCLUDE REGEX "/library_test.py$")
  add_test(NAME compatibility.library_test COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/compatibility/library_test.py)
  set_tests_properties(compatibility.library_test PROPERTIES TIMEOUT 900 COST 100 ENVIRONMENT NOMAD_BUILD=${PROJECT_BINARY_DIR})
  foreach(file IN LISTS compatibility_tests)
    get_filename_component(name ${file} NAME_WE)
    add_test(NAME compatibility.${name} COMMAND ${Python3_EXECUTABLE} ${file} -v)
    set_tests_properties(compatibility.${name} PROPERTIES TIMEOUT 600 COST 100 LABELS processes SKIP_RETURN_CODE 77 ENVIRONMENT
      "NOMAD_BIN=$<TARGET_FILE:nomad>;NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>;PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/e2e")
  endforeach()
endif()

# Tests the web UI in headless Chromium. All cases run in one program, because they share a cluster and a browser.
if(TARGET nomad)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_test(NAME ui.pages COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/ui/pages_test.py -v)
  set_tests_properties(ui.pages PROPERTIES TIMEOUT 900 COST 100 SKIP_RETURN_CODE 77 LABELS processes
    ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;PYTHONDONTWRITEBYTECODE=1")
  if(TARGET nomad-sim)
    set_property(TEST ui.pages APPEND PROPERTY ENVIRONMENT NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>)
  endif()
endif()

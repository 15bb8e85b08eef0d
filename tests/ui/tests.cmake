# Tests the web UI in headless Chromium. The cases of one part (PARTS in pages_test.py) share a cluster and a browser.
if(TARGET nomad)
  foreach(part views changes pages)
    add_test(NAME ui.${part} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/ui/pages_test.py -v)
    set_tests_properties(ui.${part} PROPERTIES TIMEOUT 900 COST 100 SKIP_RETURN_CODE 77 LABELS processes
      ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;NOMAD_UI_PART=${part};PYTHONDONTWRITEBYTECODE=1")
    if(TARGET nomad-sim)
      set_property(TEST ui.${part} APPEND PROPERTY ENVIRONMENT NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>)
    endif()
  endforeach()
  add_test(NAME ui.served COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/ui/served_test.py -v)
  set_tests_properties(ui.served PROPERTIES TIMEOUT 900 SKIP_RETURN_CODE 77 LABELS processes
    ENVIRONMENT "NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>;PYTHONDONTWRITEBYTECODE=1")
endif()

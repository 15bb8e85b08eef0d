# Tests the Debian package in an emulated machine with systemd (README.md). These tests take longest, so they start
# first. ctest has two slots for each core, and a guest keeps one core busy.
if(TARGET nomad AND TARGET nomad-sim)
  foreach(name service_test dns_test managed_test private_test plugins_test exec2_test engines_test takeover_test adopt_test events_test)
    add_test(NAME machine.${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/machine/${name}.py -v)
    set_tests_properties(machine.${name} PROPERTIES TIMEOUT 7200 COST 1000 SKIP_RETURN_CODE 77 PROCESSORS 2
      ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;PYTHONDONTWRITEBYTECODE=1")
  endforeach()
  set_tests_properties(machine.events_test PROPERTIES TIMEOUT 36000 COST 2000)
endif()

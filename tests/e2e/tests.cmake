# Tests with real processes on loopback: each *_test.py here and in the subjects' folders starts agents of the built
# `nomad` and works them through their HTTP API, command line, signals and sockets. They wait most of the time, and begin
# first (COST). A test's name has no folder, so the names of the files are unique.
if(TARGET nomad)
  file(GLOB_RECURSE e2e_tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/e2e/*_test.py)
  foreach(file IN LISTS e2e_tests)
    get_filename_component(name ${file} NAME_WE)
    set(e2e_file_of_${name} ${file})
    set(e2e_environment NOMAD_BIN=$<TARGET_FILE:nomad> PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}/e2e)
    if(TARGET nomad-sim)
      list(APPEND e2e_environment NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>)
    endif()
    list(APPEND e2e_environment FAILING_READ_BIN=$<TARGET_FILE:failing_read>)
    add_test(NAME e2e.${name} COMMAND ${Python3_EXECUTABLE} ${file} -v)
    set_tests_properties(e2e.${name} PROPERTIES TIMEOUT 300 COST 100 SKIP_RETURN_CODE 77 LABELS processes
      ENVIRONMENT "${e2e_environment}")
  endforeach()
  set_tests_properties(e2e.adopt_test PROPERTIES TIMEOUT 900)  # it runs the command about a hundred times
  set_tests_properties(e2e.managed_test PROPERTIES TIMEOUT 900 COST 400)  # it waits for certificates to expire
  set_tests_properties(e2e.package_test PROPERTIES TIMEOUT 900)  # it installs a Debian first
  set_tests_properties(e2e.recovery_test e2e.moving_test e2e.ingress_test e2e.private_services_test PROPERTIES TIMEOUT 900 COST 400)  # each case starts a cluster

  # The tests of jobs run again in the production shape (production.py). Each case starts a cluster.
  foreach(name IN ITEMS
      alloc_exec alloc_tell api checks consul csi deployments dev device_placement docker drivers_alike external_driver
      failures host_volumes housekeeping identities job_files job_sources list_order network problems restart secret_blocks
      services serving templates tools variables vault)
    add_test(NAME production.${name}_test COMMAND ${Python3_EXECUTABLE} ${e2e_file_of_${name}_test} -v)
    set_tests_properties(production.${name}_test PROPERTIES TIMEOUT 600 COST 100 SKIP_RETURN_CODE 77 LABELS processes
      ENVIRONMENT "${e2e_environment};NOMAD_E2E_SHAPE=production")
  endforeach()
endif()

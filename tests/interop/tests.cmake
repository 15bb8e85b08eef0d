# Our gossip and real `serf` agents (Debian's package) in one pool, as processes on loopback.
add_executable(gossip_member ${CMAKE_CURRENT_LIST_DIR}/gossip_member.cpp)
target_link_libraries(gossip_member PRIVATE core_gossip io_real_loop Boost::json)
add_test(NAME interop.serf COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_LIST_DIR}/serf_test.py -v)
set_tests_properties(interop.serf PROPERTIES TIMEOUT 600 COST 200 LABELS processes
  ENVIRONMENT "GOSSIP_MEMBER_BIN=$<TARGET_FILE:gossip_member>;PYTHONDONTWRITEBYTECODE=1")

# Our commands beside those of HashiCorp's Nomad, where OTHER_NOMAD_BIN names one.
if(TARGET nomad)
  foreach(part acl adopt artifacts commands devices fields flags go_api histories jobs keys migrate_check moving moving_connect rehearsals rights secrets
      example_device nvidia releases stories templates)
    add_test(NAME interop.${part} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_LIST_DIR}/${part}_test.py -v)
  endforeach()
  set_tests_properties(interop.acl interop.artifacts interop.commands interop.devices interop.fields interop.flags interop.histories interop.jobs interop.rights
    interop.example_device interop.nvidia interop.keys
    interop.go_api interop.migrate_check interop.moving interop.moving_connect interop.rehearsals interop.secrets interop.templates
    PROPERTIES TIMEOUT 600 COST 100 SKIP_RETURN_CODE 77 LABELS processes
    ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;PYTHONDONTWRITEBYTECODE=1")
  set_tests_properties(interop.adopt interop.releases interop.stories PROPERTIES TIMEOUT 1800 COST 300 SKIP_RETURN_CODE 77 LABELS processes
    ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;PYTHONDONTWRITEBYTECODE=1")
  add_test(NAME interop.external_drivers COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_LIST_DIR}/external_drivers_test.py -v)
  set_tests_properties(interop.external_drivers PROPERTIES TIMEOUT 900 COST 100 SKIP_RETURN_CODE 77 LABELS processes
    ENVIRONMENT "NOMAD_BIN=$<TARGET_FILE:nomad>;PYTHONDONTWRITEBYTECODE=1")
  if(TARGET nomad-sim)
    set_property(TEST interop.rehearsals interop.releases APPEND PROPERTY ENVIRONMENT NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>)
  endif()
endif()

# The comparison of generated histories itself, without agents.
add_test(NAME interop.histories_compare COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_LIST_DIR}/histories_compare_test.py -v)

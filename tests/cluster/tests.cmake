# Real clusters under faults (README.md). They mostly wait, so they start early.
if(TARGET nomad AND TARGET nomad-sim)
  add_executable(check_history cluster/check_history.cpp ${PROJECT_SOURCE_DIR}/simulator/rules/api/linear.cpp)
  target_link_libraries(check_history PRIVATE core_base fmt::fmt)
  set(cluster_environment NOMAD_BIN=$<TARGET_FILE:nomad> NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim>
    CHECK_HISTORY_BIN=$<TARGET_FILE:check_history> PYTHONDONTWRITEBYTECODE=1)
  foreach(shape combined separate managed)
    set(command ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/cluster/faults_test.py FaultsTest.test_${shape})
    add_test(NAME cluster.${shape} COMMAND ${command})
    set_tests_properties(cluster.${shape} PROPERTIES TIMEOUT 1500 COST 500 SKIP_RETURN_CODE 77 LABELS processes
      ENVIRONMENT "${cluster_environment}")
    add_test(NAME cluster.${shape}_long COMMAND ${command})
    set_tests_properties(cluster.${shape}_long PROPERTIES TIMEOUT 3600 SKIP_RETURN_CODE 77
      ENVIRONMENT "${cluster_environment};CLUSTER_SECONDS=1800")
  endforeach()
endif()

# Tests of the manual: its examples, its links and its generated tables.
add_test(NAME docs.links COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/links_test.py)
if(TARGET nomad AND TARGET nomad-sim)
  file(GLOB docs_tables CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/docs/tables/*.cpp)
  add_executable(manual_tables ${docs_tables})
  target_link_libraries(manual_tables PRIVATE agent_cli agent_config core_api core_drivers core_jobspec fmt::fmt)
  set(docs_environment NOMAD_BIN=$<TARGET_FILE:nomad> NOMAD_SIM_BIN=$<TARGET_FILE:nomad-sim> PYTHONDONTWRITEBYTECODE=1)
  add_test(NAME docs.tables COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/tables_test.py)
  set_tests_properties(docs.tables PROPERTIES ENVIRONMENT
    "MANUAL_TABLES_BIN=$<TARGET_FILE:manual_tables>;${docs_environment}")
  add_test(NAME docs.tls_under_load COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/tls_under_load_test.py)
  add_test(NAME docs.production COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/production_test.py)
  add_test(NAME docs.maintenance COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/maintenance_test.py)
  add_test(NAME docs.compose COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/compose_test.py)
  add_test(NAME docs.blocks COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/docs/blocks_test.py)
  set_tests_properties(docs.blocks docs.compose docs.tls_under_load docs.production docs.maintenance PROPERTIES TIMEOUT 600 COST 100
    SKIP_RETURN_CODE 77 LABELS processes ENVIRONMENT "${docs_environment}")

  # Each page with examples is a test. ctest finds these pages when it starts, so CMake does not have to run again after
  # a page is edited.
  file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/docs_pages.cmake CONTENT "
set(root [[${PROJECT_SOURCE_DIR}]])
set(python [[${Python3_EXECUTABLE}]])
set(environment [[${docs_environment}]])
include([[${CMAKE_CURRENT_LIST_DIR}/pages.cmake]])
")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/docs_pages.cmake)
endif()

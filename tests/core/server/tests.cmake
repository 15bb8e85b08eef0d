nomad_test(tests_core_server core/server LINK core_jobspec core_keyring core_server core_storage ZLIB::ZLIB)
target_sources(tests_core_server PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/core/scheduler/world.cpp
  ${CMAKE_CURRENT_SOURCE_DIR}/core/scheduler/web_job.cpp)

nomad_test(tests_core_api core/api LINK core_agent core_api core_keyring core_server)
target_sources(tests_core_api PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/core/scheduler/world.cpp)

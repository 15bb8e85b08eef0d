nomad_test(tests_io_real_host io-real/host LINK io_real_host io_real_asio core_drivers Boost::json LABELS processes)
file(GLOB host_fault_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/faults/*.cpp)
target_sources(tests_io_real_host PRIVATE ${host_fault_sources})
target_sources(tests_io_real_host PRIVATE ${CMAKE_CURRENT_LIST_DIR}/../contract/sanitizer_pipe.cpp)

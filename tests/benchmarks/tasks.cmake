# Measures the cost of starting a task on the real host.
add_executable(bench_tasks ${CMAKE_CURRENT_LIST_DIR}/tasks_bench.cpp ${CMAKE_CURRENT_LIST_DIR}/../io-real/host/host_fixture.cpp)
target_include_directories(bench_tasks PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(bench_tasks PRIVATE io_real_host GTest::gtest fmt::fmt)

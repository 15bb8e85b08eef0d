# How fast clusters are simulated: prints one JSON line a cluster.
add_executable(bench_sim ${CMAKE_CURRENT_LIST_DIR}/sim_bench.cpp)
target_link_libraries(bench_sim PRIVATE allocator simulator tests_paths fmt::fmt)

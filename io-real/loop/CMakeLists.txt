# The loop: drives one machine, hands its effects to the carriers. Clocks, logs and workers with it.
add_library(io_real_loop STATIC)
target_sources(io_real_loop
  PRIVATE ../clock/alarm.cpp ../clock/clock.cpp audit_file.cpp event_queue.cpp log_file.cpp log_line.cpp log_sink.cpp loop.cpp relay_sockets.cpp service_notifier.cpp slow_events.cpp workers.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
    FILES ../clock/alarm.hpp ../clock/clock.hpp carrier.hpp audit_file.hpp event_queue.hpp log_file.hpp log_line.hpp log_sink.hpp loop.hpp relay_sockets.hpp service_notifier.hpp slow_events.hpp workers.hpp)
target_link_libraries(io_real_loop
  PUBLIC io_real_disk io_real_memory io_real_net io_real_http
  PRIVATE io_real_asio io_real_dns io_real_telemetry io_real_thread spdlog::spdlog fmt::fmt)

# Apart, because nomad-sim uses it without the loop.
add_library(io_real_memory STATIC)
target_sources(io_real_memory PRIVATE memory.cpp PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES memory.hpp)

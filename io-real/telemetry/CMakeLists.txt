# Sends metrics to collectors, and inspects the agent's own process, host and logs.
add_library(io_real_telemetry STATIC)
target_sources(io_real_telemetry
  PRIVATE cpu_profile.cpp event_trace.cpp host_report.cpp inspector.cpp log_reader.cpp metric_sender.cpp own_process.cpp pprof.cpp symbols.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    cpu_profile.hpp event_trace.hpp host_report.hpp inspector.hpp log_reader.hpp metric_sender.hpp own_process.hpp pprof.hpp symbols.hpp)
target_link_libraries(io_real_telemetry PUBLIC core_world io_real_host PRIVATE io_real_http io_real_thread Boost::json fmt::fmt)

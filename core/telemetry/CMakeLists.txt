# Metrics export: names, filters, intervals, and the Prometheus and statsd formats.
add_library(core_telemetry STATIC)
target_sources(core_telemetry
  PRIVATE deltas.cpp gauge_table.cpp naming.cpp prometheus.cpp publisher.cpp statsd.cpp summary.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    config.hpp deltas.hpp gauge_table.hpp naming.hpp prometheus.hpp publisher.hpp statsd.hpp summary.hpp)
target_link_libraries(core_telemetry PUBLIC core_base core_world Boost::json PRIVATE core_describe fmt::fmt)

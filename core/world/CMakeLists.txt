# The outside as data: events and effects of clock, network, disk, host and process.
add_library(core_world STATIC)
target_sources(core_world
  PRIVATE dns_relay.cpp log_text.cpp signals.cpp tables.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES calls.hpp disk.hpp dns.hpp dns_relay.hpp engine.hpp error_code.hpp host.hpp
    log_text.hpp machine.hpp net.hpp network.hpp plugin.hpp process.hpp session.hpp signals.hpp stream_options.hpp telemetry.hpp usage.hpp work.hpp world.hpp)
target_link_libraries(core_world PUBLIC core_base core_describe PRIVATE fmt::fmt)

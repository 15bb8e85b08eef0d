# The container engine client: HTTP over a socket, and the log collector processes.
add_library(io_real_engine STATIC)
target_sources(io_real_engine
  PRIVATE call.cpp collect.cpp collector.cpp endpoint.cpp engine.cpp given_paths.cpp handover.cpp journal.cpp output.cpp socket_watch.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR}
    FILES call.hpp collect.hpp collector.hpp endpoint.hpp engine.hpp given_paths.hpp handover.hpp journal.hpp output.hpp socket_watch.hpp)
target_link_libraries(io_real_engine
  PUBLIC core_world io_real_host
  PRIVATE io_real_asio io_real_http io_real_net Boost::json)

# Builds `nomad-sim load`, which runs simulated clients against real servers.
add_library(simulator_load STATIC)
target_sources(simulator_load
  PRIVATE limit_watch.cpp load.cpp networked_client.cpp sockets.cpp tally.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    limit_watch.hpp load.hpp networked_client.hpp sockets.hpp tally.hpp)
target_link_libraries(simulator_load PUBLIC core_agent io_sim PRIVATE agent_config fmt::fmt Boost::json)

# The world in memory: network, disks, clocks and hosts, with faults drawn from one choice sequence.
add_library(io_sim STATIC)
target_sources(io_sim
  PRIVATE arithmetic.cpp calls.cpp choices.cpp consul.cpp disk.cpp disk_work.cpp distribution.cpp engine.cpp fault_points.cpp host.cpp network.cpp networks.cpp streams.cpp
    tasks.cpp vault.cpp volumes.cpp work.cpp world.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    arithmetic.hpp choices.hpp clock.hpp consul.hpp damage_budget.hpp disk.hpp distribution.hpp engine.hpp fault_points.hpp host.hpp
    network.hpp vault.hpp volumes.hpp world.hpp)
target_link_libraries(io_sim PUBLIC core_world core_describe Boost::json)

# Runs campaigns as batch jobs on a Nomad cluster. This library and `simulator` link to each other: the commands in
# `simulator` call this library, which calls the search code in `simulator`.
add_library(simulator_shards STATIC)
target_sources(simulator_shards
  PRIVATE attempt.cpp job.cpp jobs_api.cpp ledger.cpp messages.cpp shards.cpp worker.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    attempt.hpp job.hpp jobs_api.hpp ledger.hpp messages.hpp settings.hpp shards.hpp worker.hpp)
target_link_libraries(simulator_shards PUBLIC agent_cli simulator PRIVATE fmt::fmt)
target_link_libraries(simulator PRIVATE simulator_shards)

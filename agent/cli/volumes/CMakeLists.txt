# Adds the `nomad volume` and `nomad plugin` commands to the CLI library.
target_sources(agent_cli
  PRIVATE arguments.cpp changes.cpp commands.cpp format.cpp snapshots.cpp spec.cpp status.cpp
  PUBLIC FILE_SET HEADERS FILES arguments.hpp commands.hpp format.hpp spec.hpp)

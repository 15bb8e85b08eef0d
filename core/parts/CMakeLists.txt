# Building blocks of the agent, the client and the server: a list of parts and a table of their outgoing calls.
add_library(core_parts STATIC)
target_sources(core_parts
  PRIVATE call_table.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES call_table.hpp calls.hpp hooks.hpp parts.hpp)
target_link_libraries(core_parts PUBLIC core_world)

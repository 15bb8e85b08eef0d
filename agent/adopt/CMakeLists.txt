# `nomad operator migrate adopt`: reads the machine, and carries out the plans of core/adoption.
add_library(agent_adopt STATIC)
target_sources(agent_adopt
  PRIVATE adopt.cpp carry_out.cpp cluster_view.cpp inspect.cpp process_table.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES adopt.hpp carry_out.hpp cluster_view.hpp inspect.hpp process_table.hpp)
target_link_libraries(agent_adopt PUBLIC agent_cli agent_daemon core_adoption
  PRIVATE core_migration io_real_engine io_real_host io_real_volumes fmt::fmt)

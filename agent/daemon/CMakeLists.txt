# The web UI's files, which `nomad-sim serve` has, too.
add_library(agent_web_ui STATIC)
target_sources(agent_web_ui PRIVATE web_ui.cpp PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ui_files.hpp web_ui.hpp)
target_link_libraries(agent_web_ui PUBLIC agent_config io_real_http PRIVATE ui_files fmt::fmt)

# `nomad agent`: configuration to a running shell around the pure agent.
add_library(agent_daemon STATIC)
target_sources(agent_daemon
  PRIVATE banner.cpp calls_thread.cpp daemon.cpp data_folders.cpp host_config.cpp host_thread.cpp journal.cpp recorder.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES banner.hpp calls_thread.hpp daemon.hpp data_folders.hpp host_config.hpp host_thread.hpp journal.hpp recorder.hpp)
target_link_libraries(agent_daemon
  PUBLIC core_adoption core_agent io_real_fetch io_real_host io_real_loop PRIVATE agent_config agent_web_ui io_real_asio io_real_engine io_real_http io_real_outgoing io_real_plugins io_real_thread fmt::fmt Threads::Threads)

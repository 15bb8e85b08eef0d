# The agent's configuration: files, flags, defaults, addresses. And the flag parser of all commands.
add_library(agent_config STATIC)
target_sources(agent_config
  PRIVATE addresses.cpp agent_flags.cpp byte_size.cpp changes.cpp config.cpp consul.cpp core_config.cpp dns.cpp flags.cpp load.cpp merge.cpp nomads_names.cpp plugins.cpp settings.cpp telemetry.cpp text_files.cpp tls.cpp tzdata.cpp host_values.cpp idle_settings.cpp sift.cpp value_forms.cpp
    keyring.cpp unenforced.cpp validate.cpp vault.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES addresses.hpp agent_flags.hpp byte_size.hpp changes.hpp config.hpp consul.hpp core_config.hpp dns.hpp
    flags.hpp load.hpp merge.hpp nomads_names.hpp plugins.hpp settings.hpp telemetry.hpp text_files.hpp tls.hpp tzdata.hpp host_values.hpp idle_settings.hpp sift.hpp value_forms.hpp version.hpp
    keyring.hpp unenforced.hpp validate.hpp vault.hpp
    blocks/client.hpp blocks/consul.hpp blocks/keyring.hpp blocks/server.hpp blocks/server_join.hpp blocks/telemetry.hpp blocks/ui.hpp blocks/vault.hpp)
target_sources(agent_config PRIVATE audit.cpp cluster_network.cpp managed.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES audit.hpp blocks/audit.hpp cluster_network.hpp managed.hpp)
target_link_libraries(agent_config PUBLIC core_agent core_cloud core_jobspec core_template core_vault io_real_net PRIVATE Boost::url core_cron core_drivers fmt::fmt)

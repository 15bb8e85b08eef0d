# The world in memory: network, disks, clocks and hosts, with faults drawn from one choice sequence.
add_library(io_sim STATIC)
target_sources(io_sim
  PRIVATE
    api_callers.cpp arithmetic.cpp choices.cpp disk.cpp disk_work.cpp distribution.cpp effects.cpp fault_points.cpp file_content.cpp network.cpp stream_numbers.cpp tcp.cpp wakes.cpp world.cpp
    engine/container.cpp engine/engine.cpp engine/execs.cpp engine/http.cpp engine/images.cpp engine/libpod.cpp
    host/agent_link.cpp host/artifacts.cpp host/command.cpp host/dns_sockets.cpp host/engine_socket.cpp host/files.cpp host/host.cpp host/instruments.cpp
    host/machinery.cpp host/networks.cpp host/packet_filter.cpp host/plugin_effects.cpp host/programs.cpp host/secret_providers.cpp host/sessions.cpp host/task_life.cpp host/tasks.cpp host/volumes.cpp
    outside/consul.cpp outside/consul_acl.cpp outside/consul_catalog.cpp outside/metadata.cpp outside/troubles.cpp outside/vault.cpp
    outside/vault_secrets.cpp outside/vault_transit.cpp outside/web.cpp
    plugins/cgroups.cpp plugins/device_plugin.cpp plugins/driver_inside.cpp plugins/driver_plugin.cpp plugins/message.cpp plugins/plugin_faults.cpp
    plugins/plugin_host.cpp plugins/task_config.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    api_callers.hpp arithmetic.hpp choices.hpp clock.hpp consul.hpp damage_budget.hpp disk.hpp distribution.hpp engine.hpp fault_points.hpp file_content.hpp host.hpp
    network.hpp stream_numbers.hpp tcp.hpp vault.hpp wakes.hpp world.hpp
    engine/container.hpp engine/execs.hpp engine/http.hpp engine/images.hpp engine/libpod.hpp
    host/agent_link.hpp host/artifacts.hpp host/command.hpp host/dns_sockets.hpp host/engine_socket.hpp host/files.hpp host/instruments.hpp host/machinery.hpp
    host/networks.hpp host/packet_filter.hpp host/plugin_effects.hpp host/programs.hpp host/secret_providers.hpp host/sessions.hpp host/task_life.hpp host/tasks.hpp host/volumes.hpp
    plugins/cgroups.hpp plugins/device_plugin.hpp plugins/driver_plugin.hpp plugins/faults.hpp plugins/message.hpp plugins/plugin_host.hpp
    plugins/program.hpp plugins/task_config.hpp
    outside/consul_acl.hpp outside/consul_catalog.hpp outside/metadata.hpp outside/services.hpp outside/troubles.hpp outside/vault_secrets.hpp outside/vault_transit.hpp outside/web.hpp)
target_link_libraries(io_sim PUBLIC core_artifact core_world core_describe Boost::json PRIVATE core_client core_crypto PkgConfig::zstd)

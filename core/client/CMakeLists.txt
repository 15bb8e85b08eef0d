# The client half of an agent: registration and heartbeats, allocations and their tasks, what is kept of them.
add_library(core_client STATIC)
target_sources(core_client
  PRIVATE alloc_checks.cpp alloc_data.cpp alloc_offers.cpp alloc_network.cpp alloc_network_removal.cpp alloc_networking.cpp alloc_report.cpp alloc_runner.cpp alloc_tasks.cpp alloc_watch.cpp calls.cpp catalogue.cpp check.cpp check_address.cpp checking.cpp checks.cpp client.cpp collecting.cpp consul.cpp consul_services.cpp cni.cpp cni_host.cpp driver_set.cpp health.cpp
    heartbeat.cpp leaving.cpp metadata.cpp node.cpp node_identity.cpp node_networks.cpp options.cpp packet_rules.cpp preparation.cpp registration.cpp restart_policy.cpp restarts.cpp script_checks.cpp server_list.cpp services.cpp startup.cpp
    store.cpp task_env.cpp task_event.cpp task_runner.cpp task_wishes.cpp twin.cpp vault.cpp
    steps/api_socket.cpp steps/artifacts.cpp steps/change_script.cpp steps/csi_plugin.cpp steps/identities.cpp steps/name_files.cpp steps/payload.cpp steps/steps.cpp steps/template_consul.cpp steps/template_files.cpp steps/template_rendering.cpp steps/template_services.cpp steps/template_variables.cpp steps/template_vault.cpp steps/templates.cpp
    steps/vault_token.cpp steps/volumes.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    alloc_network.hpp alloc_runner.hpp catalogue.hpp check.hpp check_address.hpp checks.hpp client.hpp counts.hpp consul_services.hpp consul_side.hpp cni.hpp cni_host.hpp driver_set.hpp health.hpp impl.hpp lifecycle.hpp metadata.hpp node.hpp node_networks.hpp options.hpp packet_rules.hpp preparation.hpp restart_policy.hpp restarts.hpp script_checks.hpp
    server_list.hpp services.hpp store.hpp stored.hpp task_env.hpp task_event.hpp task_runner.hpp
    steps/api_socket.hpp steps/artifacts.hpp steps/change_script.hpp steps/csi_plugin.hpp steps/identities.hpp steps/name_files.hpp steps/payload.hpp steps/step.hpp steps/template_consul.hpp steps/template_files.hpp steps/template_rendering.hpp steps/template_services.hpp steps/template_variables.hpp steps/template_vault.hpp steps/templates.hpp
    steps/vault_token.hpp steps/volumes.hpp)
target_link_libraries(core_client PUBLIC core_consul core_vault core_drivers core_template core_model core_wire_rpc core_world core_raft PRIVATE core_artifact core_crypto core_wire_protobuf fmt::fmt Boost::json PkgConfig::re2)
add_subdirectory(volumes)

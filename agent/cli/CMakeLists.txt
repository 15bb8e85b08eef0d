# The command line: formatters from JSON to text, and the commands that ask an agent and print them.
add_library(agent_cli STATIC)
target_sources(agent_cli
  PRIVATE
    api.cpp call.cpp cli.cpp commands.cpp confirm.cpp enterprise.cpp example_file.cpp files.cpp json.cpp lookup.cpp missing_commands.cpp streams.cpp web_client.cpp
    acl/acl_format.cpp acl/acl_method_commands.cpp acl/acl_policy_commands.cpp acl/acl_role_commands.cpp acl/acl_rule_commands.cpp
    acl/acl_token_commands.cpp acl/login.cpp acl/redirect.cpp
    agent/agent_check.cpp agent/config_validate.cpp agent/monitor_export.cpp agent/server_commands.cpp agent/server_format.cpp agent/ui.cpp
    allocs/alloc_checks.cpp allocs/alloc_commands.cpp allocs/alloc_exec.cpp allocs/alloc_format.cpp allocs/serving_format.cpp allocs/alloc_fs.cpp allocs/alloc_tell.cpp
    allocs/log_reader.cpp allocs/port_forward.cpp jobs/job_logs.cpp allocs/tail.cpp allocs/task_session.cpp allocs/terminal.cpp
    families/acl.cpp families/agent.cpp families/alloc.cpp families/deployment.cpp families/enterprise.cpp families/eval.cpp families/general.cpp
    families/job.cpp families/namespace.cpp families/node.cpp families/operator.cpp families/queue.cpp families/scaling.cpp families/server.cpp families/service.cpp
    families/setup.cpp families/system.cpp families/tls.cpp families/var.cpp
    jobs/deployment_commands.cpp jobs/deployment_format.cpp jobs/download.cpp jobs/eval_commands.cpp jobs/eval_delete.cpp jobs/eval_format.cpp
    jobs/format_files.cpp jobs/job_change_commands.cpp jobs/job_commands.cpp jobs/job_file.cpp jobs/job_format.cpp jobs/job_functions.cpp
    jobs/job_history.cpp jobs/job_init.cpp jobs/job_launch_commands.cpp jobs/job_restart.cpp jobs/job_run_commands.cpp jobs/job_start.cpp
    jobs/job_tag.cpp jobs/monitor.cpp jobs/placement.cpp jobs/plan_format.cpp jobs/gate_monitor.cpp jobs/queue_commands.cpp jobs/scaling_commands.cpp jobs/scaling_format.cpp
    jobs/job_hold.cpp jobs/live_problems.cpp jobs/problem_format.cpp jobs/service_commands.cpp
    namespaces/namespace_commands.cpp namespaces/namespace_file.cpp
    nodes/device_format.cpp nodes/node_commands.cpp nodes/node_drain.cpp nodes/node_format.cpp nodes/node_identity.cpp nodes/node_pool_commands.cpp nodes/node_settings.cpp
    operator/autopilot_commands.cpp operator/client_state.cpp operator/debug_bundle.cpp operator/debug_services.cpp operator/keyring_commands.cpp
    operator/operator_api.cpp operator/operator_debug.cpp operator/raft_commands.cpp operator/rehearse.cpp operator/root_keyring_commands.cpp
    operator/key_service.cpp operator/nomad_archive.cpp operator/problems.cpp operator/rebalance.cpp operator/restore_report.cpp operator/scheduler_commands.cpp operator/snapshot_commands.cpp operator/state_json.cpp operator/webhook.cpp
    jobs/job_versions.cpp jobs/runs.cpp operator/hidden.cpp operator/history.cpp
    output/columns.cpp output/go_data.cpp output/times.cpp
    setup/completion.cpp setup/completion_install.cpp setup/setup_consul.cpp setup/setup_vault.cpp setup/tls_commands.cpp
    variables/var_commands.cpp variables/var_format.cpp variables/var_lock.cpp variables/var_put.cpp variables/var_spec.cpp
    connections/connection_commands.cpp connections/connections.cpp connections/server_list.cpp families/connection.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    api.hpp call.hpp cli.hpp commands.hpp confirm.hpp example_file.hpp files.hpp json.hpp list_flags.hpp lookup.hpp streams.hpp web_client.hpp
    acl/acl_format.hpp acl/redirect.hpp
    agent/server_format.hpp agent/ui.hpp
    allocs/alloc_format.hpp allocs/log_reader.hpp allocs/serving_format.hpp allocs/tail.hpp allocs/task_session.hpp allocs/terminal.hpp
    connections/connections.hpp connections/server_list.hpp
    families/families.hpp
    jobs/deployment_format.hpp jobs/download.hpp jobs/eval_format.hpp jobs/job_file.hpp jobs/job_format.hpp jobs/job_functions.hpp jobs/gate_monitor.hpp jobs/monitor.hpp
    jobs/placement.hpp jobs/plan_format.hpp jobs/live_problems.hpp jobs/problem_format.hpp jobs/scaling_format.hpp
    namespaces/namespace_file.hpp
    nodes/device_format.hpp nodes/node_format.hpp
    operator/debug_bundle.hpp operator/debug_services.hpp operator/hidden.hpp operator/key_service.hpp operator/nomad_archive.hpp operator/rehearse.hpp operator/restore_report.hpp operator/state_json.hpp
    jobs/job_versions.hpp jobs/runs.hpp
    output/columns.hpp output/go_data.hpp output/style.hpp output/times.hpp
    setup/completion.hpp setup/completion_install.hpp
    variables/var_format.hpp variables/var_spec.hpp)
target_link_libraries(agent_cli PUBLIC agent_cli_certificates agent_config io_real_http Boost::json PRIVATE Boost::url core_api core_cron core_describe core_jobspec core_migration core_server core_template core_wire_protobuf io_real_outgoing fmt::fmt OpenSSL::Crypto PkgConfig::re2 crypt)
add_subdirectory(cluster)
add_subdirectory(compose)
add_subdirectory(ingress)
add_subdirectory(migrate)
add_subdirectory(volumes)

# A library of its own, so that the tests of TLS can make certificates without the whole command line.
add_library(agent_cli_certificates STATIC)
target_sources(agent_cli_certificates
  PRIVATE setup/certificates.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES setup/certificates.hpp)
target_link_libraries(agent_cli_certificates PRIVATE core_crypto fmt::fmt OpenSSL::Crypto)

# The command line: formatters from JSON to text, and the commands that ask an agent and print them.
add_library(agent_cli STATIC)
target_sources(agent_cli
  PRIVATE acl_format.cpp acl_method_commands.cpp acl_policy_commands.cpp acl_role_commands.cpp acl_rule_commands.cpp acl_token_commands.cpp agent_check.cpp alloc_checks.cpp alloc_commands.cpp alloc_exec.cpp alloc_format.cpp alloc_fs.cpp alloc_tell.cpp api.cpp autopilot_commands.cpp call.cpp cli.cpp columns.cpp client_state.cpp commands.cpp completion.cpp completion_install.cpp config_validate.cpp confirm.cpp debug_bundle.cpp debug_services.cpp deployment_commands.cpp deployment_format.cpp eval_commands.cpp
    enterprise.cpp eval_delete.cpp eval_format.cpp example_file.cpp files.cpp format_files.cpp job_change_commands.cpp job_commands.cpp job_file.cpp job_format.cpp job_functions.cpp job_history.cpp job_init.cpp job_launch_commands.cpp job_restart.cpp job_run_commands.cpp job_start.cpp job_tag.cpp json.cpp login.cpp lookup.cpp missing_commands.cpp monitor.cpp monitor_export.cpp namespace_commands.cpp namespace_file.cpp
    keyring_commands.cpp node_commands.cpp node_drain.cpp node_format.cpp node_identity.cpp node_pool_commands.cpp node_settings.cpp operator_api.cpp operator_debug.cpp placement.cpp plan_format.cpp raft_commands.cpp redirect.cpp root_keyring_commands.cpp scaling_commands.cpp scaling_format.cpp server_commands.cpp scheduler_commands.cpp server_format.cpp
    service_commands.cpp setup_vault.cpp snapshot_commands.cpp state_json.cpp streams.cpp tail.cpp task_session.cpp terminal.cpp
    times.cpp tls_commands.cpp var_commands.cpp var_format.cpp var_lock.cpp var_put.cpp var_spec.cpp
    download.cpp go_data.cpp setup_consul.cpp ui.cpp
    families/acl.cpp families/agent.cpp families/alloc.cpp families/deployment.cpp families/enterprise.cpp families/eval.cpp families/general.cpp families/job.cpp families/namespace.cpp
    families/node.cpp families/operator.cpp families/scaling.cpp families/server.cpp families/service.cpp families/setup.cpp families/system.cpp families/tls.cpp families/var.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES acl_format.hpp alloc_format.hpp api.hpp call.hpp cli.hpp columns.hpp
    commands.hpp completion.hpp completion_install.hpp confirm.hpp debug_bundle.hpp debug_services.hpp deployment_format.hpp download.hpp go_data.hpp eval_format.hpp example_file.hpp families/families.hpp files.hpp job_file.hpp job_format.hpp job_functions.hpp json.hpp list_flags.hpp lookup.hpp monitor.hpp namespace_file.hpp node_format.hpp placement.hpp
    plan_format.hpp redirect.hpp scaling_format.hpp server_format.hpp state_json.hpp streams.hpp style.hpp tail.hpp task_session.hpp terminal.hpp times.hpp var_format.hpp var_spec.hpp)
target_link_libraries(agent_cli PUBLIC agent_cli_certificates agent_config io_real_http Boost::json PRIVATE Boost::url core_api core_cron core_describe core_jobspec core_server core_template core_wire_protobuf fmt::fmt OpenSSL::Crypto PkgConfig::re2 crypt)
add_subdirectory(volumes)

# A library of its own, so that the tests of TLS can make certificates without the whole command line.
add_library(agent_cli_certificates STATIC)
target_sources(agent_cli_certificates
  PRIVATE certificates.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES certificates.hpp)
target_link_libraries(agent_cli_certificates PRIVATE fmt::fmt OpenSSL::Crypto)

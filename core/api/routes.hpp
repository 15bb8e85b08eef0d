// Every route's handler, by resource family. The folder's own: the table is in router.cpp.
#pragma once

#include "core/api/call.hpp"

namespace core::api {

// jobs.cpp: reading jobs and what belongs to them
Outcome jobs_list(Call& call);
Outcome job_read(Call& call);
Outcome job_versions(Call& call);
Outcome job_allocations(Call& call);
Outcome job_evaluations(Call& call);
Outcome job_deployments(Call& call);
Outcome job_latest_deployment(Call& call);
Outcome job_summary(Call& call);

// jobs_write.cpp: jobs that come in
Outcome jobs_register(Call& call);
Outcome job_register(Call& call);
Outcome jobs_parse(Call& call);
Outcome job_validate(Call& call);
Outcome job_plan(Call& call);

// job_statuses.cpp
Outcome job_statuses(Call& call);

// job_source.cpp
Outcome job_submission(Call& call);

// jobs_change.cpp: jobs that are there
Outcome job_deregister(Call& call);
Outcome job_evaluate(Call& call);
Outcome job_revert(Call& call);
Outcome job_stable(Call& call);
Outcome job_retry(Call& call);
Outcome job_exec(Call& call);
Outcome job_tag(Call& call);
Outcome job_untag(Call& call);

// node_pools.cpp; nodes.cpp and jobs.cpp: what is in one
Outcome node_pools_list(Call& call);
Outcome node_pool_read(Call& call);
Outcome node_pool_write(Call& call);
Outcome node_pool_delete(Call& call);
Outcome node_pool_nodes(Call& call);
Outcome node_pool_jobs(Call& call);

// scaling.cpp
Outcome job_scale(Call& call);
Outcome job_scale_status(Call& call);
Outcome scaling_policies(Call& call);
Outcome scaling_policy(Call& call);

// jobs_launch.cpp
Outcome job_dispatch(Call& call);
Outcome job_dispatch_payload(Call& call);
Outcome job_periodic_force(Call& call);

// nodes.cpp
Outcome nodes_list(Call& call);
Outcome node_addresses(Call& call);
Outcome node_read(Call& call);
Outcome node_allocations(Call& call);
Outcome node_evaluate(Call& call);
Outcome node_eligibility(Call& call);
Outcome node_drain(Call& call);
Outcome node_purge(Call& call);

// allocs.cpp
Outcome allocations_list(Call& call);
Outcome allocation_read(Call& call);
Outcome allocation_stop(Call& call);

// evals.cpp
Outcome event_stream(Call& call);
Outcome evaluations_list(Call& call);
Outcome evaluations_count(Call& call);
Outcome evaluations_delete(Call& call);  // evals_delete.cpp
Outcome evaluation_read(Call& call);
Outcome evaluation_allocations(Call& call);

// deployments.cpp
Outcome deployments_list(Call& call);
Outcome deployment_read(Call& call);
Outcome deployment_allocations(Call& call);
Outcome deployment_fail(Call& call);
Outcome deployment_pause(Call& call);
Outcome deployment_promote(Call& call);
Outcome deployment_unblock(Call& call);
Outcome deployment_alloc_health(Call& call);

// services.cpp
Outcome services_list(Call& call);
Outcome service_read(Call& call);
Outcome service_delete(Call& call);
Outcome job_services(Call& call);
Outcome allocation_services(Call& call);

// client_fs.cpp
Outcome fs_logs(Call& call);
Outcome fs_cat(Call& call);
Outcome fs_read_at(Call& call);
Outcome fs_list(Call& call);
Outcome fs_stat(Call& call);
Outcome fs_stream(Call& call);

// client_tasks.cpp
Outcome client_checks(Call& call);
Outcome client_restart(Call& call);
Outcome client_signal(Call& call);
Outcome client_pause(Call& call);
Outcome client_collect(Call& call);
Outcome client_collect_alloc(Call& call);
Outcome client_exec(Call& call);
Outcome client_port_forward(Call& call);
/// Lets the caller talk to a command in a task of the allocation `call.id`.
Outcome talk_to(Call& call, TalkToTask what);

// job_actions.cpp
Outcome job_actions(Call& call);
Outcome job_run_action(Call& call);

// node_metadata.cpp
Outcome client_metadata(Call& call);
Outcome client_change_metadata(Call& call);

// usage.cpp
Outcome client_stats(Call& call);
Outcome client_alloc_stats(Call& call);

// agent.cpp
Outcome agent_self(Call& call);
Outcome agent_members(Call& call);
Outcome agent_join(Call& call);
Outcome agent_keyring(Call& call);
Outcome agent_force_leave(Call& call);
Outcome agent_reload(Call& call);
Outcome agent_servers(Call& call);
Outcome agent_use_servers(Call& call);
Outcome agent_health(Call& call);
Outcome agent_waits(Call& call);
Outcome agent_monitor(Call& call);
Outcome status_leader(Call& call);
Outcome status_peers(Call& call);
Outcome regions(Call& call);

// schedulers.cpp
Outcome schedulers_list(Call& call);
Outcome schedulers_configuration(Call& call);
Outcome schedulers_configure(Call& call);

// metrics.cpp
Outcome metrics(Call& call);

// autopilot.cpp
Outcome autopilot_configuration(Call& call);
Outcome autopilot_configure(Call& call);
Outcome autopilot_health(Call& call);

// operator.cpp
Outcome license(Call& call);
Outcome raft_transfer_leadership(Call& call);
Outcome system_collect(Call& call);
Outcome system_reconcile(Call& call);
Outcome snapshot_save(Call& call);
Outcome snapshot_restore(Call& call);
Outcome raft_configuration(Call& call);
Outcome raft_remove_peer(Call& call);
Outcome scheduler_configuration(Call& call);
Outcome scheduler_configure(Call& call);
Outcome rebalance_plan(Call& call);
Outcome rebalance_start(Call& call);
Outcome rebalance_status(Call& call);
Outcome rebalance_cancel(Call& call);

// namespaces.cpp
Outcome namespaces_list(Call& call);
Outcome namespace_read(Call& call);
Outcome namespace_write(Call& call);
Outcome namespace_delete(Call& call);

// acl_policies.cpp
Outcome acl_policies_list(Call& call);
Outcome acl_policy_read(Call& call);
Outcome acl_policy_write(Call& call);
Outcome acl_policy_delete(Call& call);
Outcome acl_roles_list(Call& call);
Outcome acl_role_read(Call& call);
Outcome acl_role_read_by_name(Call& call);
Outcome acl_role_write(Call& call);
Outcome acl_role_delete(Call& call);

// acl_tokens.cpp
Outcome acl_bootstrap(Call& call);
Outcome acl_tokens_list(Call& call);
Outcome acl_token_self(Call& call);
Outcome acl_token_read(Call& call);
Outcome acl_token_write(Call& call);
Outcome acl_token_delete(Call& call);
Outcome acl_one_time_token(Call& call);
Outcome acl_exchange_token(Call& call);

// acl_login.cpp
Outcome acl_login(Call& call);
Outcome acl_oidc_auth_url(Call& call);
Outcome acl_oidc_complete(Call& call);

// acl_methods.cpp
Outcome acl_auth_methods_list(Call& call);
Outcome acl_auth_method_read(Call& call);
Outcome acl_auth_method_write(Call& call);
Outcome acl_auth_method_delete(Call& call);
Outcome acl_binding_rules_list(Call& call);
Outcome acl_binding_rule_read(Call& call);
Outcome acl_binding_rule_write(Call& call);
Outcome acl_binding_rule_delete(Call& call);

// variables.cpp, variables_write.cpp
Outcome variables_list(Call& call);
Outcome variable_read(Call& call);
Outcome variable_write(Call& call);
Outcome variable_delete(Call& call);
Outcome variable_without_path(Call& call);

// keyring.cpp
Outcome root_keys_list(Call& call);
Outcome root_key_rotate(Call& call);
Outcome root_key_delete(Call& call);
Outcome public_keys(Call& call);
Outcome openid_configuration(Call& call);

// node_identity.cpp
Outcome node_identity_read(Call& call);
Outcome node_identity_renew(Call& call);

// identities.cpp
Outcome task_identities(Call& call);
Outcome client_introduction(Call& call);

// upgrade_check.cpp
Outcome vault_upgrade_check(Call& call);

// ui.cpp
Outcome ui_redirect(Call& call);
Outcome ui_page(Call& call);

// search.cpp
Outcome search(Call& call);
Outcome fuzzy_search(Call& call);

}  // namespace core::api

// The route table, and the list of Nomad routes that are not implemented.
#include <array>
#include <string>

#include "core/api/agent/inspection.hpp"
#include "core/api/catalogue.hpp"
#include "core/api/cluster/routes.hpp"
#include "core/api/history/history.hpp"
#include "core/api/jobs/job_gates.hpp"
#include "core/api/jobs/job_holds.hpp"
#include "core/api/jobs/job_redeploy.hpp"
#include "core/api/namespaces/authority.hpp"
#include "core/api/operator/archive_route.hpp"
#include "core/api/operator/webhook.hpp"
#include "core/api/overview/routes.hpp"
#include "core/api/plans/routes.hpp"
#include "core/api/route.hpp"
#include "core/api/routes.hpp"
#include "core/api/volumes/routes.hpp"

namespace core::api {
namespace {

using needs::AnyToken;
using needs::ByHandler;
using needs::Management;
using needs::Nothing;

constexpr Route table[] = {
    Route{Method::get, "/v1/jobs", By::follower, in_namespace("list-jobs"), jobs_list, Waits::for_a_change}.quick(),
    Route{Method::put, "/v1/jobs", By::leader, ByHandler{"submit-job", "register-job"}, jobs_register}.brief(),
    Route{Method::get, "/v1/jobs/statuses", By::follower, ByHandler{"read-job"}, job_statuses, Waits::for_a_change}
        .quick(),
    {Method::put, "/v1/jobs/statuses", By::follower, ByHandler{"read-job"}, job_statuses, Waits::for_a_change},
    Route{Method::put, "/v1/jobs/parse", By::agent, in_namespace("parse-job"), jobs_parse}.computed(),
    Route{Method::put, "/v1/validate/job", By::region, ByHandler{"read-job", "read-job"}, job_validate}.computed(),
    {Method::get, "/v1/job/:id/versions", By::follower, in_namespace("read-job"), job_versions, Waits::for_a_change},
    {Method::get, "/v1/job/:id/allocations", By::follower, in_namespace("read-job"), job_allocations,
     Waits::for_a_change},
    Route{Method::get, "/v1/job/:id/evaluations", By::follower, in_namespace("read-job"), job_evaluations,
          Waits::for_a_change}
        .quick(),
    {Method::get, "/v1/job/:id/deployments", By::follower, in_namespace("read-job"), job_deployments,
     Waits::for_a_change},
    {Method::get, "/v1/job/:id/deployment", By::follower, in_namespace("read-job"), job_latest_deployment,
     Waits::for_a_change},
    Route{Method::get, "/v1/job/:id/summary", By::follower, in_namespace("read-job"), job_summary, Waits::for_a_change}
        .quick(),
    {Method::get, "/v1/job/:id/runs", By::follower, in_namespace("read-job"), job_runs, Waits::for_a_change},
    {Method::get, "/v1/job/:id/instances", By::follower, in_namespace("read-job"), job_instances, Waits::for_a_change},
    {Method::get, "/v1/job/:id/submission", By::follower, in_namespace("read-job"), job_submission,
     Waits::for_a_change},
    {Method::get, "/v1/job/:id/actions", By::follower, in_namespace("read-job"), job_actions, Waits::for_a_change},
    {Method::get, "/v1/job/:id/action", By::region, ByHandler{"alloc-exec"}, job_run_action},
    {Method::get, "/v1/job/:id/services", By::follower, in_namespace("read-job"), job_services, Waits::for_a_change},
    {Method::put, "/v1/job/:id/evaluate", By::leader, in_namespace("evaluate-job", Of::the_body), job_evaluate},
    {Method::put, "/v1/job/:id/plan", By::leader, ByHandler{"submit-job", "plan-job"}, job_plan},
    {Method::get, "/v1/job/:id/scale", By::follower, in_namespace("read-job-scaling"), job_scale_status,
     Waits::for_a_change},
    {Method::put, "/v1/job/:id/scale", By::leader, in_namespace("scale-job"), job_scale},
    {Method::put, "/v1/job/:id/dispatch", By::leader, in_namespace("dispatch-job", Of::the_body), job_dispatch},
    {Method::put, "/v1/job/:id/dispatch/payload", By::leader, in_namespace("dispatch-job"), job_dispatch_payload},
    {Method::put, "/v1/job/:id/periodic/force", By::leader, in_namespace("force-periodic-job"), job_periodic_force},
    {Method::put, "/v1/job/:id/retry", By::leader, ByHandler{"dispatch-job, force-periodic-job or register-job"},
     job_retry},
    {Method::put, "/v1/job/:id/exec", By::leader, in_namespace("alloc-exec"), job_exec},
    {Method::get, "/v1/job/:id/gate", By::follower, in_namespace("read-job"), job_gate, Waits::for_a_change},
    {Method::put, "/v1/job/:id/hold", By::leader, in_namespace("register-job"), job_hold},
    {Method::put, "/v1/job/:id/release", By::leader, in_namespace("register-job"), job_release},
    {Method::put, "/v1/job/:id/redeploy", By::leader, in_namespace("register-job"), job_redeploy},
    {Method::put, "/v1/job/:id/revert", By::leader, in_namespace("revert-job", Of::the_body), job_revert},
    {Method::put, "/v1/job/:id/stable", By::leader, in_namespace("stable-job", Of::the_body), job_stable},
    {Method::put, "/v1/job/:id/versions/:tag/tag", By::leader, in_namespace("tag-job-version"), job_tag},
    {Method::del, "/v1/job/:id/versions/:tag/tag", By::leader, in_namespace("tag-job-version"), job_untag},
    Route{Method::get, "/v1/job/:id", By::follower, in_namespace("read-job"), job_read, Waits::for_a_change}.quick(),
    Route{Method::put, "/v1/job/:id", By::leader, ByHandler{"submit-job", "register-job"}, job_register}.brief(),
    {Method::del, "/v1/job/:id", By::leader, in_namespace("deregister-job"), job_deregister},
    {Method::get, "/v1/nodes", By::follower, node("read"), nodes_list, Waits::for_a_change},
    {Method::get, "/v1/queue/jobs", By::follower, in_namespace("list-jobs"), queue_jobs, Waits::for_a_change},
    {Method::get, "/v1/queue/status", By::follower, as_operator("read"), queue_status},
    {Method::get, "/v1/nodes/addresses", By::follower, ByHandler{"node:read"}, node_addresses, Waits::for_a_change},
    {Method::get, "/v1/node/pools", By::follower, AnyToken{}, node_pools_list, Waits::for_a_change},
    {Method::put, "/v1/node/pools", By::authority, ByHandler{"node-pool:write"}, node_pool_write},
    {Method::get, "/v1/node/pool/:id/nodes", By::follower, in_pool("read"), node_pool_nodes, Waits::for_a_change},
    {Method::get, "/v1/node/pool/:id/jobs", By::follower, in_pool("read"), node_pool_jobs, Waits::for_a_change},
    {Method::get, "/v1/node/pool/:id", By::follower, in_pool("read"), node_pool_read, Waits::for_a_change},
    {Method::put, "/v1/node/pool/:id", By::authority, in_pool("write"), node_pool_write},
    Route{Method::del, "/v1/node/pool/:id", By::authority, in_pool("delete"), node_pool_delete}.on_loop(),
    {Method::get, "/v1/node/:uuid/allocations", By::follower, node("read"), node_allocations, Waits::for_a_change},
    {Method::put, "/v1/node/:uuid/evaluate", By::leader, node("write"), node_evaluate},
    {Method::put, "/v1/node/:uuid/eligibility", By::leader, node("write"), node_eligibility},
    {Method::put, "/v1/node/:uuid/drain", By::leader, node("write"), node_drain},
    {Method::put, "/v1/node/:uuid/purge", By::leader, node("write"), node_purge},
    Route{Method::get, "/v1/node/:uuid", By::follower, node("read"), node_read, Waits::for_a_change}.quick(),
    {Method::get, "/v1/allocations", By::follower, in_namespace("read-job"), allocations_list, Waits::for_a_change},
    {Method::put, "/v1/allocation/:uuid/stop", By::leader, in_namespace("alloc-lifecycle", Of::the_allocation),
     allocation_stop},
    {Method::get, "/v1/allocation/:uuid/checks", By::region, in_namespace("read-job", Of::the_allocation),
     client_checks},
    {Method::get, "/v1/allocation/:uuid/services", By::follower, in_namespace("read-job", Of::the_allocation),
     allocation_services, Waits::for_a_change},
    Route{Method::put, "/v1/allocation/:uuid/identities", By::leader, Nothing{}, task_identities}
        .on_loop(),  // the handler checks that the caller is the allocation's client
    Route{Method::get, "/v1/allocation/:uuid", By::follower, in_allocation_or_successor("read-job"), allocation_read,
          Waits::for_a_change}
        .quick(),
    {Method::get, "/v1/services", By::follower, in_namespace_or_task("read-job"), services_list, Waits::for_a_change},
    {Method::get, "/v1/service/:id", By::follower, in_namespace_or_task("read-job"), service_read, Waits::for_a_change},
    {Method::del, "/v1/service/:id", By::leader, in_namespace("delete-service-registration"), service_delete},
    {Method::get, "/v1/event/stream", By::server, ByHandler{"any"}, event_stream},
    Route{Method::get, "/v1/evaluations", By::follower, in_namespace("read-job"), evaluations_list, Waits::for_a_change}
        .quick(),
    {Method::del, "/v1/evaluations", By::leader, Management{}, evaluations_delete},
    {Method::get, "/v1/evaluations/count", By::follower, in_namespace("read-job"), evaluations_count,
     Waits::for_a_change},
    {Method::get, "/v1/evaluation/:uuid/allocations", By::follower, in_namespace("read-job", Of::the_evaluation),
     evaluation_allocations, Waits::for_a_change},
    Route{Method::get, "/v1/evaluation/:uuid", By::follower, in_namespace("read-job", Of::the_evaluation),
          evaluation_read, Waits::for_a_change}
        .quick(),
    {Method::get, "/v1/deployments", By::follower, in_namespace("read-job"), deployments_list, Waits::for_a_change},
    {Method::get, "/v1/deployment/allocations/:uuid", By::follower, in_namespace("read-job", Of::the_deployment),
     deployment_allocations, Waits::for_a_change},
    {Method::put, "/v1/deployment/fail/:uuid", By::leader, in_namespace("fail-deployment", Of::the_deployment),
     deployment_fail},
    {Method::put, "/v1/deployment/pause/:uuid", By::leader, in_namespace("pause-deployment", Of::the_deployment),
     deployment_pause},
    {Method::put, "/v1/deployment/promote/:uuid", By::leader, in_namespace("promote-deployment", Of::the_deployment),
     deployment_promote},
    {Method::put, "/v1/deployment/unblock/:uuid", By::leader, in_namespace("unblock-deployment", Of::the_deployment),
     deployment_unblock},
    {Method::put, "/v1/deployment/allocation-health/:uuid", By::leader,
     in_namespace("set-alloc-health-deployment", Of::the_deployment), deployment_alloc_health},
    Route{Method::get, "/v1/deployment/:uuid", By::follower, in_namespace("read-job", Of::the_deployment),
          deployment_read, Waits::for_a_change}
        .quick(),
    {Method::get, "/v1/client/fs/logs/:uuid", By::region, in_namespace("read-logs", Of::the_allocation), fs_logs,
     Waits::for_its_reader},
    {Method::get, "/v1/client/fs/cat/:uuid", By::region, in_namespace("read-fs", Of::the_allocation), fs_cat},
    {Method::get, "/v1/client/fs/readat/:uuid", By::region, in_allocation_or_successor("read-fs"), fs_read_at},
    {Method::get, "/v1/client/fs/ls/:uuid", By::region, in_allocation_or_successor("read-fs"), fs_list},
    {Method::get, "/v1/client/fs/stat/:uuid", By::region, in_namespace("read-fs", Of::the_allocation), fs_stat},
    {Method::get, "/v1/client/fs/stream/:uuid", By::region, in_namespace("read-fs", Of::the_allocation), fs_stream,
     Waits::for_its_reader},
    {Method::get, "/v1/client/allocation/:uuid/checks", By::region, in_namespace("read-job", Of::the_allocation),
     client_checks},
    {Method::put, "/v1/client/allocation/:uuid/restart", By::region,
     in_namespace("alloc-lifecycle", Of::the_allocation), client_restart},
    {Method::put, "/v1/client/allocation/:uuid/signal", By::region, in_namespace("alloc-lifecycle", Of::the_allocation),
     client_signal},
    {Method::get, "/v1/client/allocation/:uuid/exec", By::region, in_namespace("alloc-exec", Of::the_allocation),
     client_exec},
    {Method::get, "/v1/client/allocation/:uuid/port-forward", By::region,
     in_namespace("alloc-exec", Of::the_allocation), client_port_forward},
    {Method::get, "/v1/client/allocation/:uuid/stats", By::region, in_namespace("read-job", Of::the_allocation),
     client_alloc_stats},
    {Method::get, "/v1/client/allocation/:uuid/pause", By::region, in_namespace("read-job", Of::the_allocation),
     client_pause},
    {Method::put, "/v1/client/allocation/:uuid/pause", By::region, in_namespace("pause-allocation", Of::the_allocation),
     client_pause},
    // Nomad's client library triggers garbage collection with GET.
    {Method::get, "/v1/client/allocation/:uuid/gc", By::region, in_namespace("gc-allocation", Of::the_allocation),
     client_collect_alloc},
    {Method::put, "/v1/client/allocation/:uuid/gc", By::region, in_namespace("gc-allocation", Of::the_allocation),
     client_collect_alloc},
    {Method::get, "/v1/client/gc", By::region, node("write"), client_collect},
    {Method::put, "/v1/client/gc", By::region, node("write"), client_collect},
    {Method::get, "/v1/client/stats", By::region, node("read"), client_stats},
    {Method::get, "/v1/client/identity", By::agent, node("read"), node_identity_read},
    {Method::put, "/v1/client/identity/renew", By::agent, node("write"), node_identity_renew},
    {Method::get, "/v1/client/metadata", By::region, node("read"), client_metadata},
    {Method::put, "/v1/client/metadata", By::region, node("write"), client_change_metadata},
    {Method::get, "/v1/agent/self", By::agent, agent("read"), agent_self},
    {Method::get, "/v1/agent/members", By::server, node("read"), agent_members},
    {Method::put, "/v1/agent/join", By::agent, agent("write"), agent_join},
    {Method::get, "/v1/agent/keyring/:id", By::agent, agent("write"), agent_keyring},
    {Method::put, "/v1/agent/keyring/:id", By::agent, agent("write"), agent_keyring},
    {Method::put, "/v1/agent/force-leave", By::agent, agent("write"), agent_force_leave},
    {Method::put, "/v1/agent/reload", By::agent, agent("write"), agent_reload},
    {Method::get, "/v1/agent/servers", By::agent, agent("read"), agent_servers},
    {Method::put, "/v1/agent/servers", By::agent, agent("write"), agent_use_servers},
    {Method::get, "/v1/agent/health", By::agent, Nothing{}, agent_health},
    {Method::get, "/v1/agent/waits", By::agent, agent("read"), agent_waits},
    {Method::get, "/v1/agent/monitor", By::region, agent("read"), agent_monitor},
    {Method::get, "/v1/agent/monitor/export", By::region, agent("read"), agent_export_logs, Waits::for_its_reader},
    {Method::get, "/v1/agent/host", By::region, agent("read"), agent_host},
    {Method::get, "/v1/agent/pprof/:id", By::region, agent("write"), agent_profile, Waits::for_a_profile},
    {Method::get, "/v1/agent/schedulers", By::agent, agent("read"), schedulers_list},
    {Method::get, "/v1/agent/schedulers/config", By::agent, agent("read"), schedulers_configuration},
    {Method::put, "/v1/agent/schedulers/config", By::agent, agent("write"), schedulers_configure},
    {Method::get, "/v1/metrics", By::agent, Nothing{}, metrics},
    {Method::get, "/v1/status/leader", By::server, Nothing{}, status_leader},
    {Method::get, "/v1/status/peers", By::server, Nothing{}, status_peers},
    {Method::get, "/v1/regions", By::server, Nothing{}, regions},
    {Method::put, "/v1/system/gc", By::leader, Management{}, system_collect},
    {Method::put, "/v1/system/reconcile/summaries", By::leader, Management{}, system_reconcile},
    Route{Method::get, "/v1/operator/raft/configuration", By::follower, Management{}, raft_configuration}.on_loop(),
    Route{Method::del, "/v1/operator/raft/peer", By::leader, Management{}, raft_remove_peer}.on_loop(),
    Route{Method::put, "/v1/operator/raft/transfer-leadership", By::leader, Management{}, raft_transfer_leadership}
        .on_loop(),
    Route{Method::get, archive_route, By::follower, as_operator("snapshot-save"), snapshot_save, Waits::for_the_state}
        .on_loop(),
    Route{Method::put, archive_route, By::leader, Management{}, snapshot_restore, Waits::for_the_state,
          max_archive_body_bytes}
        .on_loop(),
    Route{Method::get, "/v1/operator/autopilot/configuration", By::follower, as_operator("read"),
          autopilot_configuration, Waits::for_a_change}
        .on_loop(),
    Route{Method::put, "/v1/operator/autopilot/configuration", By::leader, as_operator("write"), autopilot_configure}
        .on_loop(),
    Route{Method::get, "/v1/operator/autopilot/health", By::leader, as_operator("read"), autopilot_health}.on_loop(),
    {Method::get, "/v1/operator/scheduler/configuration", By::follower, as_operator("read"), scheduler_configuration,
     Waits::for_a_change},
    {Method::put, "/v1/operator/scheduler/configuration", By::leader, as_operator("write"), scheduler_configure},
    {Method::put, "/v1/operator/rebalance/plan", By::leader, as_operator("read"), rebalance_plan},
    {Method::get, "/v1/operator/rebalance", By::follower, as_operator("read"), rebalance_status, Waits::for_a_change},
    {Method::put, "/v1/operator/rebalance", By::leader, as_operator("write"), rebalance_start},
    {Method::del, "/v1/operator/rebalance", By::leader, as_operator("write"), rebalance_cancel},
    {Method::get, "/v1/operator/upgrade-check/vault-workload-identity", By::follower, as_operator("read"),
     vault_upgrade_check},
    {Method::get, "/v1/operator/license", By::agent, Nothing{}, license},
    {Method::put, "/v1/operator/license", By::agent, Nothing{}, license},
    {Method::get, "/v1/scaling/policies", By::follower, in_namespace("list-scaling-policies"), scaling_policies,
     Waits::for_a_change},
    {Method::get, "/v1/scaling/policy/:uuid", By::follower, in_namespace("read-scaling-policy"), scaling_policy,
     Waits::for_a_change},
    Route{Method::put, "/v1/search", By::follower, ByHandler{"any"}, search}.quick(),
    Route{Method::put, "/v1/search/fuzzy", By::follower, ByHandler{"any"}, fuzzy_search}.quick(),
    {Method::get, "/v1/namespaces", By::follower, AnyToken{}, namespaces_list, Waits::for_a_change},
    {Method::put, "/v1/namespaces", By::authority, Management{}, namespace_write},
    {Method::put, "/v1/namespace", By::authority, Management{}, namespace_write},
    {Method::get, "/v1/namespace/:id", By::follower, AnyToken{}, namespace_read, Waits::for_a_change},
    {Method::put, "/v1/namespace/:id", By::authority, Management{}, namespace_write},
    Route{Method::del, "/v1/namespace/:id", By::authority, Management{}, namespace_delete}.on_loop(),
    {Method::get, "/v1/vars", By::follower, ByHandler{"variables:list"}, variables_list, Waits::for_a_change},
    {Method::get, "/v1/var/:id", By::follower, ByHandler{"variables:read"}, variable_read, Waits::for_a_change},
    // The body limit allows for a 64 KiB variable in which every byte is escaped.
    Route{Method::put, "/v1/var/:id", By::leader, ByHandler{"variables:write"}, variable_write, Waits::no, 512 << 10}
        .on_loop(),
    {Method::del, "/v1/var/:id", By::leader, ByHandler{"variables:destroy"}, variable_delete},
    {Method::get, "/v1/var/", By::agent, Nothing{}, variable_without_path},
    {Method::get, "/v1/operator/keyring/keys", By::follower, as_operator("keyring-read"), root_keys_list,
     Waits::for_a_change},
    Route{Method::put, "/v1/operator/keyring/rotate", By::leader, as_operator("keyring-rotate"), root_key_rotate}
        .on_loop(),
    {Method::del, "/v1/operator/keyring/key/:uuid", By::leader, as_operator("keyring-delete"), root_key_delete},
    {Method::get, "/.well-known/jwks.json", By::follower, Nothing{}, public_keys, Waits::for_a_change},
    {Method::get, "/.well-known/openid-configuration", By::server, Nothing{}, openid_configuration},
    {Method::get, "/v1/acl/replication", By::follower, Management{}, shared_rows, Waits::for_a_change},
    Route{Method::put, "/v1/acl/bootstrap", By::authority, Nothing{}, acl_bootstrap}.on_loop(),
    {Method::get, "/v1/acl/policies", By::follower, AnyToken{}, acl_policies_list, Waits::for_a_change},
    {Method::get, "/v1/acl/policy/self", By::follower, AnyToken{}, acl_policies_list, Waits::for_a_change},
    {Method::get, "/v1/acl/policy/:id", By::follower, AnyToken{}, acl_policy_read, Waits::for_a_change},
    {Method::put, "/v1/acl/policy/:id", By::authority, Management{}, acl_policy_write},
    {Method::del, "/v1/acl/policy/:id", By::authority, Management{}, acl_policy_delete},
    {Method::get, "/v1/acl/tokens", By::follower, Management{}, acl_tokens_list, Waits::for_a_change},
    {Method::put, "/v1/acl/token/onetime/exchange", By::leader, Nothing{}, acl_exchange_token},
    Route{Method::put, "/v1/acl/token/onetime", By::leader, AnyToken{}, acl_one_time_token}.on_loop(),
    {Method::get, "/v1/acl/token/self", By::follower, AnyToken{}, acl_token_self, Waits::for_a_change},
    {Method::put, "/v1/acl/token", By::authority_if_global, Management{}, acl_token_write},
    {Method::get, "/v1/acl/token/:uuid", By::follower, AnyToken{}, acl_token_read, Waits::for_a_change},
    {Method::put, "/v1/acl/token/:uuid", By::authority_if_global, Management{}, acl_token_write},
    {Method::del, "/v1/acl/token/:uuid", By::authority_if_global, Management{}, acl_token_delete},
    {Method::get, "/v1/acl/roles", By::follower, AnyToken{}, acl_roles_list, Waits::for_a_change},
    Route{Method::put, "/v1/acl/role", By::authority, Management{}, acl_role_write}.on_loop(),
    {Method::get, "/v1/acl/role/name/:id", By::follower, AnyToken{}, acl_role_read_by_name, Waits::for_a_change},
    {Method::get, "/v1/acl/role/:uuid", By::follower, AnyToken{}, acl_role_read, Waits::for_a_change},
    Route{Method::put, "/v1/acl/role/:uuid", By::authority, Management{}, acl_role_write}.on_loop(),
    {Method::del, "/v1/acl/role/:uuid", By::authority, Management{}, acl_role_delete},
    {Method::get, "/v1/acl/auth-methods", By::follower, Nothing{}, acl_auth_methods_list, Waits::for_a_change},
    {Method::put, "/v1/acl/auth-method", By::authority, Management{}, acl_auth_method_write},
    {Method::get, "/v1/acl/auth-method/:id", By::follower, Management{}, acl_auth_method_read, Waits::for_a_change},
    {Method::put, "/v1/acl/auth-method/:id", By::authority, Management{}, acl_auth_method_write},
    {Method::del, "/v1/acl/auth-method/:id", By::authority, Management{}, acl_auth_method_delete},
    {Method::put, "/v1/acl/login", By::authority_if_global, Nothing{}, acl_login},
    {Method::put, "/v1/acl/oidc/auth-url", By::authority_if_global, Nothing{}, acl_oidc_auth_url},
    {Method::put, "/v1/acl/oidc/complete-auth", By::authority_if_global, Nothing{}, acl_oidc_complete},
    Route{Method::put, "/v1/acl/identity/client-introduction-token", By::leader, node("write"), client_introduction}
        .on_loop(),
    {Method::get, "/v1/acl/binding-rules", By::follower, Management{}, acl_binding_rules_list, Waits::for_a_change},
    {Method::put, "/v1/acl/binding-rule", By::authority, Management{}, acl_binding_rule_write},
    {Method::get, "/v1/acl/binding-rule/:uuid", By::follower, Management{}, acl_binding_rule_read, Waits::for_a_change},
    {Method::put, "/v1/acl/binding-rule/:uuid", By::authority, Management{}, acl_binding_rule_write},
    {Method::del, "/v1/acl/binding-rule/:uuid", By::authority, Management{}, acl_binding_rule_delete},
    {Method::get, "/v1/overview", By::follower, ByHandler{"read-job or node:read"}, cluster_overview,
     Waits::for_a_change},
    {Method::get, "/v1/jobs/health", By::follower, in_namespace("read-job"), jobs_health, Waits::for_a_change},
    {Method::get, "/v1/nodes/topology", By::follower, node("read"), nodes_topology, Waits::for_a_change},
    {Method::get, "/v1/history", By::follower, ByHandler{"read-job or node:read"}, history_list, Waits::for_a_change},
    {Method::put, "/v1/history/start", By::leader, as_operator("write"), history_start},
    {Method::put, "/v1/operator/webhook/test", By::server, as_operator("write"), webhook_test},
    {Method::put, "/v1/jobs/plan", By::leader, ByHandler{"read-job and that of each action", "read-job"}, jobs_plan},
    {Method::put, "/v1/nodes/drain/plan", By::leader, node("read"), nodes_drain_plan},
    Route{Method::get, "/v1/status/index", By::follower, AnyToken{}, state_index, Waits::for_a_change}.on_loop(),
    {Method::get, "/v1/acl/capabilities", By::follower, AnyToken{}, caller_capabilities},
    {Method::get, "/v1/agent/ui", By::agent, AnyToken{}, agent_ui_settings},
    {Method::get, "/", By::agent, Nothing{}, ui_redirect},
    {Method::get, "/ui", By::agent, Nothing{}, ui_redirect},
    {Method::get, "/ui/", By::agent, Nothing{}, ui_page},
    {Method::get, "/ui/:id", By::agent, Nothing{}, ui_page},
};

// Path prefixes of the Nomad routes that are not implemented. The router responds to them with status 501.
constexpr std::array not_here{
    MissingRoute{"/v1/operator/utilization", "", of_enterprise},
    MissingRoute{"/v1/quota", "", of_enterprise},
    MissingRoute{"/v1/recommendation", "", of_enterprise},
    MissingRoute{"/v1/sentinel/", "", of_enterprise},
};

std::string_view name_of(Method method) {
  return method == Method::get ? "GET" : method == Method::put ? "PUT" : "DELETE";
}

}  // namespace

std::span<const Route> routes() {
  static const std::vector<Route> all = [] {
    std::vector<Route> rows(std::begin(table), std::end(table));
    rows.insert(rows.end(), volumes::routes().begin(), volumes::routes().end());
    rows.insert(rows.end(), cluster::routes().begin(), cluster::routes().end());
    return rows;
  }();
  return all;
}

std::vector<KnownRoute> known_routes() {
  std::vector<KnownRoute> out;
  for (const Route& one : routes()) {
    std::string path(one.path);
    if (const auto uuid = path.find(":uuid"); uuid != std::string::npos) path.replace(uuid, 5, ":id");
    if (out.empty() || out.back().path != path) out.push_back({path, {}});
    out.back().methods.push_back({std::string(name_of(one.method)), name_of(one.needs)});
  }
  return out;
}

std::span<const MissingRoute> missing_routes() { return not_here; }

}  // namespace core::api

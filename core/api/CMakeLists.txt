# The HTTP API as data: routes, blocking queries, errors. No sockets, no HTTP framing.
add_library(core_api STATIC)
target_sources(core_api
  PRIVATE
    call.cpp computation.cpp costs.cpp creation_order.cpp cross_site.cpp needs.cpp page.cpp query.cpp router.cpp shapes.cpp status_order.cpp table.cpp
    acl/acl_login.cpp acl/acl_methods.cpp acl/acl_policies.cpp acl/acl_shapes.cpp acl/acl_tokens.cpp acl/audit_facts.cpp acl/author.cpp acl/client_assertion.cpp acl/hidden.cpp acl/identity.cpp acl/login.cpp
    agent/agent.cpp agent/events.cpp agent/inspection.cpp agent/metric_labels.cpp agent/metrics.cpp agent/schedulers.cpp agent/ui.cpp
    allocs/alloc_health.cpp allocs/allocs.cpp allocs/client_fs.cpp allocs/client_tasks.cpp allocs/content_type.cpp allocs/identities.cpp allocs/task_events.cpp
    history/history.cpp
    jobs/deployments.cpp jobs/evals.cpp jobs/evals_delete.cpp jobs/job_actions.cpp jobs/job_exec.cpp jobs/job_source.cpp jobs/job_statuses.cpp jobs/job_versions.cpp
    jobs/equivalent_job.cpp jobs/gateway_entries.cpp jobs/job_advice.cpp jobs/job_gates.cpp jobs/job_holds.cpp jobs/job_text.cpp jobs/last_known.cpp jobs/payload.cpp
    jobs/jobs.cpp jobs/jobs_change.cpp jobs/jobs_launch.cpp jobs/jobs_write.cpp jobs/parsed_job.cpp jobs/scaling.cpp jobs/services.cpp jobs/short_name_facts.cpp jobs/spec.cpp
    namespaces/authority.cpp namespaces/namespaces.cpp namespaces/other_regions.cpp
    nodes/node_identity.cpp nodes/node_metadata.cpp nodes/node_pools.cpp nodes/nodes.cpp nodes/usage.cpp
    operator/autopilot.cpp operator/keyring.cpp operator/operator.cpp operator/rebalance.cpp operator/root_key_steps.cpp operator/scheduler_config.cpp operator/upgrade_check.cpp operator/webhook.cpp
    overview/activity.cpp overview/caller.cpp overview/job_health.cpp overview/job_survey.cpp overview/overview.cpp overview/topology.cpp
    overview/alloc_problems.cpp overview/client_findings.cpp overview/cluster_facts.cpp overview/deployment_problems.cpp overview/placement_causes.cpp overview/problem.cpp
    overview/machine_problems.cpp overview/root_causes.cpp overview/task_causes.cpp overview/unplaced.cpp overview/waits.cpp
    overview/ingress_problems.cpp overview/instances.cpp overview/member_problems.cpp overview/stalls.cpp
    overview/line_problems.cpp overview/problem_scan.cpp overview/run_problems.cpp overview/service_causes.cpp overview/spec_causes.cpp overview/tested_causes.cpp overview/volume_causes.cpp
    plans/drain_effects.cpp plans/drain_forecast.cpp plans/drain_plan.cpp plans/forecast.cpp plans/job_change.cpp plans/jobs_plan.cpp
    search/filter.cpp search/filter_parse.cpp search/filter_value.cpp search/fuzzy_search.cpp search/row_order.cpp search/search.cpp
    variables/variable_access.cpp variables/variables.cpp variables/variables_write.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    admission.hpp api.hpp call.hpp catalogue.hpp costs.hpp creation_order.hpp cross_site.hpp limits.hpp needs.hpp query.hpp read_ahead.hpp route.hpp routes.hpp page.hpp shape_builder.hpp shapes.hpp status_order.hpp
    acl/acl_settings.hpp acl/acl_shapes.hpp acl/audit_facts.hpp acl/author.hpp acl/client_assertion.hpp acl/hidden.hpp acl/identity.hpp acl/login.hpp
    agent/events.hpp agent/inspection.hpp agent/metric_labels.hpp agent/metrics.hpp
    allocs/alloc_health.hpp allocs/content_type.hpp allocs/purged.hpp allocs/task_events.hpp
    history/history.hpp
    jobs/equivalent_job.hpp jobs/gateway_entries.hpp jobs/job_advice.hpp jobs/job_gates.hpp jobs/job_holds.hpp jobs/job_redeploy.hpp jobs/job_intake.hpp jobs/job_source.hpp jobs/job_text.hpp jobs/last_known.hpp jobs/parsed_job.hpp jobs/payload.hpp jobs/scaling.hpp jobs/server_fields.hpp jobs/short_name_facts.hpp jobs/spec.hpp
    namespaces/authority.hpp namespaces/namespaces.hpp namespaces/other_regions.hpp
    nodes/node_address.hpp nodes/usage.hpp
    operator/archive_route.hpp operator/root_key_steps.hpp operator/webhook.hpp
    overview/activity.hpp overview/causes.hpp overview/job_health.hpp overview/job_survey.hpp overview/routes.hpp
    overview/alloc_problems.hpp overview/client_findings.hpp overview/cluster_facts.hpp overview/deployment_problems.hpp overview/machine_problems.hpp overview/problem.hpp overview/problem_scan.hpp overview/root_causes.hpp overview/run_problems.hpp overview/tested_causes.hpp overview/unplaced.hpp overview/waits.hpp
    plans/drain_effects.hpp plans/drain_forecast.hpp plans/forecast.hpp plans/job_change.hpp plans/jobs_plan.hpp plans/routes.hpp
    overview/ingress_problems.hpp overview/line_problems.hpp overview/member_problems.hpp overview/stalls.hpp
    search/filter.hpp search/filter_expression.hpp search/filter_value.hpp search/row_filter.hpp search/row_order.hpp
    variables/variable_access.hpp variables/variable_shape.hpp)
target_sources(core_api PRIVATE cluster/gossip_keyring.cpp cluster/joining.cpp cluster/leaving.cpp cluster/routes.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES cluster/routes.hpp)
target_link_libraries(core_api PUBLIC core_acl core_consul core_jobspec core_state core_telemetry core_webhook core_world Boost::json PRIVATE core_crypto core_keyring core_trust core_scheduler core_server core_hcl fmt::fmt PkgConfig::re2)
add_subdirectory(volumes)

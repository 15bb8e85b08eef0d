# The HTTP API as data: routes, blocking queries, errors. No sockets, no HTTP framing.
add_library(core_api STATIC)
target_sources(core_api
  PRIVATE acl_login.cpp acl_methods.cpp acl_policies.cpp acl_shapes.cpp acl_tokens.cpp agent.cpp allocs.cpp authority.cpp autopilot.cpp call.cpp client_fs.cpp client_tasks.cpp computation.cpp costs.cpp cross_site.cpp deployments.cpp evals.cpp evals_delete.cpp events.cpp filter.cpp filter_parse.cpp fuzzy_search.cpp identities.cpp identity.cpp job_source.cpp job_versions.cpp job_actions.cpp jobs.cpp jobs_change.cpp jobs_launch.cpp jobs_write.cpp keyring.cpp login.cpp inspection.cpp metric_labels.cpp metrics.cpp
    namespaces.cpp needs.cpp node_metadata.cpp node_identity.cpp node_pools.cpp nodes.cpp operator.cpp other_regions.cpp query.cpp router.cpp scaling.cpp scheduler_config.cpp schedulers.cpp search.cpp services.cpp shapes.cpp spec.cpp table.cpp usage.cpp variable_access.cpp variables.cpp variables_write.cpp
    job_statuses.cpp ui.cpp upgrade_check.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    acl_settings.hpp acl_shapes.hpp admission.hpp costs.hpp limits.hpp server_fields.hpp api.hpp archive_route.hpp authority.hpp call.hpp catalogue.hpp cross_site.hpp events.hpp filter.hpp filter_expression.hpp identity.hpp job_intake.hpp job_source.hpp login.hpp inspection.hpp metric_labels.hpp metrics.hpp namespaces.hpp needs.hpp other_regions.hpp query.hpp route.hpp routes.hpp shapes.hpp spec.hpp stubs.hpp usage.hpp variable_access.hpp variable_shape.hpp)
target_link_libraries(core_api PUBLIC core_acl core_jobspec core_state core_telemetry core_world Boost::json PRIVATE core_crypto core_keyring core_server core_hcl fmt::fmt PkgConfig::re2)
add_subdirectory(volumes)

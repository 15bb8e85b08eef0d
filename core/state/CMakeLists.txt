# The state store: tables of immutable values in persistent maps, and apply() for committed commands.
add_library(core_state STATIC)
target_sources(core_state
  PRIVATE admissions.cpp alloc_index.cpp allocs.cpp apply.cpp arrivals.cpp bulk_packing.cpp children.cpp cold_tables.cpp command_tables.cpp cooling.cpp csi_plugins.cpp deployments.cpp dump.cpp evals.cpp exclusive_use.cpp history.cpp gates.cpp holds.cpp job_census.cpp job_names.cpp job_reads.cpp job_versions.cpp jobs.cpp namespaces.cpp node_pools.cpp nodes.cpp packed_job.cpp persistent_node.cpp persistent_tree.cpp plan.cpp rebalances.cpp trust.cpp restore.cpp rows.cpp runs.cpp shortlists.cpp staged_restore.cpp state.cpp summaries.cpp tables.cpp unpacked_rows.cpp variables.cpp volumes.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    alloc_index.hpp apply.hpp arrivals.hpp bulk_packing.hpp children.hpp cold_tables.hpp command.hpp cooling.hpp csi_plugins.hpp dispatch.hpp dump.hpp exclusive_use.hpp gates.hpp holds.hpp job_census.hpp job_names.hpp limits.hpp packed_job.hpp persistent_map.hpp persistent_node.hpp persistent_tree.hpp record.hpp restore.hpp rows.hpp runs.hpp schema.hpp shortlists.hpp spec.hpp staged_restore.hpp state.hpp tables.hpp unpacked_rows.hpp trust_commands.hpp volume_commands.hpp watch.hpp)
target_link_libraries(core_state PUBLIC core_model PRIVATE fmt::fmt)

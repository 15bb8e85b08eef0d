# Nomad's objects as plain values.
add_library(core_model STATIC)
target_sources(core_model
  PRIVATE capacity.cpp compact.cpp connect.cpp core_ranges.cpp device_attribute.cpp device_use.cpp host_ports.cpp job_tables.cpp kept_data.cpp killed_tasks.cpp model.cpp packing.cpp run_result.cpp scores.cpp serving.cpp tables.cpp task_findings.cpp unresponsive.cpp volume_use.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    acl.hpp allocation.hpp announced_problem.hpp autopilot.hpp broken_plan.hpp capacity.hpp compact.hpp compact_containers.hpp connect.hpp consul_wish.hpp core_ranges.hpp csi_info.hpp deployment.hpp device.hpp device_attribute.hpp device_use.hpp device_stats.hpp evaluation.hpp event_details.hpp event_reason.hpp history.hpp host_ports.hpp host_tag.hpp job.hpp job_gate.hpp job_source.hpp kept_data.hpp killed_tasks.hpp machine_warnings.hpp private_services.hpp problem_kinds.hpp namespace.hpp node.hpp node_events.hpp node_pool.hpp one_off.hpp packing.hpp plan.hpp rebalance.hpp trust.hpp resources.hpp run_result.hpp running.hpp scheduler_config.hpp scores.hpp service.hpp serving.hpp stop_reason.hpp unresponsive.hpp task.hpp task_findings.hpp variable.hpp volume.hpp volume_capability.hpp volume_use.hpp)
target_link_libraries(core_model PUBLIC core_describe PRIVATE fmt::fmt)

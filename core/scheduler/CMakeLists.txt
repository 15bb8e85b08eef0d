# The scheduler: evaluations to plans, and the plan applier's check. Pure functions over a snapshot.
add_library(core_scheduler STATIC)
target_sources(core_scheduler
  PRIVATE applier.cpp attempt.cpp capacity.cpp cluster.cpp constraint.cpp disconnect.cpp distinct.cpp exclusions.cpp feasibility.cpp generic.cpp
    holdings.cpp job_diff.cpp node_view.cpp pass.cpp preemption.cpp property_use.cpp reconcile.cpp reschedule.cpp rollout.cpp scheduler.cpp selector.cpp
    batch_work.cpp canaries.cpp claims.cpp follow_ups.cpp instances.cpp progress.cpp repair.cpp repair_versions.cpp update_rule.cpp updates.cpp
    handovers.cpp own_allocs.cpp pacing.cpp plan_checks.cpp roster.cpp roster_policy.cpp absences.cpp spread_moves.cpp
    spread.cpp system.cpp in_service.cpp system_survey.cpp version.cpp volumes.cpp
    disruption.cpp scale_in.cpp sticky_volumes.cpp
    device_matching.cpp device_requests.cpp device_rule.cpp
    balance.cpp fit_outlook.cpp movable.cpp rebalance.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    device_matching.hpp device_requests.hpp device_rule.hpp
    balance.hpp fit_outlook.hpp movable.hpp rebalance.hpp
    applier.hpp attempt.hpp capacity.hpp cluster.hpp constraint.hpp disconnect.hpp distinct.hpp exclusions.hpp feasibility.hpp holdings.hpp
    job_diff.hpp pass.hpp pool_settings.hpp preemption.hpp property_use.hpp reconcile.hpp reschedule.hpp rollout.hpp scheduler.hpp selector.hpp spread.hpp
    batch_work.hpp canaries.hpp claims.hpp follow_ups.hpp instances.hpp progress.hpp repair.hpp repair_versions.hpp update_rule.hpp updates.hpp
    handovers.hpp own_allocs.hpp pacing.hpp plan_checks.hpp roster.hpp roster_policy.hpp absences.hpp spread_moves.hpp
    in_service.hpp late_update.hpp metric_keys.hpp node_view.hpp system_survey.hpp version.hpp volumes.hpp
    disruption.hpp scale_in.hpp sticky_volumes.hpp)
target_link_libraries(core_scheduler PUBLIC core_state PRIVATE PkgConfig::re2 fmt::fmt)

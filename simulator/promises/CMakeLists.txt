# Builds the checkers for the rules in the manual. They link neither the scheduler nor the server.
add_library(simulator_promises STATIC)
target_sources(simulator_promises
  PRIVATE deployments.cpp disconnects.cpp drains.cpp fit.cpp garbage.cpp handover.cpp health.cpp instances.cpp
    kills.cpp launches.cpp lifecycle.cpp locks.cpp once.cpp past.cpp placement.cpp preemption.cpp promises.cpp ranking.cpp rescheduling.cpp
    restarts.cpp rollouts.cpp rows.cpp statuses.cpp stops.cpp system_jobs.cpp updates.cpp
    reasons.cpp resources.cpp room.cpp scores.cpp task_events.cpp versions.cpp holds.cpp cores.cpp interruptions.cpp
  PUBLIC FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES
    fit.hpp list.hpp past.hpp promise.hpp promises.hpp rollouts.hpp room.hpp rows.hpp versions.hpp)
target_link_libraries(simulator_promises PUBLIC core_state PRIVATE PkgConfig::re2 fmt::fmt)

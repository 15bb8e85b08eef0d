// The services and templates of stand-ins. They let the simulated clients play the restarts that follow when a service
// moves or a variable changes, with the job's own `wait`, `splay` and `max_parallel`.
//
// The copy has no Consul. A Consul service becomes a Nomad service with a prefix, of which templates see only the
// serving instances.
#pragma once

#include <vector>

#include "core/model/job.hpp"
#include "simulator/tools/rehearse/dependencies.hpp"

namespace simulator::rehearse {

/// Returns stand-ins for those services of the task that a restarting template reads. If `task` is null, returns those
/// of the group.
std::vector<core::model::Service> watched_services(const Dependencies& dependencies, const core::model::Job& job,
                                                   const core::model::TaskGroup& group, const core::model::Task* task);

/// Returns a stand-in for each restarting template that reads services or, if `with_variables` is set, variables. Its
/// output changes whenever an instance or a variable does, which is at least as often as the real output.
std::vector<core::model::Template> restarting_templates(const core::model::Job& job,
                                                        const core::model::TaskGroup& group,
                                                        const core::model::Task& task, bool with_variables);

/// Returns the longest time from a change of a service until the templates have restarted all instances of the
/// stand-in `group`, if its tasks start at once.
core::Duration time_to_restart(const core::model::TaskGroup& group);

}  // namespace simulator::rehearse

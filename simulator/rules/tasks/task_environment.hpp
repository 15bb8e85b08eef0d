// ENV: a process or container starts with the environment that its job and allocation specify.
//
// The task has the variables listed in docs/jobs/environment.md, no other Nomad variables, and no token that the job
// did not request. Its arguments are interpolated. Its user, memory limit, network, ports, host name, /etc/hosts and
// /etc/resolv.conf are correct.
//
// The rules are implemented independently of core/client. Values that may have changed since the task was prepared
// (node metadata, templates with inputs) are not checked.
#pragma once

#include <optional>
#include <string>

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "io-sim/host.hpp"
#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

/// Returns a description of the violation, if any.
std::optional<std::string> wrong_environment(const io_sim::Host& host, const core::model::Node& node,
                                             const core::model::Allocation& alloc, const io_sim::Launch& launch);

class TaskEnvironment final : public Rule {
 public:
  std::optional<Violation> task_launching(const TaskLaunch& start) override;
};

}  // namespace simulator::checkers

// ENV: a process or container starts with the environment that its job and allocation specify.
//
// The task has the variables listed in docs/jobs/environment.md, no other Nomad variables, and no token that the job
// did not request. Its arguments are interpolated. Its user, memory limit, network, ports, host name, /etc/hosts and
// /etc/resolv.conf are correct.
//
// The rules are implemented independently of core/client. Values that may have changed since the task was prepared
// (node metadata, templates with inputs) are not checked. A task whose image is downloaded may match the job as it was
// when the download began: its driver has the environment by then, as if the task were running.
#pragma once

#include <map>
#include <memory>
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
  TaskEnvironment() = default;
  explicit TaskEnvironment(const Cluster& cluster) : cluster_(&cluster) {}

  std::optional<Violation> client_handled(const Handled& step) override;
  std::optional<Violation> task_launching(const TaskLaunch& start) override;

 private:
  const Cluster* cluster_ = nullptr;
  // For tasks whose latest events come from their driver: the job at the first of those events.
  std::map<core::world::TaskKey, std::shared_ptr<const core::model::Job>> given_to_driver_;
};

}  // namespace simulator::checkers

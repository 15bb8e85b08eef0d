// The interface of the ways in which a visitor finds a service.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/state/state.hpp"
#include "simulator/rules/visitors/requests.hpp"
#include "simulator/scenario/visitors.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

/// The requests that one caller makes in one round.
struct Visit {
  NodeId node = 0;
  TrueTime at{};
  double weight = 1;                               // its part of the round
  std::vector<core::Address> list{};               // what it has found
  std::optional<checkers::FailedShare> failure{};  // set if it fails for another reason than its list
  std::string nothing_found = "finds no instance";
};

/// One visitor's view of one service. All references outlive the way.
struct VisitScene {
  Cluster& cluster;
  const VisitorPlan& plan;
  const checkers::MachineConditions& conditions;
  const checkers::VisitedService& service;
  std::function<const core::state::State&()> committed;
  /// Judges and counts a visit. Call it when the caller has its list.
  std::function<void(const checkers::ServiceCaller&, const Visit&)> report;

  /// The machines that the plan allows.
  std::vector<NodeId> machines() const;
  /// Returns the allocation of a task, if it is of the plan's job.
  core::state::Ref<core::model::Allocation> caller_of(const core::world::TaskKey& key) const;
  /// Whether a process has started, and has not been told to end.
  bool is_at_work(const io_sim::HostTask& task) const;
  /// Makes the caller know what was published `lag` ago, unless it was not `ready` then.
  void catch_up(checkers::ServiceCaller& caller, const checkers::Deadline& ready, core::Duration lag,
                const char* excuse) const;
};

class VisitorWay {
 public:
  virtual ~VisitorWay() = default;
  /// Makes one round of requests.
  virtual void visit() = 0;
  virtual void launching(NodeId /*node*/, const core::world::TaskKey& /*key*/) {}
  virtual void signalled(NodeId /*node*/, const core::world::TaskKey& /*key*/, std::int32_t /*signal*/) {}
  /// An operator has asked to restart or signal an allocation.
  virtual void restart_asked() {}
};

std::unique_ptr<VisitorWay> way_by_dns(VisitScene scene);
std::unique_ptr<VisitorWay> way_by_api(VisitScene scene);
std::unique_ptr<VisitorWay> way_by_template(VisitScene scene);
std::unique_ptr<VisitorWay> way_by_balancer(VisitScene scene);

/// Whether `name` is `pattern`, or starts with it if that ends in "*".
bool is_named_by(std::string_view pattern, std::string_view name);

}  // namespace simulator

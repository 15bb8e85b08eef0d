// Implements the scenario key `visitors`: programs that find a service and keep sending requests to it. It counts the
// requests that fail, and has the rule VISITOR judge them (rules/visitors/requests.hpp).
//
// A round stands for many requests, spread evenly over the callers and over the addresses that each has found. So
// nothing is drawn, and one dead address in one caller's list is always noticed.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "simulator/drive/visitors/way.hpp"
#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"

namespace simulator {

class Visitors final : public io_sim::Watcher {
 public:
  /// `committed` returns the newest state of the first region.
  Visitors(Cluster& cluster, const Scenario& scenario, std::function<const core::state::State&()> committed);

  void handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) override;
  void launching(NodeId node, TrueTime at, const io_sim::Launch& launch) override;
  void signalled(NodeId node, TrueTime at, const core::world::TaskKey& key, std::int32_t signal) override;

  const VisitsByName& visits() const { return visits_; }
  const coverage::Coverage& coverage() const { return coverage_; }
  /// Describes the first request that has broken the rule.
  const std::optional<std::string>& failure() const { return failure_; }

  std::function<void(const checkers::FailedVisit&)> on_failure;

 private:
  using Plans = std::map<std::string, VisitorPlan>;
  struct Way {
    std::unique_ptr<VisitorWay> way;
    bool is_counted = false;
  };

  void look();
  void visit(const Plans::value_type& visitor);
  void report(const Plans::value_type& visitor, const checkers::VisitedService& service,
              const checkers::ServiceCaller& caller, const Visit& visit);
  void note_success(const VisitorPlan& plan, const checkers::VisitedService& service, const Visit& visit);

  Cluster& cluster_;
  io_sim::World& world_;
  const Plans& plans_;
  std::function<const core::state::State&()> committed_;
  checkers::MachineConditions conditions_;
  checkers::VisitedServices services_;
  std::map<std::array<std::string, 3>, Way> ways_;  // by visitor, namespace and service
  VisitsByName visits_;
  coverage::Coverage coverage_;
  std::optional<std::string> failure_;
};

/// Tells what a visitor needs, for a run in which none of its requests has succeeded.
std::string never_served_text(const std::string& name, const VisitorPlan& plan);

}  // namespace simulator

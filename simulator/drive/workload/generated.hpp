// Implements the scenario key `workload`: runs generated steps (generated/steps.hpp) against real agents of one
// region. All requests go to servers of the first region, which forward those for other regions.
//
// Each step is an operation with its own random stream, so the minimiser can remove or simplify steps. Steps that
// disrupt clients do not count as faults: the rest of the cluster must still make progress.
#pragma once

#include <array>
#include <map>
#include <vector>

#include "simulator/drive/faults/operation.hpp"
#include "simulator/drive/generated/steps.hpp"
#include "simulator/report/story.hpp"
#include "simulator/rules/watch/promise_watch.hpp"
#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"
#include "simulator/worlds/cluster/operator.hpp"

namespace simulator {

class GeneratedSteps {
 public:
  /// `only` lists the operations to run. If it is null, all are run. `watch` must be that of `region`.
  GeneratedSteps(Cluster& cluster, const Scenario& scenario, Operator& api, Story& story, checkers::PromiseWatch& watch,
                 FaultTimes& faults, io_sim::Choices& choices, const Operations* only, std::size_t region = 0);

  /// Schedules the steps in the simulation's event queue.
  void begin();
  /// Stops running steps and restarts the clients that have left.
  void end();
  const std::vector<Operation>& carried_out() const { return carried_out_; }

  OperationFilter keeps;  // optional

 private:
  void take_step(Operation operation);
  void carry_out(std::monostate) {}
  void carry_out(const generated::Requests& requests);
  void carry_out(const generated::NodeEvent& event);
  void carry_out(const generated::EndTask& end);
  void carry_out(const generated::Relabel& relabel);
  void carry_out(const generated::CheckOutage& outage);
  void carry_out(generated::NewLeader);
  void carry_out(const generated::DeviceOutage& outage);
  void carry_out(const generated::PluginOutage& outage);
  void carry_out(const generated::RestartAgent& restart);
  std::string target_of(const generated::Request& request) const;
  void look_up_services(std::size_t round);
  void restart_leader();
  void bring_back(NodeId node);

  Cluster& cluster_;
  const Scenario& scenario_;
  Operator& api_;
  Story& story_;
  checkers::PromiseWatch& watch_;
  FaultTimes& faults_;
  io_sim::Choices& choices_;
  const Operations* only_;
  std::size_t region_;
  generated::Mix mix_;
  generated::Desk desk_;
  std::map<NodeId, std::array<io_sim::CutId, 2>> cuts_;  // network cuts of each isolated node, one per direction
  std::vector<Operation> carried_out_;
  std::set<NodeId> absent_servers_;
  bool is_over_ = false;
};

}  // namespace simulator

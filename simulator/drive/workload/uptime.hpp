// Implements the scenario key `uptime`, and judges the rule UPTIME: while one machine is broken, the rest of the
// cluster keeps its promises in a stated time.
//
// - A write through any sound agent succeeds within UptimePlan::writes, if it is retried.
// - A service returns to its count, and a new job starts, within UptimePlan::services. An operator may drain the broken
//   machine meanwhile.
// - No other node is marked down, nor one that only has a slow link.
// - Raft has a server's new address within 30 s.
// - A download arrives whole or visibly fails. Over a slow link it arrives.
//
// Each time counts from the last fault. A machine that has been broken stays excused, and once a second one breaks,
// only downloads are judged. Only the first region is looked at. The lists of the service have a visitor as their
// judge.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"
#include "simulator/worlds/cluster/operator.hpp"

namespace simulator {

class Uptime {
 public:
  Uptime(Cluster& cluster, const UptimePlan& plan, Operator& api, const FaultTimes& faults, io_sim::Choices& choices);

  void end() { is_over_ = true; }
  /// Describes the first broken promise.
  const std::optional<std::string>& failure() const { return failure_; }

 private:
  enum class Condition { sound, slow, broken };
  struct Service {
    std::uint64_t count = 1;
    TrueTime complete_at;  // when it last had its count, or was submitted
    bool is_registered = false;
  };

  void tick();
  Condition condition_of(NodeId node) const;
  bool is_promised() const;
  bool is_late(TrueTime since, core::Duration limit) const;
  void write(NodeId agent);
  void submit(const std::string& id, std::uint64_t count);
  /// The job's allocations that serve at the address which they were given.
  std::vector<core::state::Ref<core::model::Allocation>> instances_of(const std::string& id) const;
  void look_at_services();
  void look_at_nodes();
  void look_at_server(NodeId server);
  void download();
  core::world::ApiRequested request(std::string method, std::string target, std::string body = "") const;
  void fail(std::string what);

  Cluster& cluster_;
  io_sim::World& world_;
  const UptimePlan& plan_;
  Operator& api_;
  const FaultTimes& faults_;
  io_sim::Stream chance_;
  Span pause_;  // between the writes of one agent; a quiet cluster has other bugs than a busy one
  bool will_drain_;

  core::state::State state_;             // of the last leader
  std::vector<NodeId> machines_;         // of the region
  std::map<NodeId, Condition> unsound_;  // the worst condition that each has had
  int faults_seen_ = 0;
  TrueTime last_fault_;
  std::map<NodeId, TrueTime> write_due_;  // since when, or from when, each agent's user wants to write
  std::map<std::string, Service> services_;
  std::set<std::string> followed_;  // allocations whose file a user follows
  std::uint64_t ticks_ = 0;
  bool is_downloading_ = false;
  bool is_over_ = false;
  std::optional<std::string> failure_;
};

}  // namespace simulator

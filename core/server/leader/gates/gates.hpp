// Moves waiting jobs through their gates (core/model/job_gate.hpp): dependencies, the parent's limit, the pool's queue.
//
// Its members are indexes of the replicated state, which a new leader builds again, so no slot can leak. One proposal
// is in flight at a time, so each decision sees all earlier admissions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/server/leader/duty.hpp"
#include "core/server/leader/gates/batch_queue.hpp"
#include "core/server/leader/gates/dependencies.hpp"

namespace core::server {

class Gates : public Duty {
 public:
  explicit Gates(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  bool computed(Now now, world::ComputeToken token, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return is_proposing_ ? Instant::never() : std::max(look_at_, not_before_); }
  void add_metrics(std::vector<base::Metric>& out) const;

 private:
  using Order = std::pair<std::uint64_t, std::string>;  // the gate's create index, and the job's key
  /// A tenant and the fixed part of a priority. Among such jobs, the oldest has the highest priority.
  using Rank = std::pair<std::string, std::int64_t>;
  struct Waiter {
    state::Ref<model::JobGate> gate;
    state::Ref<model::Job> job;
    std::optional<Rank> rank{};  // if it is in a queue
  };
  struct Awaited {
    DependencyState state;
    std::set<Order> by;
  };
  struct Slots {
    std::set<Order> waiting;
    std::int64_t taken = 0;
  };
  struct Queue {
    std::map<Rank, std::set<Order>> waiting;
    std::set<Order> placing;
    TenantShares shares;
    Instant recount_at{};
  };
  class Recount;

  void refresh(const std::string& key);
  void index(const Order& order, Waiter& waiter);
  void unindex(const Order& order, const Waiter& waiter);
  void count_slot(const std::string& key);
  void job_changed(const std::string& key);

  void check_waiter(Now now, const Waiter& waiter);
  void fill(Now now, const Slots& slots);
  void advance(Now now, const std::string& pool_name, Queue& queue, Effects& effects);
  bool holds_up_queue(Now now, const Waiter& waiter, Duration constraint_timeout);
  model::GateStage stage_after(const Waiter& waiter) const;
  void move(Now now, const Waiter& waiter, model::GateStage stage, std::string description = {});
  void look_within(Now now, Duration wait);

  Leader& leader_;
  std::map<std::string, Waiter> waiters_;                          // by job key
  std::map<std::string, std::map<std::string, Awaited>> awaited_;  // by job key and status
  std::set<std::pair<WallTime, Order>> timeouts_;
  std::map<std::string, Slots> slots_;               // by the parent's key, while a child waits or runs
  std::map<std::string, std::string> slot_holders_;  // a child's key to its parent's
  std::map<std::string, Queue> queues_;              // by node pool

  std::set<Order> unchecked_;
  std::set<std::string> changed_slots_;
  std::vector<state::GateChange> changes_;  // of the next proposal
  std::shared_ptr<Recount> recount_;
  world::ComputeToken recount_token_;
  bool is_proposing_ = false;
  Instant look_at_ = Instant::never();
  Instant not_before_{};
};

}  // namespace core::server

// One allocation on a model client. It starts, becomes healthy and ends as its tasks' behaviour specifies
// (generated/behaviour.hpp). It has no processes; only the full simulator models those.
#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "core/state/state.hpp"
#include "io-sim/host/task_life.hpp"
#include "simulator/drive/generated/behaviour.hpp"

namespace simulator::quick {

class ModelAlloc {
 public:
  using Alloc = core::state::Ref<core::model::Allocation>;

  explicit ModelAlloc(Alloc alloc);

  /// Applies a newer version of the allocation from the servers.
  void update(core::Now now, Alloc alloc);
  /// Begins the downloads of a handover without overlap. They fail if the task could not start.
  void prefetch(core::Now now);
  /// Starts the allocation, or restarts it after a power loss.
  void start(core::Now now);
  /// Stops the allocation. It ends after its shutdown delay plus its task's stop time.
  void stop(core::Now now);
  void crash(core::Now now);
  void fail_checks(core::Now now, core::Duration lasts, core::Duration flaps_every);
  void wake(core::Now now);
  core::Instant deadline() const { return std::min({ends_at_, fetched_at_, verdict_at_, check_at_}); }

  const core::model::Allocation& row() const { return *alloc_; }
  const core::model::TaskGroup& group() const;
  bool is_waiting() const { return report_.client_status == core::model::ClientStatus::pending; }
  bool has_ended() const { return report_.client_terminal(); }
  /// The status that the client reports to the servers.
  const core::model::Allocation& report() const { return report_; }
  /// Whether report() has changes that the servers do not have yet.
  bool has_news() const;

 private:
  void watch_health(core::Now now);
  void plan_verdict(core::Now now);
  void run_checks(core::Now now);
  void set_health(core::Now now, bool is_healthy);
  void end(core::Now now);

  Alloc alloc_;
  generated::Behaviour behaviour_;
  core::model::Allocation report_;
  core::Instant ends_at_ = core::Instant::never();
  core::Instant fetched_at_ = core::Instant::never();
  bool ends_well_ = true;
  bool is_stopping_ = false;
  core::Instant verdict_at_ = core::Instant::never();
  bool will_be_healthy_ = false;
  core::Instant watched_since_;
  core::Instant started_at_;
  io_sim::TaskLife life_;  // only its health is used
  core::Instant check_at_ = core::Instant::never();
};

}  // namespace simulator::quick

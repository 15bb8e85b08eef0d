// One pass of the scheduler, to be run on any thread.
#pragma once

#include <utility>

#include "core/scheduler/scheduler.hpp"
#include "core/world/process.hpp"

namespace core::server {

class Planning final : public world::Work {
 public:
  Planning(state::State snapshot, model::Evaluation eval, Rng rng, WallTime now, scheduler::Config config,
           scheduler::NodeView nodes)
      : snapshot_(std::move(snapshot)),
        eval_(std::move(eval)),
        rng_(rng),
        now_(now),
        config_(config),
        nodes_(std::move(nodes)) {}
  void run() override {
    scheduled_ = scheduler::plan(snapshot_, eval_, rng_, now_, config_, nodes_);
    snapshot_ = {};  // while it lives, each write copies the nodes on its path
    // These are cheaper to copy, encode and free on the event loop.
    for (model::Allocation& placed : scheduled_.plan.placements) {
      placed.metrics.pack();
      placed.allocated_resources.share();
    }
  }
  scheduler::NodeView take_nodes() { return std::move(nodes_); }
  scheduler::Scheduled take() { return std::move(scheduled_); }

 private:
  state::State snapshot_;
  model::Evaluation eval_;
  Rng rng_;
  WallTime now_;
  scheduler::Config config_;
  scheduler::NodeView nodes_;
  scheduler::Scheduled scheduled_;
};

}  // namespace core::server

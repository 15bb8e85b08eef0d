// Measures the job during the steps of a run. It only reads, so the run is the same without it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulator/run/run.hpp"
#include "simulator/tools/try/step.hpp"

namespace simulator::trial {

/// The stored node of the client with this name; null if it has not registered.
core::state::Ref<core::model::Node> node_named(const core::state::State& state, const std::string& name);

class StepRecorder final : public Visitor {
 public:
  /// `steps` are in the order of time and do not overlap.
  StepRecorder(const core::model::Job& job, const std::vector<Step>& steps) : job_(job), steps_(steps) {}

  void enter(const Inside& inside) override { cluster_ = &inside.cluster; }
  bool passed() override;
  void over(const RunResult&) override { passed(); }  // the last step may end without an event

  /// One for each step that has ended.
  const std::vector<StepRecord>& records() const { return records_; }

 private:
  void look(io_sim::TrueTime now);
  void begin_step();
  void account_until(io_sim::TrueTime time);
  void note_view();
  void note_requests(const core::state::State& state);
  void note_node(const core::state::State& state, io_sim::TrueTime now);

  const core::model::Job& job_;
  const std::vector<Step>& steps_;
  const Cluster* cluster_ = nullptr;
  std::vector<StepRecord> records_;
  std::optional<StepRecord> open_;  // of steps_[records_.size()], once it has begun
  JobView view_;
  std::map<std::string, double> failing_;  // the share of requests, for each group with a service
  io_sim::TrueTime looked_at_;
  io_sim::TrueTime accounted_until_;
  std::uint64_t state_index_ = 0;
};

}  // namespace simulator::trial

// Runs the steps that prepare a task (steps/step.hpp), and drives those that stay active while the task runs.
//
// Steps run one at a time, in order, and report through StepNews. StepDone is emitted once, after the last step.
// StepFailed aborts the preparation.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/client/task/steps/step.hpp"

namespace core::client {

class Preparation {
 public:
  /// `stored` is the value of stored() from before the agent restarted.
  explicit Preparation(StoredStep stored) : stored_(std::move(stored)) {}

  /// Starts the first step. `turn.prepared` must not contain output from an earlier run.
  void begin(StepTurn& turn);
  /// Calls Step::prefetch(). Requires a task with artifacts, and that begin() has not been called.
  void prefetch(StepTurn& turn, bool is_awaited);
  /// Call after a step has handled a response. Starts the next step if the current one is done.
  void go_on(StepTurn& turn);
  void input_changed(StepTurn& turn, StepInput input);
  void wake(StepTurn& turn);
  /// Call when the task is running. For a task restored after an agent restart, this resumes the long-lived steps in
  /// order, and pauses after a step whose holds_later_steps() is true.
  void started(StepTurn& turn);
  void stop(StepTurn& turn);
  Instant deadline() const;
  bool has_outdated_file() const;

  /// Returns the stored state of all steps, with each entry prefixed by its step's name: "artifacts:0123...".
  StoredStep stored() const;
  /// Discards the stored state, so steps that have not started yet redo all their work.
  void forget_stored() { stored_.clear(); }

 private:
  struct Entry {
    const StepRow* row;
    std::unique_ptr<Step> step;
  };

  void add_missing_steps(const StepTurn& turn);
  void resume(StepTurn& turn);
  void count_step(const StepTurn& turn, bool failed);

  std::vector<Entry> steps_;              // created on first use
  StoredStep stored_;                     // holds the stored state until the steps are created
  std::optional<std::size_t> at_;         // index of the current step
  std::optional<std::size_t> to_resume_;  // the next step to resume for a restored task
  Instant step_began_;
};

}  // namespace core::client

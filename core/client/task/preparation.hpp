// A task's way through the steps of its start (steps/step.hpp), and what they go on doing while it runs.
//
// The steps are gone through in order; the next begins when the one before it is done. What they want of the task comes
// out as StepNews; StepDone is said once, when the last is done, and StepFailed ends the way.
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
  /// `stored` is what stored() has said in an earlier life of the agent.
  explicit Preparation(StoredStep stored) : stored_(std::move(stored)) {}

  /// From the first step on. `turn.prepared` is new.
  void begin(StepTurn& turn);
  /// A step has heard an answer: the next one begins if that one is done.
  void go_on(StepTurn& turn);
  void input_changed(StepTurn& turn, StepInput input);
  void wake(StepTurn& turn);
  /// The task runs. If an earlier life of the agent has started it, the steps that last begin now, up to one that
  /// holds the later ones.
  void started(StepTurn& turn);
  void stop(StepTurn& turn);
  Instant deadline() const;

  /// Of all steps, each entry with its step's name: "artifacts:0123...".
  StoredStep stored() const;
  /// The steps that have not begun yet do all their work again.
  void forget_stored() { stored_.clear(); }

 private:
  struct Entry {
    const StepRow* row;
    std::unique_ptr<Step> step;
  };

  void add_missing_steps(const StepTurn& turn);
  void resume(StepTurn& turn);
  void count_step(const StepTurn& turn, bool failed);

  std::vector<Entry> steps_;              // empty until they are first needed
  StoredStep stored_;                     // until then
  std::optional<std::size_t> at_;         // the step under way
  std::optional<std::size_t> to_resume_;  // the first step that has not begun for a task of an earlier life
  Instant step_began_;
};

}  // namespace core::client

// A task's way through the steps of its start (steps/step.hpp), and what they go on doing while it runs.
//
// The steps are gone through in order; the next begins when the one before it is done. What they want of the task comes
// out as StepNews; StepDone is said once, when the last is done, and StepFailed ends the way.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/task/steps/step.hpp"

namespace core::client {

class Preparation {
 public:
  /// From the first step on. `turn.prepared` is new.
  void begin(StepTurn& turn);
  void handle(StepTurn& turn, const WorkAnswer& answer);
  void wake(StepTurn& turn);
  void started(StepTurn& turn);
  void stop(StepTurn& turn);
  Instant deadline() const;

  /// What is kept for a later life of the agent ("artifacts:0123..."), and what an earlier one has kept.
  std::set<std::string> kept() const;
  void restore(std::set<std::string> kept) { kept_ = std::move(kept); }

 private:
  struct Part {
    std::string_view name;
    std::unique_ptr<Step> step;
  };

  void make_steps(const StepTurn& turn);
  /// Goes on after what a step has said; `from` is where its news begin.
  void go_on(StepTurn& turn, std::size_t from);
  void count_step(const StepTurn& turn, bool failed);

  std::vector<Part> parts_;
  bool made_ = false;
  std::optional<std::size_t> at_;  // the step under way
  Instant step_began_;
  std::set<std::string> kept_;  // of an earlier life, until the steps are made
};

}  // namespace core::client

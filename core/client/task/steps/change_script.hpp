// Runs the script of a template with `change_mode = "script"` inside the task when the template changes. A script that
// the agent cannot start for lack of resources has not failed, and is started again later.
#pragma once

#include <vector>

#include "core/client/task/steps/step.hpp"

namespace core::client {

class ChangeScripts {
 public:
  void run(StepTurn& turn, const model::ChangeScript& script);
  /// Call when the task restarts. The results of running scripts are then ignored.
  void cancel() {
    calls_.cancel_all();
    not_started_.clear();
  }
  void wake(StepTurn& turn);
  Instant deadline() const { return not_started_.empty() ? Instant::never() : retry_at_; }

 private:
  StepCalls calls_;
  std::vector<model::ChangeScript> not_started_;
  Instant retry_at_;
};

}  // namespace core::client

// Runs the script of a template with `change_mode = "script"` inside the task when the template changes.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

class ChangeScripts {
 public:
  void run(StepTurn& turn, const model::ChangeScript& script);
  /// Call when the task restarts. The results of running scripts are then ignored.
  void cancel() { calls_.cancel_all(); }

 private:
  StepCalls calls_;
};

}  // namespace core::client

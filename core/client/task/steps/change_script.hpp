// What templates with `change_mode = "script"` run in the task when they change.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

class ChangeScripts {
 public:
  void run(StepTurn& turn, const model::ChangeScript& script);
  /// The task is restarted: what becomes of the scripts that run in it no longer counts.
  void cancel() { calls_.cancel_all(); }

 private:
  StepCalls calls_;
};

}  // namespace core::client

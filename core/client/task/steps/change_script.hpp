// What templates with `change_mode = "script"` run in the task when they change.
#pragma once

#include "core/client/task/steps/step.hpp"

namespace core::client {

class ChangeScripts {
 public:
  void run(StepTurn& turn, const model::ChangeScript& script);

 private:
  StepCalls calls_;
};

}  // namespace core::client

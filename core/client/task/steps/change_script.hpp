// What templates with `change_mode = "script"` run in the task when they change.
#pragma once

#include <map>

#include "core/client/task/steps/step.hpp"

namespace core::client {

class ChangeScripts {
 public:
  void run(StepTurn& turn, const model::ChangeScript& script);
  void ran(StepTurn& turn, const world::ProgramRan& answer);

 private:
  std::map<world::WorkToken, model::ChangeScript> open_;
};

}  // namespace core::client

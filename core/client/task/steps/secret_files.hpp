// Files that a step puts into a task's folder `secrets`.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "core/client/task/steps/step.hpp"

namespace core::client {

struct SecretFile {
  std::string name;
  std::string bytes;
};

/// One after another, for the task's user alone where that is known. `then` hears the first error, or "".
void write_secret_files(StepTurn& turn, StepCalls& calls, std::vector<SecretFile> files,
                        const std::function<void(StepTurn&, const std::string& error)>& then);

}  // namespace core::client

// Writes files to a task's `secrets` directory.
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

/// Writes the files one at a time, last to first. Only the task's user can read them, except in container tasks, where
/// they are world-readable. `then` receives the first error, or "".
void write_secret_files(StepTurn& turn, StepCalls& calls, std::vector<SecretFile> files,
                        const std::function<void(StepTurn&, const std::string& error)>& then);

}  // namespace core::client

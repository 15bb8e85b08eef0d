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

/// Writes the files in order, readable only by the task's user if that user is known. `then` receives the first error,
/// or "".
void write_secret_files(StepTurn& turn, StepCalls& calls, std::vector<SecretFile> files,
                        const std::function<void(StepTurn&, const std::string& error)>& then);

}  // namespace core::client

#include "core/client/task/steps/secret_files.hpp"

namespace core::client {

void write_secret_files(StepTurn& turn, StepCalls& calls, std::vector<SecretFile> files,
                        const std::function<void(StepTurn&, const std::string& error)>& then) {
  if (files.empty()) return then(turn, "");
  SecretFile file = std::move(files.back());
  files.pop_back();
  // Make the file world-readable for container tasks, because the client does not know which user an image runs as.
  const std::uint32_t mode = turn.abilities.hides_user() ? 0644 : 0600;
  calls.send<world::TaskFileWritten>(
      turn,
      world::WriteTaskFile{.key = turn.key(),
                           .path = turn.place.task.name + "/secrets/" + file.name,
                           .bytes = std::move(file.bytes),
                           .mode = mode},
      "the disk to write secrets/" + file.name,
      [&calls, rest = std::move(files), then](StepTurn& next, const world::TaskFileWritten& written) {
        written.error.empty() ? write_secret_files(next, calls, rest, then) : then(next, written.error);
      });
}

}  // namespace core::client

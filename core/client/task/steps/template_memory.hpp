// State that lets a task's templates render the same output after an agent restart: results that cannot be fetched
// again, the random seed, and each template's render time.
//
// It also lets a restarted agent tell a task's edit of a file from its own write. Each new output gets a version. The
// version and the output's digest are saved here before the file is written, and the version alone goes to the client
// state afterwards. If the two versions match, that output was the agent's last write, and the write completed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "core/client/task/steps/sealed_file.hpp"
#include "core/client/task/steps/template_rendering.hpp"

namespace core::client {

class TemplateMemory {
 public:
  using Then = std::function<void(StepTurn&)>;

  /// Loads the saved state into this object and `inputs`. Call this for a task restored after an agent restart, before
  /// `inputs` is used.
  void load(StepTurn& turn, TemplateInputs& inputs, Then then);
  /// Saves the state. Call this before writing the rendered files, so that no file depends on unsaved state.
  void save(StepTurn& turn, const TemplateInputs& inputs, const std::vector<TemplateRendering::Result>& results,
            const Then& then);
  void cancel() { file_.cancel(); }
  void wake(StepTurn& turn) { file_.wake(turn); }
  Instant deadline() const { return file_.deadline(); }

  /// Returns the value for TemplateRendering::Setting::secret.
  std::string seed(const StepTurn& turn) const;
  std::optional<TimedText> last_text(std::size_t index) const;
  /// Returns the version of the template's latest output, or "" if there is none. `once` templates have none.
  std::string version(std::size_t index) const;
  /// Returns the digest of the template's latest output if that output has the version `written`.
  std::optional<std::string> digest_of(std::size_t index, const std::string& written) const;

 private:
  struct Output {
    std::int64_t version = 0;  // based on the wall clock, so that it is not reused if the file is lost
    std::string digest;
  };

  SealedFile file_{".nomad-templates"};
  std::optional<std::string> seed_;         // restored after an agent restart
  std::map<std::size_t, TimedText> texts_;  // by the template's index
  std::map<std::size_t, Output> outputs_;   // by the template's index
};

}  // namespace core::client

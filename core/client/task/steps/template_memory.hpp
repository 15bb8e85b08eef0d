// State that lets a task's templates render the same output after an agent restart: results that cannot be fetched
// again, the random seed, and each template's render time.
#pragma once

#include <cstddef>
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
  /// Saves the state. Call this before writing the rendered files, so that no file depends on unsaved state. Most tasks
  /// have nothing to save.
  void save(StepTurn& turn, const TemplateInputs& inputs, const std::vector<TemplateRendering::Result>& results,
            const Then& then);
  void cancel() { file_.cancel(); }
  void wake(StepTurn& turn) { file_.wake(turn); }
  Instant deadline() const { return file_.deadline(); }

  /// Returns the value for TemplateRendering::Setting::secret.
  std::string seed(const StepTurn& turn) const;
  std::optional<TimedText> last_text(std::size_t index) const;

 private:
  SealedFile file_{".nomad-templates"};
  std::optional<std::string> seed_;         // restored after an agent restart
  std::map<std::size_t, TimedText> texts_;  // by the template's index
};

}  // namespace core::client

// What makes a task's templates give the same texts after a restart of the agent: the answers that their sources would
// not give again, the seed of their random numbers, and the time at which each was rendered.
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

  /// For a task that an earlier life of the agent has started, before `inputs` are used.
  void load(StepTurn& turn, TemplateInputs& inputs, Then then);
  /// Before the results are written, so that no file holds what would be forgotten. Most tasks have nothing to save.
  void save(StepTurn& turn, const TemplateInputs& inputs, const std::vector<TemplateRendering::Result>& results,
            const Then& then);
  void cancel() { file_.cancel(); }
  void wake(StepTurn& turn) { file_.wake(turn); }
  Instant deadline() const { return file_.deadline(); }

  /// TemplateRendering::Setting::secret
  std::string seed(const StepTurn& turn) const;
  std::optional<TimedText> last_text(std::size_t index) const;

 private:
  SealedFile file_{".nomad-templates"};
  std::optional<std::string> seed_;         // of an earlier life of the agent
  std::map<std::size_t, TimedText> texts_;  // by the template's index
};

}  // namespace core::client

#include "agent/cli/confirm.hpp"

namespace agent::cli {

std::optional<int> refused(Call& call, const std::string& question, const std::string& cancelled,
                           std::string_view yes_flag) {
  call.io().out(call.paint().finish(question) + " ");
  const auto answer = call.io().read_line();
  if (answer && *answer == "y") return std::nullopt;
  if (!answer)
    return call.fail("Error asking for confirmation: no input. Use " + std::string(yes_flag) + " to skip the prompt");
  if (answer->empty() || answer->starts_with('n') || answer->starts_with('N')) {
    call.output(cancelled);
    return 0;
  }
  call.output("No confirmation detected. For confirmation, an exact 'y' is required.");
  return 1;
}

}  // namespace agent::cli

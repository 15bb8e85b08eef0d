#include "io-sim/host/command.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <string_view>

namespace io_sim {
namespace {

std::vector<std::string> pieces_of(std::string_view text, char separator) {
  std::vector<std::string> out;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(separator), text.size());
    if (end > 0) out.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::int32_t first_argument(const std::vector<std::string>& argv) {
  std::int32_t number = 0;
  if (argv.size() > 1) std::from_chars(argv[1].data(), argv[1].data() + argv[1].size(), number);
  return number;
}

// Returns false if the command exits the shell.
bool run_one_command(const std::vector<std::string>& argv, bool task_is_healthy, CommandResult& result) {
  if (argv.empty()) return true;
  const std::string program = argv[0].substr(argv[0].rfind('/') + 1);
  result.exit_code = 0;
  if ((program == "sh" || program == "bash") && argv.size() > 2 && argv[1] == "-c") {
    for (const std::string& line : pieces_of(argv[2], ';'))
      if (!run_one_command(pieces_of(line, ' '), task_is_healthy, result)) break;
  } else if (program == "echo") {
    for (std::size_t i = 1; i < argv.size(); ++i) (result.output += i > 1 ? " " : "") += argv[i];
    result.output += '\n';
  } else if (program == "sleep") {
    result.takes += std::chrono::seconds(std::clamp(first_argument(argv), 0, 1'000'000));
  } else if (program == "exit") {
    result.exit_code = first_argument(argv);
    return false;
  } else if (program == "cat" && argv.size() == 1) {
    result.copies_input = true;
  } else if (program == "false") {
    result.exit_code = 1;
  } else if (program != "true" && !task_is_healthy) {
    result.exit_code = 2;
  }
  return true;
}

}  // namespace

CommandResult run_command(const std::vector<std::string>& argv, bool task_is_healthy) {
  CommandResult result;
  run_one_command(argv, task_is_healthy, result);
  return result;
}

}  // namespace io_sim

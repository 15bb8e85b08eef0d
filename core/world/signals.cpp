#include "core/world/signals.hpp"

#include <array>
#include <utility>

namespace core::world {
namespace {

constexpr std::array<std::pair<std::string_view, std::int32_t>, 29> linux_signals{
    {{"SIGABRT", 6},  {"SIGALRM", 14}, {"SIGBUS", 7},    {"SIGCHLD", 17}, {"SIGCONT", 18}, {"SIGFPE", 8},
     {"SIGHUP", 1},   {"SIGILL", 4},   {"SIGINT", 2},    {"SIGIO", 29},   {"SIGIOT", 6},   {"SIGKILL", 9},
     {"SIGPIPE", 13}, {"SIGPROF", 27}, {"SIGQUIT", 3},   {"SIGSEGV", 11}, {"SIGSTOP", 19}, {"SIGSYS", 31},
     {"SIGTERM", 15}, {"SIGTRAP", 5},  {"SIGTSTP", 20},  {"SIGTTIN", 21}, {"SIGTTOU", 22}, {"SIGURG", 23},
     {"SIGUSR1", 10}, {"SIGUSR2", 12}, {"SIGWINCH", 28}, {"SIGXCPU", 24}, {"SIGXFSZ", 25}}};

}  // namespace

std::optional<std::int32_t> signal_number(std::string_view name) {
  for (const auto& [known, number] : linux_signals)
    if (known == name) return number;
  return std::nullopt;
}

const std::string& signal_names() {
  static const std::string names = [] {
    std::string out;
    for (const auto& [name, number] : linux_signals) (out += out.empty() ? "" : ",") += name;
    return out;
  }();
  return names;
}

}  // namespace core::world

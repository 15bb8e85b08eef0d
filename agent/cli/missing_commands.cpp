// What HashiCorp's Nomad has and this program does not.
#include <algorithm>
#include <iterator>

#include "agent/cli/commands.hpp"

namespace agent::cli {
namespace {

// Told as such, so that nobody looks for a misspelling.
constexpr std::string_view missing[] = {
    "operator snapshot agent",
    "windows",
};

}  // namespace

bool is_missing_command(std::string_view name) { return std::ranges::find(missing, name) != std::end(missing); }

std::span<const std::string_view> missing_commands() { return missing; }

}  // namespace agent::cli

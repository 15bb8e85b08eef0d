// Commands of HashiCorp's Nomad that this program does not support.
#include <algorithm>
#include <iterator>

#include "agent/cli/commands.hpp"

namespace agent::cli {
namespace {

// These commands get their own error message, so that users do not suspect a typo.
constexpr std::string_view missing[] = {
    "operator snapshot agent",
    "windows",
};

}  // namespace

bool is_missing_command(std::string_view name) { return std::ranges::find(missing, name) != std::end(missing); }

std::span<const std::string_view> missing_commands() { return missing; }

}  // namespace agent::cli

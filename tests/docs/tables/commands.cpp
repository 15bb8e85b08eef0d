// Generates the tables of commands and HTTP routes, including the Nomad commands and routes that are not supported.
#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/cli/commands.hpp"
#include "core/api/catalogue.hpp"
#include "core/api/route.hpp"
#include "tests/docs/tables/tables.hpp"

namespace tests::docs {
namespace {

std::string_view answered_by(core::api::By by) {
  switch (by) {
    using enum core::api::By;
    case agent:
      return "this agent";
    case region:
      return "any agent of the region";
    case server:
      return "any server";
    case follower:
      return "leader, or any server with `stale`";
    case leader:
      return "leader";
    case authority:
      return "leader of the authoritative region";
    case authority_if_global:
      return "leader; for a global token, that of the authoritative region";
  }
  return "";
}

}  // namespace

std::string commands_table() {
  std::string out = "| command | description |\n| --- | --- |\n";
  for (const agent::cli::Command& command : agent::cli::commands()) {
    if (command.run == nullptr && command.name != "agent") continue;  // skip command groups
    std::string anchor(command.name);
    std::ranges::replace(anchor, ' ', '-');
    out += fmt::format("| [`nomad {}`](#nomad-{}) | {} |\n", command.name, anchor, command.synopsis);
  }
  return out + fmt::format("\nThese commands of Nomad are not supported: `{}`.\n",
                           fmt::join(agent::cli::missing_commands(), "`, `"));
}

std::string routes_table() {
  std::string out = "| path | method | required ACL | answered by | blocking |\n| --- | --- | --- | --- | --- |\n";
  // known_routes() groups the rows of routes() by path, in the same order.
  auto row = core::api::routes().begin();
  for (const core::api::KnownRoute& route : core::api::known_routes())
    for (const auto& [method, capability] : route.methods) {
      out += fmt::format("| `{}` | {} | `{}` | {} | {} |\n", route.path, method, capability, answered_by(row->by),
                         row->waits == core::api::Waits::for_a_change ? "yes" : "");
      ++row;
    }
  std::map<std::string_view, std::vector<std::string>> missing;
  for (const core::api::MissingRoute& route : core::api::missing_routes())
    missing[route.what].push_back(fmt::format("`{}{}{}`", route.before,
                                              route.after.empty() ? (route.before.ends_with('/') ? "..." : "") : ":id",
                                              route.after));
  out += "\n| not supported (status 501) | paths |\n| --- | --- |\n";
  for (const auto& [what, paths] : missing) out += fmt::format("| {} | {} |\n", what, fmt::join(paths, ", "));
  return out;
}

}  // namespace tests::docs

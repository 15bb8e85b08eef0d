// Implements the Nomad Enterprise commands: license, quota, recommendation, sentinel and operator utilization. All
// except `quota init` fail as they do in Nomad Community Edition.
#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/example_file.hpp"

namespace agent::cli {
namespace {

struct EnterpriseCommand {
  std::string_view name;
  std::string_view failure;  // prefix of the error message
};

constexpr EnterpriseCommand enterprise_commands[] = {
    {"license get", "Error getting license"},
    {"operator utilization", "Error generating bundle"},
    {"quota apply", "Error applying quota specification"},
    {"quota delete", "Error deleting quota"},
    {"quota inspect", "Error retrieving quota"},
    {"quota list", "Error retrieving quotas"},
    {"quota status", "Error retrieving quota"},
    {"recommendation apply", "Error applying recommendations"},
    {"recommendation dismiss", "Error dismissing recommendations"},
    {"recommendation info", "Error reading recommendation"},
    {"recommendation list", "Error listing recommendations"},
    {"sentinel apply", "Error writing Sentinel policy"},
    {"sentinel delete", "Error deleting Sentinel policy"},
    {"sentinel list", "Error listing Sentinel policies"},
    {"sentinel read", "Error querying Sentinel policy"},
};

constexpr std::string_view quota_in_hcl = R"(name = "team"

limit {
  region = "global"

  region_limit {
    cpu    = 4000 # MHz
    memory = 8192 # MiB
  }
}
)";
constexpr std::string_view quota_in_json = R"({
  "Name": "team",
  "Limits": [{"Region": "global", "RegionLimit": {"CPU": 4000, "MemoryMB": 8192}}]
}
)";

}  // namespace

int quota_init(Call& call) {
  bool json = false;
  call.flags.add("json", json, "Write JSON, by default to spec.json.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes no arguments or one: <filename>");
  if (call.args.empty()) call.args.emplace_back(json ? "spec.json" : "spec.hcl");
  return write_example(call, "quota specification", call.args[0], json ? quota_in_json : quota_in_hcl);
}

int enterprise_only(Call& call) {
  bool today = false;
  std::string message, output;
  if (call.name() == "operator utilization")
    call.flags.add("today-only", today, "Include only today's usage in the report.")
        .add("message", message, "Message to include in the report.")
        .add("output", output, "File to write the report to.", "file");
  if (!call.parse()) return call.exit();
  std::string name(call.name());
  if (!call.args.empty()) name += " " + call.args[0];
  const auto* const found = std::ranges::find_if(
      enterprise_commands, [&](const EnterpriseCommand& one) { return one.name == name || one.name == call.name(); });
  if (found == std::end(enterprise_commands)) return call.usage("This command requires a subcommand");
  const bool is_license = call.name() == "license";
  return call.fail(fmt::format("{}: {}", found->failure,
                               is_license ? "Nomad Enterprise only endpoint"
                                          : "Unexpected response code: 501 (Nomad Enterprise only endpoint)"));
}

}  // namespace agent::cli

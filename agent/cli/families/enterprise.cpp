// Nomad Enterprise commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int enterprise_only(Call& call);
int quota_init(Call& call);

namespace {

constexpr Command of_enterprise(std::string_view name, std::string_view arguments, std::string_view synopsis) {
  return {.name = name,
          .arguments = arguments,
          .synopsis = synopsis,
          .help =
              "This is a Nomad Enterprise command. It prints the same error as Nomad Community Edition, without\n"
              "contacting an agent.",
          .run = enterprise_only,
          .asks = false};
}

constexpr Command rows_of_enterprise[] = {
    of_enterprise("license", "get", "Show the license (Nomad Enterprise)"),
    of_enterprise("operator utilization", "", "Generate a utilization report (Nomad Enterprise)"),
    of_enterprise("quota", "apply | delete | init | inspect | list | status", "Manage quotas (Nomad Enterprise)"),
    {.name = "quota init",
     .arguments = "[options] [<file>]",
     .synopsis = "Write an example quota specification",
     .help = "Writes an example quota specification, by default to spec.hcl. Only Nomad Enterprise applies quotas.",
     .run = quota_init,
     .asks = false},
    of_enterprise("recommendation", "apply | dismiss | info | list", "Manage recommendations (Nomad Enterprise)"),
    of_enterprise("sentinel", "apply | delete | list | read", "Manage Sentinel policies (Nomad Enterprise)"),
};

}  // namespace

std::span<const Command> enterprise_family() { return rows_of_enterprise; }

}  // namespace agent::cli

// What belongs to Nomad's enterprise edition.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int enterprise_only(Call& call);
int quota_init(Call& call);

namespace {

constexpr Command of_enterprise(std::string_view name, std::string_view arguments, std::string_view synopsis) {
  return {.name = name,
          .arguments = arguments,
          .synopsis = synopsis,
          .help = "Belongs to Nomad's enterprise edition. Says so, as its open edition does, and asks no agent.",
          .run = enterprise_only,
          .asks = false};
}

constexpr Command rows_of_enterprise[] = {
    of_enterprise("license", "get", "Licenses (Nomad Enterprise)"),
    of_enterprise("operator utilization", "", "A report of the cluster's use (Nomad Enterprise)"),
    of_enterprise("quota", "apply | delete | init | inspect | list | status", "Quotas (Nomad Enterprise)"),
    {.name = "quota init",
     .arguments = "[options] [<file>]",
     .synopsis = "Write an example file of a quota",
     .help = "Writes an example of a quota, by default to spec.hcl. Only Nomad's enterprise edition applies quotas.",
     .run = quota_init,
     .asks = false},
    of_enterprise("recommendation", "apply | dismiss | info | list", "Recommendations (Nomad Enterprise)"),
    of_enterprise("sentinel", "apply | delete | list | read", "Sentinel policies (Nomad Enterprise)"),
};

}  // namespace

std::span<const Command> enterprise_family() { return rows_of_enterprise; }

}  // namespace agent::cli

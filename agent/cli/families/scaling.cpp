// The `nomad scaling` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int scaling_policy_info(Call& call);
int scaling_policy_list(Call& call);

namespace {

constexpr Command scaling_commands[] = {
    family("scaling", "Inspect autoscaling settings"),
    family("scaling policy", "Inspect scaling policies"),
    {.name = "scaling policy info",
     .arguments = "[options] <policy id>",
     .synopsis = "Show a scaling policy",
     .help = "Shows a scaling policy, including its target, limits and autoscaler settings.",
     .run = scaling_policy_info},
    {.name = "scaling policy list",
     .arguments = options,
     .synopsis = "List the scaling policies",
     .help = "Lists the scaling policies of jobs.",
     .run = scaling_policy_list},
};

}  // namespace

std::span<const Command> scaling_family() { return scaling_commands; }

}  // namespace agent::cli

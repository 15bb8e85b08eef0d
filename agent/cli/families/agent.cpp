// The `nomad agent`, `agent-info` and `monitor` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int agent_info(Call& call);
int monitor_export(Call& call);
int monitor_logs(Call& call);

namespace {

constexpr Command agent_commands[] = {
    {.name = "agent",
     .arguments = options,
     .synopsis = "Run an agent",
     .help = "Runs an agent.",
     .run = nullptr,
     .asks = false},
    {.name = "agent-info",
     .arguments = options,
     .synopsis = "Show agent statistics",
     .help = "Shows the status and statistics of the agent.",
     .run = agent_info},
    {.name = "monitor",
     .arguments = options,
     .synopsis = "Follow the log of an agent",
     .help = "Streams the log of the agent, or of another agent selected with -node-id or -server-id.",
     .run = monitor_logs},
    {.name = "monitor export",
     .arguments = options,
     .synopsis = "Print the stored log of an agent",
     .help = "Prints the log file or systemd journal of the agent, or of another agent selected with -node-id or\n"
             "-server-id.",
     .run = monitor_export,
     .examples = "nomad monitor export -service-name nomad -logs-since 1h -server-id leader"},
};

}  // namespace

std::span<const Command> agent_family() { return agent_commands; }

}  // namespace agent::cli

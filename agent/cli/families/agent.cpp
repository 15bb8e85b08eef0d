// nomad agent, agent-info, monitor: one agent.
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
     .synopsis = "Show figures of the agent",
     .help = "Shows what the agent that is asked tells of itself.",
     .run = agent_info},
    {.name = "monitor",
     .arguments = options,
     .synopsis = "Follow the log of an agent",
     .help = "Prints log lines of the agent that is asked, or of another, as they are written.",
     .run = monitor_logs},
    {.name = "monitor export",
     .arguments = options,
     .synopsis = "Print the stored log of an agent",
     .help = "Prints the log file or the systemd journal of the agent that is asked, or of another.",
     .run = monitor_export,
     .examples = "nomad monitor export -service-name nomad -logs-since 1h -server-id leader"},
};

}  // namespace

std::span<const Command> agent_family() { return agent_commands; }

}  // namespace agent::cli

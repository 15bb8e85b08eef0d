// The `nomad queue` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int queue_jobs(Call& call);
int queue_status(Call& call);

namespace {

constexpr Command queue_commands[] = {
    family("queue", "Inspect batch job queues"),
    {.name = "queue jobs",
     .arguments = options,
     .synopsis = "List the jobs in a node pool's queue",
     .help = "Lists the batch jobs that wait in a node pool's queue. The job at position 0 is being placed.",
     .run = queue_jobs},
    {.name = "queue status",
     .arguments = options,
     .synopsis = "Show the tenants of a node pool's queue",
     .help = "Shows each tenant's share of the resources in a queue with dynamic priorities.",
     .run = queue_status},
};

}  // namespace

std::span<const Command> queue_family() { return queue_commands; }

}  // namespace agent::cli

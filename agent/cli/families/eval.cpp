// The `nomad eval` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int eval_delete(Call& call);
int eval_list(Call& call);
int eval_status(Call& call);

namespace {

constexpr Command eval_commands[] = {
    family("eval", "Manage evaluations"),
    {.name = "eval delete",
     .arguments = "[options] [<evaluation>]",
     .synopsis = "Delete evaluations",
     .help = "Deletes an evaluation, or those that match a filter, to clear a backlog. Those whose allocations run\n"
             "or can be rescheduled are kept, unless the job has ended. The eval broker must be paused first.",
     .run = eval_delete,
     .examples = "nomad eval delete -filter 'Status == \"pending\" and JobID == \"flood\"'"},
    {.name = "eval list",
     .arguments = options,
     .synopsis = "List evaluations",
     .help = "Lists evaluations.",
     .run = eval_list},
    {.name = "eval status",
     .arguments = "[options] <evaluation>",
     .synopsis = "Show an evaluation",
     .help = "Shows the status of an evaluation, including the reasons for any placement failures.",
     .run = eval_status,
     .aliases = "eval-status"},
};

}  // namespace

std::span<const Command> eval_family() { return eval_commands; }

}  // namespace agent::cli

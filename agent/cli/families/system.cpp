// The `nomad system` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int system_gc(Call& call);
int system_reconcile(Call& call);

namespace {

constexpr Command system_commands[] = {
    family("system", "Run system maintenance"),
    {.name = "system gc",
     .arguments = options,
     .synopsis = "Run garbage collection",
     .help = "Removes terminal jobs, evaluations, allocations, deployments and nodes of any age, unless they are\n"
             "still needed.",
     .run = system_gc},
    family("system reconcile", "Reconcile job summaries"),
    {.name = "system reconcile summaries",
     .arguments = options,
     .synopsis = "Does nothing; kept for compatibility",
     .help = "Job summaries are always up to date, so this command has no effect.",
     .run = system_reconcile},
};

}  // namespace

std::span<const Command> system_family() { return system_commands; }

}  // namespace agent::cli

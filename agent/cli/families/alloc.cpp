// nomad alloc: what runs where.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int alloc_checks(Call& call);
int alloc_exec(Call& call);
int alloc_fs(Call& call);
int alloc_logs(Call& call);
int alloc_restart(Call& call);
int alloc_signal(Call& call);
int alloc_status(Call& call);
int alloc_stop(Call& call);
int alloc_pause(Call& call);

namespace {

constexpr Command alloc_commands[] = {
    family("alloc", "Allocations: what runs where"),
    {.name = "alloc exec",
     .arguments = "[options] <allocation> <command> [<argument>...]",
     .synopsis = "Run a command inside of a task",
     .help = "Runs a command where a task of an allocation runs: in its files, with its environment and as its "
             "user.\nThe exit code is the command's.",
     .run = alloc_exec,
     .aliases = "exec"},
    {.name = "alloc checks",
     .arguments = "[options] <allocation>",
     .synopsis = "Show the health checks of an allocation",
     .help = "Shows what the checks of an allocation's services came to last. They are those of the provider nomad.",
     .run = alloc_checks,
     .aliases = "checks"},
    {.name = "alloc fs",
     .arguments = "[options] <allocation> [<path>]",
     .synopsis = "List or print the files of an allocation",
     .help = "Prints a file of an allocation, or lists a folder. Paths begin at the allocation's folder.",
     .run = alloc_fs,
     .aliases = "fs"},
    {.name = "alloc logs",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Print what a task has written",
     .help = "Prints the stdout, or the stderr, of a task. The task may be left out where there is\nonly one.",
     .run = alloc_logs,
     .aliases = "logs"},
    {.name = "alloc pause",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Override the schedule of a task (Nomad Enterprise)",
     .help = "Pauses or resumes a task that has a schedule. Schedules belong to Nomad's enterprise edition: agents of "
             "this\nprogram refuse, as those of the open edition do.",
     .run = alloc_pause},
    {.name = "alloc restart",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Start the tasks of an allocation again",
     .help = "Ends the running tasks of an allocation, or one of them, and starts them again where they are.",
     .run = alloc_restart},
    {.name = "alloc signal",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Send a signal to the tasks of an allocation",
     .help = "Sends a signal to the running tasks of an allocation, or to one of them.",
     .run = alloc_signal},
    {.name = "alloc status",
     .arguments = "[options] <allocation>",
     .synopsis = "Show an allocation",
     .help = "Shows where an allocation runs, how its tasks do and what happened to them.",
     .run = alloc_status,
     .aliases = "alloc-status"},
    {.name = "alloc stop",
     .arguments = "[options] <allocation>",
     .synopsis = "Stop an allocation, and place it anew",
     .help = "Stops an allocation and follows the evaluation that places another for it.",
     .run = alloc_stop},
};

}  // namespace

std::span<const Command> alloc_family() { return alloc_commands; }

}  // namespace agent::cli

// The `nomad alloc` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int alloc_checks(Call& call);
int alloc_exec(Call& call);
int alloc_fs(Call& call);
int alloc_logs(Call& call);
int alloc_port_forward(Call& call);
int alloc_restart(Call& call);
int alloc_signal(Call& call);
int alloc_status(Call& call);
int alloc_stop(Call& call);
int alloc_pause(Call& call);

namespace {

constexpr Command alloc_commands[] = {
    family("alloc", "Manage allocations"),
    {.name = "alloc exec",
     .arguments = "[options] <allocation> <command> [<argument>...]",
     .synopsis = "Run a command inside a task",
     .help = "Runs a command inside a task, with the task's file system, environment and user. Exits with the\n"
             "command's exit code.",
     .run = alloc_exec,
     .aliases = "exec"},
    {.name = "alloc checks",
     .arguments = "[options] <allocation>",
     .synopsis = "Show the health checks of an allocation",
     .help = "Shows the latest health check results for an allocation's services that use the nomad provider.",
     .run = alloc_checks,
     .aliases = "checks"},
    {.name = "alloc fs",
     .arguments = "[options] <allocation> [<path>]",
     .synopsis = "List or print the files of an allocation",
     .help = "Prints a file or lists a directory. Paths are relative to the allocation directory.",
     .run = alloc_fs,
     .aliases = "fs"},
    {.name = "alloc logs",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Print the logs of a task",
     .help = "Prints the stdout or stderr log of a task. The task name is optional if the allocation has only\n"
             "one task.",
     .run = alloc_logs,
     .aliases = "logs"},
    {.name = "alloc port-forward",
     .arguments = "[options] <allocation> [<local port>:]<port>",
     .synopsis = "Forward a local port to a port of an allocation",
     .help = "Listens on a local TCP port, and forwards each connection through the agent, until it is interrupted.\n"
             "The port is a label or a number from the group's network block. The local port defaults to the number\n"
             "that the task listens on; 0 picks a free one.",
     .run = alloc_port_forward,
     .examples = "nomad alloc port-forward -service db\nnomad alloc port-forward 5f9bfa94 15432:db"},
    {.name = "alloc pause",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Override the schedule of a task (Nomad Enterprise)",
     .help = "Pauses or resumes a task that has a schedule. Task schedules are a Nomad Enterprise feature, so\n"
             "this agent rejects the request, as Nomad Community Edition does.",
     .run = alloc_pause},
    {.name = "alloc restart",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Restart the tasks of an allocation",
     .help = "Restarts one task, or all running tasks of an allocation, in place.",
     .run = alloc_restart},
    {.name = "alloc signal",
     .arguments = "[options] <allocation> [<task>]",
     .synopsis = "Send a signal to the tasks of an allocation",
     .help = "Sends a signal to the running tasks of an allocation, or to one of them.",
     .run = alloc_signal},
    {.name = "alloc status",
     .arguments = "[options] <allocation>",
     .synopsis = "Show an allocation",
     .help = "Shows an allocation's node, task states and recent task events.",
     .run = alloc_status,
     .aliases = "alloc-status"},
    {.name = "alloc stop",
     .arguments = "[options] <allocation>",
     .synopsis = "Stop and replace an allocation",
     .help = "Stops an allocation and monitors the evaluation that places its replacement.",
     .run = alloc_stop},
};

}  // namespace

std::span<const Command> alloc_family() { return alloc_commands; }

}  // namespace agent::cli

// The `nomad login`, `fmt`, `status`, `ui`, `version`, `check` and `config` commands.
#include "agent/cli/commands.hpp"
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int agent_check(Call& call);
int config_validate(Call& call);
int format_files(Call& call);
int log_in(Call& call);
int status(Call& call);
int open_ui(Call& call);

namespace {

constexpr Command general_commands[] = {
    {.name = "login",
     .arguments = options,
     .synopsis = "Log in with an auth method",
     .help = "Logs in with an auth method and prints the new ACL token. An OIDC method prints a URL to open in\na "
             "browser. A JWT method requires -login-token.",
     .run = log_in},
    {.name = "fmt",
     .arguments = "[options] [<path>...]",
     .synopsis = "Format job and configuration files",
     .help = "Formats .nomad and .hcl files with two-space indentation and aligned equal signs and comments.\n"
             "Accepts files, directories, or \"-\" for standard input and output. Defaults to the current\n"
             "directory. Needs no agent.",
     .run = format_files,
     .asks = false,
     .examples = "nomad fmt web.nomad.hcl\n"
                 "nomad fmt -check -recursive jobs"},
    {.name = "status",
     .arguments = "[options] [<id>]",
     .synopsis = "Show the status of an object by ID",
     .help = "Looks up an object by ID or ID prefix and shows its status. Without an argument, lists the jobs.",
     .run = status},
    {.name = "ui",
     .arguments = "[options] [<id>]",
     .synopsis = "Open the web UI",
     .help = "Opens the web UI with xdg-open. With an ID or ID prefix, opens the page of that job, allocation,\n"
             "node, evaluation or deployment.",
     .run = open_ui,
     .examples = "nomad ui -show-url web"},
    {.name = "version",
     .arguments = "",
     .synopsis = "Print the version",
     .help = "Prints the version.",
     .run = version,
     .asks = false},
    {.name = "check",
     .arguments = options,
     .synopsis = "Check the health of an agent",
     .help = "Checks the health of an agent for monitoring systems. Exits with 0 if the agent is healthy, and 2 if\n"
             "it is unhealthy or cannot be queried.",
     .run = agent_check},
    family("config", "Work with agent configuration files"),
    {.name = "config validate",
     .arguments = "<path> [<path>...]",
     .synopsis = "Check the configuration of an agent",
     .help = "Loads configuration files and directories as an agent does at startup, and reports errors. Needs\n"
             "no agent.",
     .run = config_validate,
     .asks = false,
     .examples = "nomad config validate /etc/nomad.d"},
};

}  // namespace

std::span<const Command> general_family() { return general_commands; }

}  // namespace agent::cli

// Commands without a family.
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
     .synopsis = "Get a token by an identity provider",
     .help = "Logs in by an auth method and shows the token that this gives. With a method of type OIDC a page is "
             "opened in\na "
             "browser; one of type JWT takes -login-token.",
     .run = log_in},
    {.name = "fmt",
     .arguments = "[options] [<path>...]",
     .synopsis = "Bring job and configuration files into canonical layout",
     .help = "Rewrites .nomad and .hcl files with two spaces a level, and with equal signs and comments below each "
             "other. Takes\nfiles, folders, or \"-\" for standard input and output; without an argument this folder. "
             "Asks no agent.",
     .run = format_files,
     .asks = false,
     .examples = "nomad fmt web.nomad.hcl\n"
                 "nomad fmt -check -recursive jobs"},
    {.name = "status",
     .arguments = "[options] [<id>]",
     .synopsis = "Show whatever an id belongs to",
     .help =
         "Finds out what an id, or the start of one, belongs to and shows that. Without an\nargument lists the jobs.",
     .run = status},
    {.name = "ui",
     .arguments = "[options] [<id>]",
     .synopsis = "Open the web UI",
     .help =
         "Opens the web UI with xdg-open. With an ID, or the start of one, opens the page of that\njob, allocation, "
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
     .synopsis = "Tell by the exit code how an agent does",
     .help = "For monitoring systems: exit code 0 means that the agent does well, 1 that this is not known, 2 that it "
             "does not.",
     .run = agent_check},
    family("config", "Configuration files of agents"),
    {.name = "config validate",
     .arguments = "<path> [<path>...]",
     .synopsis = "Check the configuration of an agent",
     .help = "Reads files and folders as an agent does that starts, and says what it would refuse. Asks no agent.",
     .run = config_validate,
     .asks = false,
     .examples = "nomad config validate /etc/nomad.d"},
};

}  // namespace

std::span<const Command> general_family() { return general_commands; }

}  // namespace agent::cli

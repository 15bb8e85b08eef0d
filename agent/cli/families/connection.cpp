// The `nomad connection` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int connection_add(Call& call);
int connection_create(Call& call);
int connection_env(Call& call);
int connection_list(Call& call);
int connection_remove(Call& call);
int connection_use(Call& call);

namespace {

constexpr Command connection_commands[] = {
    family("connection", "Manage named connections to clusters"),
    {.name = "connection add",
     .arguments = "[options] <name> [<file>]",
     .synopsis = "Save a named connection",
     .help = "Saves a file from `connection create` under a name. Without a file, saves the address, token and\n"
             "certificates of the options and environment variables. The first connection becomes the current one.",
     .run = connection_add,
     .examples = "nomad connection add production ada.connection"},
    {.name = "connection create",
     .arguments = "[options] <name>",
     .synopsis = "Create a connection file for another person",
     .help = "Creates an ACL token with this name, limited rights and an expiry time, and writes it to a file with\n"
             "the agent's address and CA. Requires a management token.",
     .run = connection_create,
     .examples = "nomad connection create -access write -namespace shop ada"},
    {.name = "connection env",
     .arguments = "[options] [<name>]",
     .synopsis = "Print a connection as environment variables",
     .help = "Prints shell commands that set the variables for Terraform, Nomad Pack and other programs that use the\n"
             "Go client. They include the token. The default is the current connection.",
     .run = connection_env,
     .asks = false,
     .examples = "nomad connection env production"},
    {.name = "connection list",
     .arguments = options,
     .synopsis = "List the named connections",
     .help = "Lists the saved connections, without their secrets.",
     .run = connection_list,
     .asks = false},
    {.name = "connection remove",
     .arguments = "<name>",
     .synopsis = "Delete a named connection",
     .help = "Deletes the connection with its token and key from this machine. The token is not revoked.",
     .run = connection_remove,
     .asks = false},
    {.name = "connection use",
     .arguments = "<name>",
     .synopsis = "Select the current connection",
     .help = "Makes all commands use this connection. Options and environment variables take precedence.",
     .run = connection_use,
     .asks = false},
};

}  // namespace

std::span<const Command> connection_family() { return connection_commands; }

}  // namespace agent::cli

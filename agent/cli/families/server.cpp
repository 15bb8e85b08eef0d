// The `nomad server` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int server_force_leave(Call& call);
int server_join(Call& call);
int server_members(Call& call);

namespace {

constexpr Command server_commands[] = {
    family("server", "Manage servers"),
    {.name = "server force-leave",
     .arguments = "[options] <node>",
     .synopsis = "Force a failed server into the left state",
     .help = "Moves a failed server to the \"left\" state, so that the cluster stops waiting for it. A server\n"
             "that is still running will rejoin.",
     .run = server_force_leave,
     .aliases = "server-force-leave"},
    {.name = "server join",
     .arguments = "[options] <address> [<address>...]",
     .synopsis = "Join this server to other servers",
     .help = "Joins the server to the gossip pool of the servers at the given addresses. Succeeds if at least\n"
             "one server is joined.",
     .run = server_join,
     .aliases = "server-join"},
    {.name = "server members",
     .arguments = options,
     .synopsis = "List the servers in all known regions",
     .help = "Lists the servers in the gossip pool with their address and status, and shows which are leaders.",
     .run = server_members,
     .aliases = "server-members"},
};

}  // namespace

std::span<const Command> server_family() { return server_commands; }

}  // namespace agent::cli

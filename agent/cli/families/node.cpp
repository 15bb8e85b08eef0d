// The `nomad node` commands.
#include "agent/cli/families/families.hpp"

namespace agent::cli {

int node_config(Call& call);
int node_drain(Call& call);
int node_eligibility(Call& call);
int node_identity_get(Call& call);
int node_identity_renew(Call& call);
int node_intro_create(Call& call);
int node_meta_apply(Call& call);
int node_meta_read(Call& call);
int node_pool_apply(Call& call);
int node_pool_delete(Call& call);
int node_pool_info(Call& call);
int node_pool_init(Call& call);
int node_pool_jobs(Call& call);
int node_pool_list(Call& call);
int node_pool_nodes(Call& call);
int node_status(Call& call);

namespace {

constexpr Command node_commands[] = {
    family("node", "Manage client nodes"),
    {.name = "node config",
     .arguments = "[options] [<server>...]",
     .synopsis = "Show or update a client's server list",
     .help = "Shows or updates the list of servers that the agent's client connects to.",
     .run = node_config,
     .aliases = "client-config",
     .examples = "nomad node config -servers\n"
                 "nomad node config -update-servers 10.0.0.1:4647 10.0.0.2:4647"},
    {.name = "node drain",
     .arguments = "[options] <node>",
     .synopsis = "Start or stop draining a node",
     .help = "Moves allocations off a node. Services move at the rate their migrate blocks allow, batch jobs\n"
             "stop at the deadline, and system jobs stop last. The node gets no new allocations until it is\n"
             "marked eligible.",
     .run = node_drain,
     .aliases = "node-drain"},
    {.name = "node eligibility",
     .arguments = "[options] <node>",
     .synopsis = "Set the scheduling eligibility of a node",
     .help = "Sets whether new allocations can be placed on a node. Running allocations are not affected.",
     .run = node_eligibility},
    family("node identity", "Manage node identities"),
    {.name = "node identity get",
     .arguments = "[options] <node_id>",
     .synopsis = "Show the identity claims of a node",
     .help = "Shows the claims of a node's identity token, without the signature.",
     .run = node_identity_get},
    {.name = "node identity renew",
     .arguments = "[options] <node_id>",
     .synopsis = "Renew the identity of a node",
     .help = "Makes a node send a heartbeat immediately and request a new identity from the servers.",
     .run = node_identity_renew},
    family("node intro", "Manage client introduction tokens"),
    {.name = "node intro create",
     .arguments = options,
     .synopsis = "Create a client introduction token",
     .help = "Creates a token that a new client presents when it registers (nomad agent -client-intro-token).\n"
             "Servers that enforce introduction reject new clients without a token.",
     .run = node_intro_create},
    family("node meta", "Manage node metadata"),
    {.name = "node meta apply",
     .arguments = "[options] <key>=<value>...",
     .synopsis = "Update the metadata of a node",
     .help = "Updates the metadata of a running node. Constraints and tasks can use the metadata. Changes\n"
             "persist across agent restarts.",
     .run = node_meta_apply,
     .examples = "nomad node meta apply -unset=tested rack=r2"},
    {.name = "node meta read",
     .arguments = options,
     .synopsis = "Show the metadata of a node",
     .help = "Shows a node's effective metadata, its dynamic metadata (set at runtime) and its static metadata\n"
             "(from the agent configuration).",
     .run = node_meta_read},
    family("node pool", "Manage node pools"),
    {.name = "node pool apply",
     .arguments = "[options] <input>",
     .synopsis = "Create or update a node pool",
     .help = "Creates or updates a node pool from a file (\"-\" for standard input). Clients and jobs select\n"
             "their pool with the node_pool setting.",
     .run = node_pool_apply},
    {.name = "node pool delete",
     .arguments = "[options] <node-pool>",
     .synopsis = "Delete a node pool",
     .help = "Deletes a node pool. It must not contain nodes or active jobs.",
     .run = node_pool_delete},
    {.name = "node pool info",
     .arguments = "[options] <node-pool>",
     .synopsis = "Show a node pool",
     .help = "Shows the details of a node pool. Accepts a name or a unique prefix.",
     .run = node_pool_info},
    {.name = "node pool init",
     .arguments = "[options] [<filename>]",
     .synopsis = "Write an example node pool specification",
     .help = "Writes an example node pool specification to pool.nomad.hcl or the given file. Never overwrites a\n"
             "file.",
     .run = node_pool_init,
     .asks = false},
    {.name = "node pool jobs",
     .arguments = "[options] <node-pool>",
     .synopsis = "List the jobs of a node pool",
     .help = "Lists the namespace's jobs in a node pool.",
     .run = node_pool_jobs},
    {.name = "node pool list",
     .arguments = options,
     .synopsis = "List the node pools",
     .help = "Lists the node pools of the region. The \"default\" and \"all\" pools always exist.",
     .run = node_pool_list},
    {.name = "node pool nodes",
     .arguments = "[options] <node-pool>",
     .synopsis = "List the nodes in a node pool",
     .help = "Lists the nodes in a node pool.",
     .run = node_pool_nodes},
    {.name = "node status",
     .arguments = "[options] [<node>]",
     .synopsis = "List nodes or show the status of a node",
     .help = "Without an argument, lists all nodes. With a node ID or ID prefix, shows the node, its resources\n"
             "and its allocations.",
     .run = node_status,
     .aliases = "node-status"},
};

}  // namespace

std::span<const Command> node_family() { return node_commands; }

}  // namespace agent::cli

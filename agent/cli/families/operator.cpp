// nomad operator: what keeps a region's servers going.
#include "agent/cli/families/families.hpp"
#include "agent/cli/operator/rehearse.hpp"

namespace agent::cli {

int autopilot_get_config(Call& call);
int autopilot_health(Call& call);
int autopilot_set_config(Call& call);
int gossip_keyring_generate(Call& call);
int gossip_keyring_install(Call& call);
int gossip_keyring_list(Call& call);
int gossip_keyring_remove(Call& call);
int gossip_keyring_use(Call& call);
int operator_api(Call& call);
int client_state(Call& call);
int operator_debug(Call& call);
int operator_metrics(Call& call);
int operator_migrate_check(Call& call);
int operator_rehearse(Call& call);
int operator_root_keyring_list(Call& call);
int operator_root_keyring_remove(Call& call);
int operator_root_keyring_rotate(Call& call);
int raft_info(Call& call);
int raft_list_peers(Call& call);
int raft_logs(Call& call);
int raft_peers_json(Call& call);
int raft_remove_peer(Call& call);
int raft_state(Call& call);
int raft_transfer_leadership(Call& call);
int scheduler_get_config(Call& call);
int scheduler_set_config(Call& call);
int snapshot_inspect(Call& call);
int snapshot_restore(Call& call);
int snapshot_save(Call& call);
int snapshot_state(Call& call);
int raft_migrate_backend(Call& call);
int snapshot_redact(Call& call);

namespace {

constexpr Command operator_commands[] = {
    family("operator", "For those who run the cluster"),
    {.name = "operator api",
     .arguments = "[options] <path>",
     .synopsis = "Ask the HTTP API",
     .help = "Sends a request to the HTTP API, with the address and the credentials that all commands have, and prints "
             "the answer.",
     .run = operator_api,
     .examples = "nomad operator api /v1/jobs\n"
                 "nomad operator api -filter 'Status == \"running\"' /v1/jobs\n"
                 "nomad operator api -X DELETE /v1/job/hello\n"
                 "nomad operator api -dryrun /v1/nodes"},
    family("operator autopilot", "How the leader keeps the set of servers"),
    {.name = "operator autopilot get-config",
     .arguments = options,
     .synopsis = "Show the settings of autopilot",
     .help = "Shows how the leader keeps the set of servers.",
     .run = autopilot_get_config},
    {.name = "operator autopilot health",
     .arguments = options,
     .synopsis = "Show how the servers do",
     .help = "Shows the servers as the leader sees them, and how many may fail.",
     .run = autopilot_health},
    {.name = "operator autopilot set-config",
     .arguments = options,
     .synopsis = "Change the settings of autopilot",
     .help = "Changes how the leader keeps the set of servers. What is not given stays.",
     .run = autopilot_set_config},
    {.name = "operator client-state",
     .arguments = "<nomad-data-dir>",
     .synopsis = "Print what a client keeps on its disk as JSON",
     .help = "Prints the allocations that a client keeps, with the states of their tasks. Reads the data directory of "
             "an\nagent that does not run.",
     .run = client_state,
     .asks = false},
    {.name = "operator debug",
     .arguments = options,
     .synopsis = "Collect what helps to find out what is wrong",
     .help = "Collects lists, settings, metrics, logs and profiles of the cluster for some minutes, in one "
             "archive.\nIt contains names, commands and environments of jobs and agents: look before you send it.",
     .run = operator_debug,
     .aliases = "debug",
     .examples = "nomad operator debug -duration 2m -interval 30s -server-id leader -node-id 4d5caf4b"},
    family("operator gossip", "The servers' gossip"),
    family("operator gossip keyring", "The keys that seal the servers' gossip"),
    {.name = "operator gossip keyring generate",
     .arguments = options,
     .synopsis = "Make a new gossip encryption key",
     .help = "Prints a new key, 32 random bytes in base64, for the agents' setting \"encrypt\". Asks no\nagent.",
     .run = gossip_keyring_generate,
     .aliases = "keygen, operator keygen"},
    {.name = "operator gossip keyring install",
     .arguments = "[options] <key>",
     .synopsis = "Give all servers a further key",
     .help = "Installs a key in the keyrings of all servers. It opens gossip from then on; what is sent\nis sealed "
             "with it after \"use\".",
     .run = gossip_keyring_install},
    {.name = "operator gossip keyring list",
     .arguments = options,
     .synopsis = "List the gossip encryption keys",
     .help = "Lists the keys that the servers have.",
     .run = gossip_keyring_list},
    {.name = "operator gossip keyring remove",
     .arguments = "[options] <key>",
     .synopsis = "Take a key from all servers",
     .help = "Removes a key from the keyrings of all servers. The one in use cannot be removed.",
     .run = gossip_keyring_remove},
    {.name = "operator gossip keyring use",
     .arguments = "[options] <key>",
     .synopsis = "Make all servers seal with a key",
     .help = "Makes a key that is installed the one with which all servers seal their gossip.",
     .run = gossip_keyring_use},
    {.name = "operator metrics",
     .arguments = options,
     .synopsis = "Show the metrics of an agent",
     .help = "Prints the metrics of the agent that is asked.",
     .run = operator_metrics,
     .examples = "nomad operator metrics -format prometheus"},
    family("operator migrate", "Move a cluster from HashiCorp's Nomad"),
    {.name = "operator migrate check",
     .arguments = "[options] <address>|<archive>",
     .synopsis = "List what of a Nomad cluster would run here",
     .help =
         "Reads a cluster of HashiCorp's Nomad, from a server's address or from a saved archive, and judges each job\n"
         "of all namespaces: it runs, it differs, or it is blocked. It changes nothing. With ACLs it needs a\n"
         "management token.\n\n"
         "Exit codes: 0 everything runs, 1 the check failed or is incomplete, 2 something is blocked, 3 something\n"
         "differs.",
     .run = operator_migrate_check,
     .examples = "nomad operator migrate check http://127.0.0.1:4646\n"
                 "nomad operator migrate check -json backup.snap"},
    family("operator raft", "The Raft peers"),
    {.name = "operator raft info",
     .arguments = "[options] <path>",
     .synopsis = "Show what a data directory holds of Raft",
     .help = "Shows where the log of a server begins and ends; with -verbose its term, its snapshot and the\nservers "
             "it knows, too. Reads the data directory of an agent that does not run: this\nprogram's own write-ahead "
             "log and snapshots, where HashiCorp's Nomad has a BoltDB file.",
     .run = raft_info,
     .asks = false},
    {.name = "operator raft list-peers",
     .arguments = options,
     .synopsis = "List the Raft peers",
     .help = "Lists the servers of the Raft configuration.",
     .run = raft_list_peers},
    {.name = "operator raft logs",
     .arguments = "[options] <path>",
     .synopsis = "Print the log in a data directory as JSON",
     .help = "Prints the entries of a server's log, one JSON object a line. Reads the data directory of an\nagent that "
             "does not run: this program's own write-ahead log.",
     .run = raft_logs,
     .asks = false},
    {.name = "operator raft migrate-backend",
     .arguments = "[options] <path>",
     .synopsis = "Check that a data directory has a write-ahead log",
     .help = "In HashiCorp's Nomad this moves the Raft log from BoltDB to a write-ahead log. Servers of this program "
             "always\nhave one, so this checks that it can be read and changes nothing. Asks no agent.",
     .run = raft_migrate_backend,
     .asks = false},
    {.name = "operator raft peers-json",
     .arguments = "[options] <path>",
     .synopsis = "Print a peers.json for servers that lost their quorum",
     .help = "Prints the servers that the log in a data directory knows, as a peers.json. With -keep only\nthose that "
             "are left. Put it as server/raft/peers.json into the data directory of each server\nthat is left while "
             "none of them runs, and start them.",
     .run = raft_peers_json,
     .asks = false},
    {.name = "operator raft remove-peer",
     .arguments = options,
     .synopsis = "Remove a Raft peer",
     .help = "Removes a server from the Raft configuration, by its address or its id. For servers that\nare gone and "
             "cannot be made to leave.",
     .run = raft_remove_peer},
    {.name = "operator raft state",
     .arguments = "[options] <path>",
     .synopsis = "Print the state in a data directory as JSON",
     .help = "Prints the state that the snapshot and the log of a server amount to. Reads the data directory\nof an "
             "agent that does not run: this program's own write-ahead log and snapshots.",
     .run = raft_state,
     .asks = false},
    {.name = "operator raft transfer-leadership",
     .arguments = options,
     .synopsis = "Make another server the leader",
     .help = "Hands the leadership of the region to the voter of an address or an id.",
     .run = raft_transfer_leadership},
    {.name = "operator rehearse",
     .arguments = "[options] [<scenario>]",
     .synopsis = "Find out in the simulator what would happen to this cluster",
     .help = rehearse_help,
     .run = operator_rehearse,
     .examples = "nomad operator rehearse -kill meta.rack=r3 -expect recovered\n"
                 "nomad operator rehearse -run web.nomad -fails\n"
                 "nomad operator rehearse -survey"},
    family("operator root", "What the region's secrets rest on"),
    family("operator root keyring", "The keys that seal variables and sign workload identities"),
    {.name = "operator root keyring list",
     .arguments = options,
     .synopsis = "List the root keys",
     .help = "Lists the root keys, and nothing of their secrets.",
     .run = operator_root_keyring_list},
    {.name = "operator root keyring remove",
     .arguments = "[options] <key ID>",
     .synopsis = "Remove a root key",
     .help = "Removes a root key that is not the active one. The start of its id will do where it is clear.",
     .run = operator_root_keyring_remove},
    {.name = "operator root keyring rotate",
     .arguments = options,
     .synopsis = "Have another root key used from now on",
     .help = "Makes a new root key. What older keys have sealed stays readable.",
     .run = operator_root_keyring_rotate},
    family("operator scheduler", "How jobs are placed"),
    {.name = "operator scheduler get-config",
     .arguments = options,
     .synopsis = "Show the settings of the schedulers",
     .help = "Shows how the region's schedulers work.",
     .run = scheduler_get_config},
    {.name = "operator scheduler set-config",
     .arguments = options,
     .synopsis = "Change the settings of the schedulers",
     .help = "Changes how the region's schedulers work. What is not given stays.",
     .run = scheduler_set_config},
    family("operator snapshot", "The state of the region, as a file"),
    {.name = "operator snapshot inspect",
     .arguments = "[options] <file>",
     .synopsis = "Show what a snapshot file is",
     .help = "Checks a snapshot file, and shows of which entry of the log it is. Asks no agent.",
     .run = snapshot_inspect,
     .asks = false},
    {.name = "operator snapshot redact",
     .arguments = "<file>",
     .synopsis = "Remove the root keys from a snapshot file",
     .help = "Replaces the file by one without the secret parts of root keys, so that its variables cannot be "
             "decrypted.\nACL tokens and jobs stay in it. It is no longer a full backup. Asks no agent.",
     .run = snapshot_redact,
     .asks = false},
    {.name = "operator snapshot restore",
     .arguments = "[options] <file>",
     .synopsis = "Let a saved state take the place of the region's",
     .help = "Restores what `operator snapshot save` wrote, on all servers at once. The set of servers\nstays as it "
             "is. Jobs that were registered since are gone, and clients end the tasks that the\nsaved state does not "
             "know: save the present state first.\n\nA snapshot of HashiCorp's Nomad 1.9 to 2.0 is imported: its "
             "nodes are down until their clients\nhave moved, and jobs that must not run twice are held. See "
             "docs/operating/migration.md.\n\nA snapshot of more than 32 MiB, up to 1 GiB, only the leader itself takes: name it by "
             "-address.",
     .run = snapshot_restore},
    {.name = "operator snapshot save",
     .arguments = "[options] [<file>]",
     .synopsis = "Save the state of the region to a file",
     .help =
         "Saves jobs, allocations, nodes and settings as the leader has them. The file is a gzipped\ntar of "
         "meta.json, state.bin and SHA256SUMS; state.bin is in this program's own format,\nor with -format nomad in "
         "that of HashiCorp's Nomad 2.0.",
     .run = snapshot_save},
    {.name = "operator snapshot state",
     .arguments = "[options] <file>",
     .synopsis = "Print the state in a snapshot file as JSON",
     .help = "Prints the state in a snapshot file as JSON. Asks no agent.",
     .run = snapshot_state,
     .asks = false},
};

}  // namespace

std::span<const Command> operator_family() { return operator_commands; }

}  // namespace agent::cli

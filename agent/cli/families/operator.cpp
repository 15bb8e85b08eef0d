// The `nomad operator` commands.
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
int operator_migrate_abandon(Call& call);
int operator_migrate_adopt(Call& call);
int operator_migrate_check(Call& call);
int operator_migrate_prepare(Call& call);
int operator_migrate_resume(Call& call);
int operator_migrate_status(Call& call);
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
int operator_history(Call& call);
int operator_problems(Call& call);
int operator_webhook_test(Call& call);
int operator_rebalance(Call& call);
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
    family("operator", "Administer and debug the cluster"),
    {.name = "operator api",
     .arguments = "[options] <path>",
     .synopsis = "Send a request to the HTTP API",
     .help = "Sends a request to the HTTP API and prints the response. Uses the same address and credentials as\n"
             "other commands.",
     .run = operator_api,
     .examples = "nomad operator api /v1/jobs\n"
                 "nomad operator api -filter 'Status == \"running\"' /v1/jobs\n"
                 "nomad operator api -X DELETE /v1/job/hello\n"
                 "nomad operator api -dryrun /v1/nodes"},
    family("operator autopilot", "Manage autopilot"),
    {.name = "operator autopilot get-config",
     .arguments = options,
     .synopsis = "Show the autopilot configuration",
     .help = "Shows the autopilot configuration, which controls how the leader promotes and removes servers.",
     .run = autopilot_get_config},
    {.name = "operator autopilot health",
     .arguments = options,
     .synopsis = "Show the health of the servers",
     .help = "Shows the health of each server as seen by the leader, and the cluster's failure tolerance.",
     .run = autopilot_health},
    {.name = "operator autopilot set-config",
     .arguments = options,
     .synopsis = "Update the autopilot configuration",
     .help = "Updates the autopilot configuration. Settings that are not specified keep their values.",
     .run = autopilot_set_config},
    {.name = "operator client-state",
     .arguments = "<nomad-data-dir>",
     .synopsis = "Print a client's stored state as JSON",
     .help = "Prints the allocations and task states stored in a client's data directory. The agent must be\n"
             "stopped.",
     .run = client_state,
     .asks = false},
    {.name = "operator debug",
     .arguments = options,
     .synopsis = "Collect a debug bundle",
     .help = "Collects cluster state, configuration, metrics, logs and profiles into one archive over "
             "several\nminutes. The archive contains names, commands and environment variables of jobs and agents, "
             "so\nreview it before sharing.",
     .run = operator_debug,
     .aliases = "debug",
     .examples = "nomad operator debug -duration 2m -interval 30s -server-id leader -node-id 4d5caf4b"},
    family("operator gossip", "Manage gossip encryption"),
    family("operator gossip keyring", "Manage gossip encryption keys"),
    {.name = "operator gossip keyring generate",
     .arguments = options,
     .synopsis = "Generate a gossip encryption key",
     .help = "Prints a new key (32 random bytes in base64) for the \"encrypt\" setting. Needs no agent.",
     .run = gossip_keyring_generate,
     .aliases = "keygen, operator keygen"},
    {.name = "operator gossip keyring install",
     .arguments = "[options] <key>",
     .synopsis = "Install a gossip encryption key",
     .help = "Installs a key in the keyrings of all servers, which can then decrypt gossip with it. Run \"use\"\n"
             "to start encrypting with the key.",
     .run = gossip_keyring_install},
    {.name = "operator gossip keyring list",
     .arguments = options,
     .synopsis = "List the gossip encryption keys",
     .help = "Lists the gossip encryption keys installed on the servers.",
     .run = gossip_keyring_list},
    {.name = "operator gossip keyring remove",
     .arguments = "[options] <key>",
     .synopsis = "Remove a gossip encryption key",
     .help = "Removes a key from the keyrings of all servers. The primary key cannot be removed.",
     .run = gossip_keyring_remove},
    {.name = "operator gossip keyring use",
     .arguments = "[options] <key>",
     .synopsis = "Change the primary gossip encryption key",
     .help = "Makes an installed key the primary key, which all servers use to encrypt gossip.",
     .run = gossip_keyring_use},
    {.name = "operator history",
     .arguments = options,
     .synopsis = "Show who changed jobs, nodes, variables and ACLs, and when",
     .help =
         "Lists recent changes of jobs, nodes, variables and ACL objects, and dispatches and logins, newest first,\n"
         "with the token that made each one (not in Nomad). The author \"cluster\" marks automatic changes. It\n"
         "covers all namespaces unless one is given.\n\n"
         "It says what your token cannot read, and exits with 1 if that is the given namespace.",
     .run = operator_history,
     .examples =
         "nomad operator history\nnomad operator history -job=web\nnomad operator history -node=client-1 -json\n"
         "nomad operator history -type=variable"},
    {.name = "operator metrics",
     .arguments = options,
     .synopsis = "Show the metrics of an agent",
     .help = "Prints the agent's metrics.",
     .run = operator_metrics,
     .examples = "nomad operator metrics -format prometheus"},
    family("operator migrate", "Migrate a cluster from HashiCorp's Nomad"),
    {.name = "operator migrate abandon",
     .arguments = "[options] <node>",
     .synopsis = "Stop waiting for a machine that will not move",
     .help = "Purges an imported node whose machine has not moved, so that its allocations are replaced on other\n"
             "nodes. Stop the machine's tasks first, or they run twice.",
     .run = operator_migrate_abandon,
     .examples = "nomad operator migrate abandon 4d2ba53b"},
    {.name = "operator migrate adopt",
     .arguments = options,
     .synopsis = "Take this machine over from HashiCorp's Nomad",
     .help = "Converts the data directory of a stopped HashiCorp Nomad in place, so that this agent can start on\n"
             "it with the same configuration. Containers keep running. Other tasks are stopped, and the agent\n"
             "starts them again in their directories.\n\n"
             "Checks the machine against the new cluster, or against -snapshot, before it changes anything. If\n"
             "it is interrupted, run it again. See docs/operating/migration.md.",
     .run = operator_migrate_adopt,
     .examples = "nomad operator migrate adopt -dry-run -snapshot nomad.snap\n"
                 "nomad operator migrate adopt -snapshot nomad.snap -first-server\n"
                 "nomad operator migrate adopt -undo"},
    {.name = "operator migrate check",
     .arguments = "[options] <address>|<archive>",
     .synopsis = "Check whether a Nomad cluster can be migrated",
     .help =
         "Reads a HashiCorp Nomad cluster from a server address or a snapshot archive, and reports each job\nin every "
         "namespace as \"runs\", \"differs\" or \"blocked\". Changes nothing. Requires a management\ntoken if ACLs are "
         "enabled.\n\nExits with 0 if everything can be migrated, 1 if the check failed or is incomplete, 2 if "
         "something\nblocks the migration, and 3 if something would behave differently after the migration.",
     .run = operator_migrate_check,
     .examples = "nomad operator migrate check http://127.0.0.1:4646\n"
                 "nomad operator migrate check -json backup.snap"},
    {.name = "operator migrate prepare",
     .arguments = "[options] <old address> [<file>]",
     .synopsis = "Pause a Nomad cluster and save its state",
     .help = "Checks a HashiCorp Nomad cluster like `operator migrate check`, and stops if something is blocked.\n"
             "Otherwise pauses the cluster's evaluation broker and makes it reject job registrations, so\n"
             "that it does not replace the allocations of moved machines. Its tasks keep running. Then saves its\n"
             "state to the file, if one is named. Requires a management token if ACLs are enabled.",
     .run = operator_migrate_prepare,
     .examples = "nomad operator migrate prepare http://127.0.0.1:4646 nomad.snap"},
    {.name = "operator migrate resume",
     .arguments = "[options] <old address>",
     .synopsis = "Resume a paused Nomad cluster",
     .help = "Undoes `operator migrate prepare`. Run it after all machines are back in the old cluster. It purges\n"
             "the periodic launches that have waited during the pause, because the new cluster has run them.",
     .run = operator_migrate_resume,
     .examples = "nomad operator migrate resume http://127.0.0.1:4646"},
    {.name = "operator migrate status",
     .arguments = "[options] <old address> <file>",
     .synopsis = "Show the progress of a migration",
     .help = "Compares this cluster with the old one, and with the snapshot that was imported. Shows which machines\n"
             "have moved, what has changed in the old cluster since the snapshot, and which jobs are held. The old\n"
             "cluster needs no leader. Requires a management token if ACLs are enabled.",
     .run = operator_migrate_status,
     .examples = "nomad operator migrate status http://10.0.0.3:4646 nomad.snap\n"
                 "nomad operator migrate status -release http://10.0.0.3:4646 nomad.snap"},
    {.name = "operator problems",
     .arguments = options,
     .synopsis = "Show what is wrong with jobs and nodes, by root cause",
     .help = "Lists the current problems of jobs and nodes with their causes, as the web UI's overview does (not in\n"
             "Nomad). Problems with one root cause are one entry. It covers all namespaces unless one is given.\n\n"
             "Exits with 2 if a problem is critical. It says what your token cannot read, and exits with 1 if that is\n"
             "the given namespace.",
     .run = operator_problems,
     .examples = "nomad operator problems\nnomad operator problems -namespace=shop -verbose\n"
                 "nomad operator problems -t '{{range .}}{{.Kind}} {{.JobCount}}{{println}}{{end}}'"},
    family("operator raft", "Manage Raft peers and inspect Raft data"),
    {.name = "operator raft info",
     .arguments = "[options] <path>",
     .synopsis = "Summarize the Raft data in a data directory",
     .help = "Shows the first and last index of a server's Raft log. The agent must be stopped. Reads this\n"
             "program's write-ahead log and snapshots, not the BoltDB file of HashiCorp's Nomad.",
     .run = raft_info,
     .asks = false},
    {.name = "operator raft list-peers",
     .arguments = options,
     .synopsis = "List the Raft peers",
     .help = "Lists the servers of the Raft configuration.",
     .run = raft_list_peers},
    {.name = "operator raft logs",
     .arguments = "[options] <path>",
     .synopsis = "Print the Raft log in a data directory as JSON",
     .help = "Prints the entries of a server's Raft log, one JSON object per line. The agent must be stopped.\n"
             "Reads only this program's write-ahead log format.",
     .run = raft_logs,
     .asks = false},
    {.name = "operator raft migrate-backend",
     .arguments = "[options] <path>",
     .synopsis = "Check that a data directory has a write-ahead log",
     .help = "In HashiCorp's Nomad, this moves the Raft log from BoltDB to a write-ahead log. This program\n"
             "always uses a write-ahead log, so the command only checks that the log is readable. Needs no\n"
             "agent.",
     .run = raft_migrate_backend,
     .asks = false},
    {.name = "operator raft peers-json",
     .arguments = "[options] <path>",
     .synopsis = "Generate a peers.json to recover from quorum loss",
     .help = "Prints the Raft peers recorded in a data directory in peers.json format. Use -keep to select "
             "the\nsurviving servers. To recover, stop those servers, save the output as server/raft/peers.json "
             "in\neach server's data directory, and start the servers again.",
     .run = raft_peers_json,
     .asks = false},
    {.name = "operator raft remove-peer",
     .arguments = options,
     .synopsis = "Remove a Raft peer",
     .help = "Removes a server from the Raft configuration by address or ID. Use it for failed servers that\n"
             "cannot leave gracefully.",
     .run = raft_remove_peer},
    {.name = "operator raft state",
     .arguments = "[options] <path>",
     .synopsis = "Print the state in a data directory as JSON",
     .help = "Rebuilds a server's state from its snapshot and Raft log, and prints its main tables. The agent\n"
             "must be stopped. Reads only this program's write-ahead log and snapshot formats.",
     .run = raft_state,
     .asks = false},
    {.name = "operator raft transfer-leadership",
     .arguments = options,
     .synopsis = "Transfer leadership to another server",
     .help = "Transfers leadership of the region to the voter with the given address or ID.",
     .run = raft_transfer_leadership},
    {.name = "operator rehearse",
     .arguments = "[options] [<scenario>]",
     .synopsis = "Simulate a failure or change on a copy of this cluster",
     .help = rehearse_help,
     .run = operator_rehearse,
     .examples = "nomad operator rehearse -kill meta.rack=r3 -expect recovered\n"
                 "nomad operator rehearse -run web.nomad -fails\n"
                 "nomad operator rehearse -survey"},
    {.name = "operator rebalance",
     .arguments = "[options] [<job>...]",
     .synopsis = "Move allocations to restore spread and affinities",
     .help =
         "Shows which allocations should move to restore spread and affinities, and why others stay (not in Nomad).\n"
         "Without arguments, it covers all service jobs of the namespace. With -apply, the servers make the moves\n"
         "at the pace of each group's migrate block. Groups with volumes or sticky disks never move.\n\n"
         "Exits with 2 if -apply could not complete every move.",
     .run = operator_rebalance,
     .examples = "nomad operator rebalance -namespace='*'\nnomad operator rebalance -apply web"},
    family("operator root", "Manage root encryption keys"),
    family("operator root keyring", "Manage the keys that encrypt variables and sign workload identities"),
    {.name = "operator root keyring list",
     .arguments = options,
     .synopsis = "List the root keys",
     .help = "Lists the root keys without their key material.",
     .run = operator_root_keyring_list},
    {.name = "operator root keyring remove",
     .arguments = "[options] <key ID>",
     .synopsis = "Remove a root key",
     .help = "Removes a root key that is neither active nor in use. Accepts a key ID or a unique prefix.",
     .run = operator_root_keyring_remove},
    {.name = "operator root keyring rotate",
     .arguments = options,
     .synopsis = "Rotate the root key",
     .help = "Generates a new root key. Requires -now or -prepublish. Existing variables remain readable.",
     .run = operator_root_keyring_rotate},
    family("operator scheduler", "Manage the scheduler configuration"),
    {.name = "operator scheduler get-config",
     .arguments = options,
     .synopsis = "Show the scheduler configuration",
     .help = "Shows the region's scheduler configuration.",
     .run = scheduler_get_config},
    {.name = "operator scheduler set-config",
     .arguments = options,
     .synopsis = "Update the scheduler configuration",
     .help = "Updates the region's scheduler configuration. Settings that are not specified keep their values.",
     .run = scheduler_set_config},
    family("operator snapshot", "Save, restore and inspect snapshots"),
    {.name = "operator snapshot inspect",
     .arguments = "[options] <file>",
     .synopsis = "Show the metadata of a snapshot file",
     .help = "Verifies a snapshot file and shows its Raft index and term. Needs no agent.",
     .run = snapshot_inspect,
     .asks = false},
    {.name = "operator snapshot redact",
     .arguments = "<file>",
     .synopsis = "Remove the root keys from a snapshot file",
     .help = "Removes the root key material from a snapshot file in place, so that its variables cannot be\n"
             "decrypted. ACL tokens and jobs remain. The file is no longer a full backup. Needs no agent.",
     .run = snapshot_redact,
     .asks = false},
    {.name = "operator snapshot restore",
     .arguments = "[options] <file>",
     .synopsis = "Restore the region's state from a snapshot",
     .help = "Restores a snapshot from `operator snapshot save` on all servers. The Raft peers do not change.\n"
             "Jobs registered after the snapshot are lost, and clients stop tasks that are not in the snapshot,\n"
             "so save the current state first. Periodic launches that were due since the snapshot are skipped.\n"
             "The command names those jobs, and the unfinished batch jobs, which may run again.\n\n"
             "A snapshot from HashiCorp's Nomad 1.9 to 2.1 is imported. Its allocations wait until their\n"
             "machines have moved. See docs/operating/migration.md.\n\n"
             "A large snapshot can take minutes. The cluster keeps working meanwhile.",
     .run = snapshot_restore},
    {.name = "operator snapshot save",
     .arguments = "[options] [<file>]",
     .synopsis = "Save a snapshot of the region's state",
     .help = "Saves the leader's state, including jobs, allocations, nodes and settings. The file is a gzipped\n"
             "tar archive of meta.json, state.bin and SHA256SUMS. state.bin uses this program's format, or the\n"
             "format of HashiCorp's Nomad 2.0 with -format nomad.",
     .run = snapshot_save},
    {.name = "operator snapshot state",
     .arguments = "[options] <file>",
     .synopsis = "Print the state in a snapshot file as JSON",
     .help = "Prints the main tables of a snapshot file as JSON. Needs no agent.",
     .run = snapshot_state,
     .asks = false},
    family("operator webhook", "Test the problem webhook"),
    {.name = "operator webhook test",
     .arguments = options,
     .synopsis = "Send a test message to the problem webhook",
     .help = "Makes the leader send a test message to telemetry.problem_webhook_url and a heartbeat to\n"
             "telemetry.problem_heartbeat_url, and shows the responses (not in Nomad). Every server can become\n"
             "the leader, so test the others with -server.\n\n"
             "Exits with 2 if a receiver has not accepted its request.",
     .run = operator_webhook_test,
     .examples = "nomad operator webhook test\nnomad operator webhook test -server=server-2"},
};

}  // namespace

std::span<const Command> operator_family() { return operator_commands; }

}  // namespace agent::cli

#include "agent/cli/cluster/commands.hpp"

#include <fmt/format.h>
#include "agent/cli/families/families.hpp"
#include "agent/cli/output/columns.hpp"
#include "agent/cli/output/times.hpp"
#include "core/base/text.hpp"
#include "core/trust/invitation.hpp"

namespace agent::cli::cluster {

std::expected<Json, ApiError> new_join_token(Api& api, bool is_server, std::int64_t uses, core::Duration ttl) {
  const Json body =
      boost::json::object{{"Role", is_server ? "server" : "client"}, {"MaxUses", uses}, {"TTL", ttl.count()}};
  return api.put("/v1/cluster/tokens", {}, &body);
}

namespace {

std::string expiry_of(Call& call, const Json& row) {
  const std::int64_t time = parse_time(text(row, "ExpirationTime")).value_or(0);
  return format_time(time) + (time <= call.io().now() ? " (expired)" : "");
}

int join_token_create(Call& call) {
  bool is_server = false;
  std::int64_t uses = 0;
  core::Duration ttl = default_token_ttl;
  call.flags.add("server", is_server, "Create a token for servers. It gives full control of the cluster.")
      .add("ttl", ttl, "Time until the token expires. Default 12h.")
      .add("uses", uses, "Number of machines that can join with it. Default: one server, or any number of clients.");
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto token = new_join_token(call.api(), is_server, uses, ttl);
  return token ? call.print(*token, text(*token, "Token"))
               : call.fail("Error creating the join token: " + token.error().text);
}

int join_token_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto tokens = call.api().get("/v1/cluster/tokens");
  if (!tokens) return call.fail("Error listing join tokens: " + tokens.error().text);
  std::vector<Row> rows{{"ID", "Role", "Uses", "Expires"}};
  for (const Json& one : items(*tokens))
    rows.push_back({text(one, "ID"), text(one, "Role"),
                    std::to_string(number(one, "Uses")) +
                        (number(one, "MaxUses") == 0 ? "" : fmt::format(" of {}", number(one, "MaxUses"))),
                    expiry_of(call, one)});
  return call.print(*tokens, rows.size() == 1 ? "No join tokens" : format_table(rows));
}

int join_token_revoke(Call& call) {
  if (!call.parse_one("<id>")) return call.exit();
  const auto whole = core::trust::parse_invitation(call.args[0]);
  const std::string id = whole ? core::trust::token_of(whole->secret).id : call.args[0];
  if (const auto done = call.api().remove("/v1/cluster/token/" + url_escaped(id)); !done)
    return call.fail("Error revoking the join token: " + done.error().text);
  call.output("Revoked the join token " + id);
  return 0;
}

int machine_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  const auto machines = call.api().get("/v1/cluster/members");
  if (!machines) return call.fail("Error listing the members: " + machines.error().text);
  std::vector<Row> rows{{"Name", "Role", "Key", "CA", "Certificate Expires", "Status"}};
  for (const Json& one : items(*machines))
    rows.push_back({text(one, "Name"), text(one, "Role") + (truth(one, "Leaving") ? " (leaving)" : ""),
                    limit(text(one, "KeyID"), 12), std::to_string(number(one, "Generation")), expiry_of(call, one),
                    text(one, "Status")});
  std::sort(rows.begin() + 1, rows.end());
  return call.print(*machines, format_table(rows));
}

std::vector<std::string> trusted_certificates(const Json& about) {
  std::vector<std::string> out;
  for (const Json& one : items(about, "Authorities"))
    if (!truth(one, "Retired")) out.push_back(text(one, "Certificate"));
  return out;
}

int authority_show(Call& call) {
  if (!call.parse_flags_only()) return call.exit();
  const auto about = call.api().get("/v1/cluster/ca");
  if (!about) return call.fail("Error reading the CA: " + about.error().text);
  call.output(core::base::trimmed(join(trusted_certificates(*about), "")));
  return 0;
}

int authority_rotate(Call& call) {
  constexpr int max_polls = 1200;
  if (!call.parse_flags_only()) return call.exit();
  if (const auto done = call.api().put("/v1/cluster/ca/rotate"); !done)
    return call.fail("Error replacing the CA: " + done.error().text);
  call.output("Created a new CA. The servers are renewing all certificates, also if you interrupt this command");
  for (int poll = 0; poll < max_polls; ++poll, call.io().sleep(500'000'000)) {
    if (trusted_certificates(call.api().get("/v1/cluster/ca").value_or(Json())).size() != 1) continue;
    call.output(
        "The old CA is retired. Programs that have its certificate keep working; `nomad cluster ca show` prints the "
        "new one");
    return 0;
  }
  return call.fail("Error: the old CA is not retired yet; see `nomad cluster members`");
}

constexpr Command cluster_commands[] = {
    family("cluster", "Create and manage a secure cluster"),
    family("cluster ca", "Manage the cluster's CA"),
    {.name = "cluster ca rotate",
     .arguments = options,
     .synopsis = "Replace the CA",
     .help = "Creates a new CA, renews all certificates and retires the old CA, without a restart. Machines that\n"
             "are off get their certificate when they return.",
     .run = authority_rotate},
    {.name = "cluster ca show",
     .arguments = options,
     .synopsis = "Print the CA certificate",
     .help = "Prints the trusted CA certificates in PEM, for programs such as Prometheus and curl.",
     .run = authority_show},
    {.name = "cluster init",
     .arguments = options,
     .synopsis = "Create a secure cluster on this machine",
     .help = "Makes this machine the first server and client of a cluster with TLS, gossip encryption, ACLs, DNS,\n"
             "metrics and backups. Starts the service, connects the CLI, and prints join tokens. It can be run\n"
             "again.",
     .run = init,
     .asks = false},
    {.name = "cluster join",
     .arguments = options,
     .synopsis = "Add this machine to a cluster",
     .help = "Creates a key, gets a certificate for it with a join token, and starts the service. It can be run\n"
             "again with the same token. On a copy of a member's disk, -name makes it a new member.",
     .run = join_cluster,
     .asks = false,
     .examples = "nomad cluster join -server\nnomad cluster join -token-file token.txt"},
    {.name = "cluster leave",
     .arguments = "[options] <name>",
     .synopsis = "Drain and remove a machine",
     .help = "Drains the machine, removes it and revokes its key, also if it is dead. Refuses to remove a server\n"
             "that the quorum needs. After a server's removal, the others replace the gossip key. On that machine\n"
             "itself, it also does what `cluster reset` does.",
     .run = leave},
    {.name = "cluster members",
     .arguments = options,
     .synopsis = "List the cluster's machines",
     .help = "Lists the machines whose keys are admitted, whether they run or not. The status is that of the\n"
             "machine's node, or `no node`, `server only`, `not a peer` (of Raft) or `leaving`.",
     .run = machine_list},
    {.name = "cluster move",
     .arguments = options,
     .synopsis = "Give this member a new address or new hardware",
     .help = "Stores this machine's ID and address, and restarts the service. It is needed for an address on another\n"
             "network, and for a disk in another machine. The previous machine must never run again.",
     .run = move_machine,
     .asks = false,
     .examples = "nomad cluster move -advertise 10.1.0.5"},
    {.name = "cluster recover",
     .arguments = options,
     .synopsis = "Recover a cluster that has lost its quorum",
     .help = "Makes this server the only one, with its own state, and starts it. Refuses while the cluster has a\n"
             "leader. The other servers stop writing when they meet it, and keep their state.",
     .run = recover,
     .asks = false},
    {.name = "cluster rejoin",
     .arguments = options,
     .synopsis = "Return this server to a recovered cluster",
     .help = "On a server that has stopped because the cluster was recovered or restored elsewhere: moves its\n"
             "state aside, and starts it. It then copies the cluster's state.",
     .run = rejoin,
     .asks = false},
    {.name = "cluster reset",
     .arguments = options,
     .synopsis = "Delete this machine's membership",
     .help = "Stops the service, and deletes this machine's key, server state and cluster configuration. Host\n"
             "volumes and backups stay. It does not tell the cluster: use `cluster leave` first.",
     .run = reset,
     .asks = false},
    {.name = "cluster restore",
     .arguments = "[options] <file>",
     .synopsis = "Recover a cluster that has lost its servers",
     .help = "Makes this machine the only server of the cluster in a backup, and starts it. Clients reconnect and\n"
             "keep the tasks that the backup knows. Refuses while the cluster has a leader. An existing server\n"
             "state is moved aside; `cluster recover` keeps it instead. Periodic launches that were due since\n"
             "the backup are skipped, and their jobs are named.",
     .run = restore,
     .asks = false,
     .examples = "nomad cluster restore -check backup.snap\nnomad cluster restore backup.snap"},
    family("cluster token", "Manage join tokens"),
    {.name = "cluster token create",
     .arguments = options,
     .synopsis = "Create a join token",
     .help = "Prints a token for `cluster join`. It cannot be shown again.",
     .run = join_token_create},
    {.name = "cluster token list",
     .arguments = options,
     .synopsis = "List the join tokens",
     .help = "Lists the join tokens, without their secrets.",
     .run = join_token_list},
    {.name = "cluster token revoke",
     .arguments = "[options] <id>",
     .synopsis = "Revoke a join token",
     .help = "Deletes a join token. Machines that have joined with it stay.",
     .run = join_token_revoke},
};

}  // namespace

std::span<const Command> cluster_family() { return cluster_commands; }

}  // namespace agent::cli::cluster

// `cluster init` and `cluster restore` build the first server's state before it starts. So it never listens without
// ACLs, and no client meets a cluster that lacks its allocations.
#include <fmt/format.h>
#include <filesystem>
#include <set>
#include "agent/cli/cluster/commands.hpp"
#include "agent/cli/cluster/machine.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/migrate/seed.hpp"
#include "agent/cli/setup/certificates.hpp"
#include "core/base/base64.hpp"
#include "core/base/release.hpp"
#include "core/base/text.hpp"
#include "core/crypto/certificate.hpp"
#include "core/server/archive/restore_commands.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/invitation.hpp"

namespace agent::cli::cluster {
namespace {

namespace state = core::state;
namespace trust = core::trust;

// While this file exists, the credentials belong to no cluster that has ever run.
constexpr const char* unfinished_file = "unfinished";

std::string random_uuid() {
  std::string out = core::base::hex_of_bytes(random_secret().substr(0, 16));
  for (const std::size_t at : {8U, 13U, 18U, 23U}) out.insert(at, "-");
  return out;
}

struct Foundation {
  state::State restored;  // from a backup, if any
  state::SetClusterTrust trust;
};

// Makes this machine a server of the cluster, in the place of any member with its name or key.
Done found(Call& call, Machine& machine, core::model::ClusterMember own, Foundation foundation) {
  const core::WallTime now{call.io().now()};
  state::SetClusterTrust& first = foundation.trust;
  if (Done issued = trust::certify(first.trust, own, random_secret(), now); !issued) return issued;
  const auto token = trust::give_token(own, random_uuid(), random_uuid(), now);
  std::vector<state::Command> removals;
  for (const core::model::ClusterMember& other : first.members) {
    const bool is_revoked =
        std::ranges::count(first.trust.revoked, other.key_id, &core::model::RevokedKey::key_id) != 0;
    if (other.key_id != own.key_id && (other.name == own.name || is_revoked))
      removals.emplace_back(state::RemoveMember{other.key_id});
    if (other.key_id == own.key_id)
      removals.emplace_back(state::DeleteRows{{{state::AclTokenRecord{std::make_shared<core::model::AclToken>(
                                                  core::model::AclToken{.accessor_id = other.accessor_id})}}},
                                              now});
  }
  std::erase_if(first.members, [&](const auto& other) { return other.key_id == own.key_id; });
  std::vector<state::Command> commands;
  if (foundation.restored.index() == 0) commands.emplace_back(state::BootstrapAcl{token, 0, now});
  commands.emplace_back(first);
  commands.insert(commands.end(), removals.begin(), removals.end());
  commands.emplace_back(state::AddMember{own, token, now});

  state::State& built = foundation.restored;
  built.raise_level({core::server::known_level(0), NOMAD_VERSION});
  for (const state::Command& command : commands)
    if (state::Applied applied = built.apply(built.log_index() + 1, command); !applied.error.empty())
      return std::unexpected(std::move(applied.error));
  Done done = machine.store(trust::credentials_of(built, own), first.trust.gossip_key, token.secret_id);
  if (done) done = migrate::write_seed(migrate::seed_of(built, own.rpc_address), machine.server_dir());
  if (done) call.output(fmt::format("Wrote {} (the cluster's state, with its CA)", machine.server_dir()));
  return done;
}

std::expected<core::model::ClusterMember, std::string> first_server(Call& call, Machine& machine) {
  if (std::string why = trust::clock_problem({call.io().now()}); !why.empty()) return std::unexpected(std::move(why));
  const auto request = machine.request(true, "", std::nullopt);
  return request ? trust::read_join_request(*request) : std::unexpected(request.error());
}

Done start_and_invite(Call& call, Machine& machine) {
  const auto runs = machine.start();
  if (!runs) return std::unexpected(runs.error());
  if (!*runs) {
    call.output("Then get a token for other machines with: nomad cluster token create [-server]");
    return {};
  }
  Api api = machine.api();
  const auto server = new_join_token(api, true, 2);
  const auto client = new_join_token(api, false, 0);
  if (!server || !client)
    return std::unexpected("the cluster runs, but no join token was created: " +
                           (server ? client : server).error().text);
  call.output(fmt::format(
      "\nThe cluster runs at {}. These tokens are secret, and valid for {} hours.\n\n"
      "To add two servers, run `nomad cluster join -server` on each and enter:\n\n  {}\n\n"
      "To add clients, run `nomad cluster join` on each and enter:\n\n  {}\n\nOpen the web UI with `nomad ui`.",
      api.options().address, default_token_ttl / std::chrono::hours(1), text(*server, "Token"),
      text(*client, "Token")));
  return {};
}

Done create_cluster(Call& call, Machine& machine, core::Duration certificate_ttl) {
  if (Done read = machine.read(); !read) return read;
  const bool is_founded = machine.credentials() && file_exists({}, machine.server_dir());
  if (!is_founded && machine.credentials() && !file_exists({}, machine.path(unfinished_file)))
    return std::unexpected(
        "this machine belongs to a cluster. To create another, run `nomad cluster reset` first; to recover lost "
        "servers, see `nomad cluster restore`");
  if (Done unused = is_founded ? Done() : machine.require_unused(); !unused) return unused;
  const auto own = first_server(call, machine);
  if (!own) return std::unexpected(own.error());
  if (is_founded) {
    call.output("This machine is a server already. Its files stay as they are.");
  } else {
    core::model::ClusterTrust trusted{.region = machine.config().region,
                                      .certificate_ttl = certificate_ttl,
                                      .gossip_key = core::base::to_base64(random_secret())};
    trust::add_authority(trusted, random_secret(), {call.io().now()});
    Done done = machine.write(unfinished_file, "");
    if (done) done = found(call, machine, *own, {{}, {std::move(trusted)}});
    if (!done) return done;
  }
  std::error_code ignored;
  std::filesystem::remove(machine.path(unfinished_file), ignored);
  return start_and_invite(call, machine);
}

// Join tokens are left out, because they may have been used since.
std::expected<Foundation, std::string> read_backup(Call& call, const std::string& path) {
  const auto file = open_packed_file(call.io(), path);
  if (!file) return std::unexpected(file.error());
  Foundation out;
  out.restored.raise_level({core::server::known_level(0), NOMAD_VERSION});
  core::model::ClusterTrust& trusted = out.trust.trust;
  core::server::RestoreCommands source(*file, {random_uuid(), 1 << 20, {call.io().now()}, 0, 0});
  while (!source.is_done()) {
    source.run();
    const auto parts = source.take();
    if (!parts) return std::unexpected(parts.error());
    for (const auto& part : *parts) {
      if (auto applied = out.restored.apply(out.restored.log_index() + 1, *part); !applied.error.empty())
        return std::unexpected(std::move(applied.error));
      for (const state::SnapshotEntry& entry : core::base::get<state::RestoreSnapshot>(*part).entries) {
        if (const auto* const row = core::base::get_if<state::ClusterTrustRecord>(&entry.record)) trusted = *row->trust;
        if (const auto* const row = core::base::get_if<state::ClusterMemberRecord>(&entry.record))
          out.trust.members.push_back(*row->member);
      }
    }
  }
  if (trusted.authorities.empty() || trusted.authorities.back().key.empty())
    return std::unexpected(
        "it has no CA key, because it is redacted or not from a managed cluster. To load its jobs into a new cluster, "
        "use `nomad cluster init` and `nomad operator snapshot restore`");
  trusted.modify_index = 0;
  trusted.servers.clear();
  trusted.readmits = true;
  return out;
}

Done require_no_leader(Call& call, const Machine& machine, const state::SetClusterTrust& saved) {
  std::set<std::string> addresses;
  for (const auto& member : saved.members)
    if (member.server) addresses.insert(member.http_address);
  if (machine.credentials())
    for (const auto& server : machine.credentials()->servers) addresses.insert(server.http_address);
  for (const std::string& address : addresses) {
    // Nothing secret is sent, and the answer can only prevent the restore.
    Api api(call.io(),
            {.address = "https://" + address, .tls = {.skip_verify = true}, .patience = std::chrono::seconds(2)});
    if (const auto leader = api.get("/v1/status/leader"); leader && !text(*leader).empty())
      return std::unexpected(
          fmt::format("the server at {} has a leader, so this would create a second cluster. To take a running cluster "
                      "back to a backup, use `nomad operator snapshot restore`",
                      address));
  }
  return {};
}

Done restore_cluster(Call& call, Machine& machine, const std::string& path) {
  if (Done read = machine.read(); !read) return read;
  auto saved = read_backup(call, path);
  if (!saved) return std::unexpected(path + ": " + saved.error());
  core::model::ClusterTrust& trusted = saved->trust.trust;
  if (const auto& known = machine.credentials()) {
    if (std::ranges::none_of(trusted.authorities, [&](const auto& one) {
          return core::crypto::chain_problem(known->certificate, one.certificate).empty();
        }))
      return std::unexpected(
          path + " is from another cluster than this machine; to use it anyway, run `nomad cluster reset` first");
    // This machine may know of revocations that came after the backup.
    for (const std::string& key_id : known->revoked)
      trusted.revoked.push_back({key_id, trusted.authorities.back().generation});
    trusted.gossip_key = read_file({}, machine.path(trust::gossip_key_file)).value_or(trusted.gossip_key);
  }
  if (Done alone = require_no_leader(call, machine, saved->trust); !alone) return alone;
  const auto own = first_server(call, machine);
  if (Done stopped = own ? machine.stop() : std::unexpected(own.error()); !stopped) return stopped;
  if (file_exists({}, machine.server_dir())) {
    const std::string aside = fmt::format("{}.before-restore-{}", machine.server_dir(), call.io().now() / 1'000'000);
    std::error_code error;
    std::filesystem::rename(machine.server_dir(), aside, error);
    if (error) return std::unexpected(fmt::format("move {}: {}", machine.server_dir(), error.message()));
    call.output("Moved the previous state to " + aside);
  }
  if (std::ranges::count(saved->trust.members, own->rpc_address, &core::model::ClusterMember::rpc_address) == 0)
    call.warn(fmt::format(
        "Warning: no server had the address {}, so the clients cannot find this one. Add it to their client.servers",
        own->rpc_address));
  if (Done founded = found(call, machine, *own, std::move(*saved)); !founded) return founded;
  call.output(
      "Other servers come back by themselves once their `server` folder is empty. Remove machines that are gone "
      "with\n`nomad cluster leave NAME`, also any that you removed after this backup.");
  return start_and_invite(call, machine);
}

}  // namespace

int init(Call& call) {
  Machine machine(call, true);
  core::Duration ttl = trust::default_certificate_ttl;
  call.flags.add("certificate-ttl", ttl,
                 "Lifetime of the machines' certificates, from 1m to 8760h. Default 2160h (90 days).");
  if (!call.parse_flags_only()) return call.exit();
  if (ttl < std::chrono::minutes(1) || ttl > std::chrono::days(365))
    return call.usage("-certificate-ttl must be from 1m to 8760h");
  return exit_code(call, create_cluster(call, machine, ttl));
}

int restore(Call& call) {
  Machine machine(call, true);
  if (!call.parse_one("<file>")) return call.exit();
  return exit_code(call, restore_cluster(call, machine, call.args[0]));
}

}  // namespace agent::cli::cluster

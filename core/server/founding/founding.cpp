#include "core/server/founding/founding.hpp"

#include <algorithm>
#include "core/base/base64.hpp"
#include "core/base/release.hpp"
#include "core/base/text.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/describe/hash.hpp"
#include "core/server/archive/restore_commands.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/founding/stored_state.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/gossip_keys.hpp"

namespace core::server {
namespace {

// Clients and blocking queries have seen indexes that the backup lacks, and must not take new writes for those.
constexpr std::uint64_t indexes_left_to_lost_writes = 10'000'000;
// They have seen still higher ones if something was restored since the backup, so each generation has its own range.
constexpr std::uint64_t indexes_per_generation = 1'000'000'000;
constexpr std::size_t max_witness_clients = 5;

std::string founding_secret(const Founder& founder, std::string_view purpose) {
  return crypto::derive(founder.secret, "", purpose, crypto::key_bytes);
}

std::string founding_uuid(const Founder& founder, std::string_view purpose) {
  std::string out = base::hex_of_bytes(founding_secret(founder, purpose).substr(0, 16));
  for (const std::size_t at : {8U, 13U, 18U, 23U}) out.insert(at, "-");
  return out;
}

// A reinstalled machine has a new node, which must not wait for the former one to be found dead.
state::DeregisterNodes purge_of_former_nodes(const Founder& founder, const state::State& state) {
  Rng rng(describe::hash_of(founding_secret(founder, "evaluations")));
  state::DeregisterNodes out{{}, {}, founder.now};
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->name != founder.member.name || node->id == founder.node_id) return true;
    out.node_ids.push_back(node->id);
    std::ranges::move(evaluations_of_node(state, *node, model::EvalTrigger::node_update, {{}, founder.now}, rng),
                      std::back_inserter(out.evals));
    return true;
  });
  return out;
}

state::DeleteRows removal_of_token(const model::ClusterMember& server, WallTime now) {
  const auto token = std::make_shared<model::AclToken>(model::AclToken{.accessor_id = server.accessor_id});
  return {{{state::AclTokenRecord{token}}}, now};
}

std::expected<Founded, std::string> found_on(const Founder& founder, Backup backup) {
  model::ClusterMember own = founder.member;
  model::ClusterTrust& trust = backup.trust;
  state::State& built = backup.restored;
  // Servers that are left behind get the new key only when they return as members.
  trust::set_gossip_keys(trust, {base::to_base64(founding_secret(founder, "gossip"))});
  trust.gossip_keyring_exposed = false;
  trust.servers.clear();
  trust.modify_index = 0;
  if (auto issued = trust::certify(trust, own, founding_secret(founder, "certificate"), founder.now); !issued)
    return std::unexpected(std::move(issued.error()));
  const model::AclToken token =
      trust::give_token(own, founding_uuid(founder, "accessor"), founding_uuid(founder, "token"), founder.now);

  std::vector<state::Command> commands;
  if (built.index() == 0) commands.emplace_back(state::BootstrapAcl{token, 0, founder.now});
  state::SetClusterTrust first{trust, backup.members};
  std::erase_if(first.members, [&](const model::ClusterMember& other) { return other.key_id == own.key_id; });
  commands.emplace_back(std::move(first));
  for (const model::ClusterMember& other : backup.members) {
    const bool is_revoked = std::ranges::count(trust.revoked, other.key_id, &model::RevokedKey::key_id) != 0;
    if (other.key_id == own.key_id)
      commands.emplace_back(removal_of_token(other, founder.now));
    else if (replaces(founder, other) || is_revoked)
      commands.emplace_back(state::RemoveMember{other.key_id});
  }
  commands.emplace_back(state::AddMember{own, token, founder.now});
  if (auto purge = purge_of_former_nodes(founder, built); !purge.node_ids.empty())
    commands.emplace_back(std::move(purge));

  built.raise_level({known_level(0), NOMAD_VERSION});
  const std::uint64_t first_index = trust.generation.number * indexes_per_generation;
  for (const state::Command& command : commands)
    if (auto applied = built.apply(std::max(built.log_index() + 1, first_index), command); !applied.error.empty())
      return std::unexpected(std::move(applied.error));
  const std::string server_id = founding_uuid(founder, "server");
  Founded out{trust::credentials_of(built, own),
              trust.gossip_key,
              token.secret_id,
              server_id,
              first_snapshot(built, server_id, own.rpc_address),
              trust.generation};
  out.credentials.newest_generation = trust.generation.number;
  return out;
}

}  // namespace

// A member that recovers may merely have swapped addresses with another one.
bool replaces(const Founder& founder, const model::ClusterMember& other) {
  const model::ClusterMember& own = founder.member;
  return other.key_id == own.key_id || other.name == own.name ||
         (!founder.credentials && other.server && other.rpc_address == own.rpc_address);
}

std::expected<Founded, std::string> found_cluster(const Founder& founder, model::ClusterTrust settings) {
  trust::add_authority(settings, founding_secret(founder, "authority"), founder.now);
  return found_on(founder, {{}, std::move(settings), {}});
}

// Join tokens are left out, because they may have been used since.
std::expected<Backup, std::string> open_backup(const PackedBytes& archive, WallTime now) {
  Backup out;
  out.restored.raise_level({known_level(0), NOMAD_VERSION});
  RestoreCommands source(archive, {"backup", 1 << 20, now, 0, {}});
  while (!source.is_done()) {
    source.run();
    const auto parts = source.take();
    if (!parts) return std::unexpected(parts.error());
    for (const auto& part : *parts) {
      for (const state::SnapshotEntry& entry : base::get<state::RestoreSnapshot>(*part).entries) {
        if (const auto* const head = base::get_if<state::SnapshotHead>(&entry.record)) out.index = head->index;
        if (const auto* const row = base::get_if<state::ClusterTrustRecord>(&entry.record)) out.trust = *row->trust;
        if (const auto* const row = base::get_if<state::ClusterMemberRecord>(&entry.record))
          out.members.push_back(*row->member);
      }
      const std::uint64_t index = std::max(out.restored.log_index() + 1, out.index + indexes_left_to_lost_writes);
      if (auto applied = out.restored.apply(index, *part); !applied.error.empty())
        return std::unexpected(std::move(applied.error));
    }
  }
  out.doubtful_rows = source.jobs().doubtful_rows();
  if (out.trust.authorities.empty() || out.trust.authorities.back().key.empty())
    return std::unexpected(
        "it has no CA key, because it is redacted or not from a managed cluster. To load its jobs into a new cluster, "
        "use `nomad cluster init` and `nomad operator snapshot restore`");
  return out;
}

bool is_of_cluster(const trust::Credentials& credentials, const Backup& backup) {
  // A machine that was off while the CA was replaced many times is still known by its key.
  return std::ranges::count(backup.members, credentials.key_id, &model::ClusterMember::key_id) != 0 ||
         std::ranges::any_of(backup.trust.authorities, [&](const model::CertificateAuthority& one) {
           return crypto::chain_problem(credentials.certificate, one.certificate).empty();
         });
}

std::vector<std::string> witnesses(const Backup& backup, const std::optional<trust::Credentials>& credentials) {
  std::vector<std::string> out;
  const auto add = [&](std::string_view address) {
    if (!address.empty() && std::ranges::count(out, address) == 0) out.emplace_back(address);
  };
  if (credentials)
    for (const trust::TrustedServer& server : credentials->servers) add(server.http_address);
  for (const model::ClusterMember& member : backup.members)
    if (member.server) add(member.http_address);
  const std::size_t limit = out.size() + max_witness_clients;
  backup.restored.nodes("", [&](const state::Ref<model::Node>& node) {
    if (node->status == model::NodeStatus::ready) add(node->http_addr);
    return out.size() < limit;
  });
  return out;
}

std::uint64_t newest_generation(const Founder& founder, const Backup& backup) {
  std::uint64_t newest = backup.trust.generation.number;
  if (const auto& known = founder.credentials)
    newest = std::max({newest, known->newest_generation, trust::Peer(known->certificate).generation.number});
  for (const std::string& chain : founder.witnessed)
    if (is_of_cluster({.certificate = chain}, backup)) newest = std::max(newest, trust::Peer(chain).generation.number);
  return newest;
}

std::expected<Founded, std::string> begin_generation(const Founder& founder, Backup backup) {
  model::ClusterTrust& trust = backup.trust;
  const std::uint64_t newest = newest_generation(founder, backup);
  std::vector<std::string> former = std::exchange(trust.former_servers, {});
  // This machine may know of servers and revocations that came after the backup.
  if (const auto& known = founder.credentials) {
    for (const trust::TrustedServer& server : known->servers) former.push_back(server.rpc_address);
    for (const std::string& key_id : known->revoked)
      if (std::ranges::count(trust.revoked, key_id, &model::RevokedKey::key_id) == 0)
        trust.revoked.push_back({key_id, trust.authorities.back().generation});
  }
  for (model::ClusterMember& member : backup.members) {
    if (member.server) former.push_back(member.rpc_address);
    member.renew_time = WallTime{0};  // its certificate must name the new generation
  }
  for (const std::string& address : former)
    if (address != founder.member.rpc_address && std::ranges::count(trust.former_servers, address) == 0)
      trust.former_servers.push_back(address);
  trust.generation = {newest + 1, base::hex_of_bytes(founding_secret(founder, "generation").substr(0, 16))};
  trust.generation_time = founder.now;
  trust.readmits = true;
  return found_on(founder, std::move(backup));
}

std::expected<Founded, std::string> found_copy(const Founder& founder, Backup backup) {
  for (const model::ClusterMember& member : std::exchange(backup.members, {}))
    if (member.server) backup.restored.apply(backup.restored.log_index() + 1, removal_of_token(member, founder.now));
  backup.trust = {.region = backup.trust.region, .certificate_ttl = backup.trust.certificate_ttl};
  trust::add_authority(backup.trust, founding_secret(founder, "authority"), founder.now);
  return found_on(founder, std::move(backup));
}

std::expected<void, std::string> try_backup(Backup backup, WallTime now) {
  // Only a server's row has the addresses that a founder needs.
  const auto server = std::ranges::find(backup.members, true, &model::ClusterMember::server);
  if (server == backup.members.end()) return std::unexpected("it has no servers");
  Founder founder{*server, std::string(crypto::key_bytes, '\0'), now};
  founder.member.token_id.clear();
  auto founded = begin_generation(founder, std::move(backup));
  if (!founded) return std::unexpected(founded.error());
  world::DirectoryRead snapshots;
  snapshots.files.push_back(std::move(founded->snapshot));
  const auto state = stored_state({}, snapshots);
  if (!state) return std::unexpected(state.error());
  return {};
}

}  // namespace core::server

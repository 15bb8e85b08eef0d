#include "core/server/leader/certificates.hpp"

#include <algorithm>
#include <set>

#include "core/crypto/seal.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/trust/authority.hpp"

namespace core::server {
namespace {

constexpr std::string_view certificates_key = "trust";
// Signing takes milliseconds on the event loop. With the gathering window, a new CA reaches 20 machines a second.
constexpr std::size_t renewals_per_write = 5;
// Time for the agents to fetch their new certificates. An agent that misses it is still known by its key.
constexpr Duration retirement_delay = 5s;
constexpr Duration expired_token_kept = 24h;  // so that its user is told what is wrong

// A restore brings back the nodes of removed machines, and a node's secret is a credential. After the loss of all
// servers, a node that is newer than the backup may not have been readmitted yet.
state::DeregisterNodes purge_of_strangers(Leader& leader, const model::ClusterTrust& trust, Now now) {
  std::set<std::string> names;
  leader.state().rows<state::ClusterMembers>("", [&](const auto& member) {
    names.insert(member->name);
    return true;
  });
  state::DeregisterNodes out{{}, {}, now.wall};
  leader.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (names.contains(node->name) || (trust.readmits && node->create_index > trust.modify_index)) return true;
    out.node_ids = {node->id};
    out.evals = evaluations_of_node(leader.state(), *node, model::EvalTrigger::node_update, now, leader.rng());
    return false;
  });
  return out;
}

}  // namespace

std::string certificate_secret(Leader& leader) {
  const std::string salt = leader.rng().uuid();
  return crypto::derive(leader.config().keyring.secret.data + salt, salt, "certificate", crypto::key_bytes);
}

void Certificates::all_keys(VisitKey visit) {
  if (trust::trust_of(state()) != nullptr || leader().config().founders != nullptr) visit(certificates_key);
}

void Certificates::keys_of(const state::Touched& row, VisitKey visit) {
  using enum state::Table;
  if (row.table == cluster_trust || row.table == cluster_members || row.table == join_tokens || row.table == nodes)
    all_keys(visit);
}

Decision Certificates::decide(Now now, const std::string& /*key*/, Memory& memory) {
  const auto stored = trust::trust_of(state());
  if (stored == nullptr) return {.commands = {*leader().config().founders}};
  model::ClusterTrust trust = *stored;
  Decision out;
  const auto has_come = [&](WallTime time) {
    if (time > now.wall) out.set_alarm(time);
    return time <= now.wall;
  };
  if (has_come(trust.authorities.back().create_time + trust::authority_replaced_after)) {
    trust::add_authority(trust, certificate_secret(leader()), now.wall);
    return {.commands = {state::SetClusterTrust{std::move(trust)}}};
  }

  auto& retire_at = memory.as<std::optional<Instant>>();
  state::RenewCertificates renewal;
  state().rows<state::ClusterMembers>("", [&](const state::Ref<model::ClusterMember>& row) {
    if (row->generation != trust.authorities.back().generation)
      retire_at.reset();
    else if (!has_come(row->renew_time))
      return true;
    model::ClusterMember member = *row;
    if (trust::certify(trust, member, certificate_secret(leader()), now.wall))
      renewal.members.push_back(std::move(member));
    else
      out.again = now.instant + longest_wait;
    return renewal.members.size() < renewals_per_write;
  });
  if (!renewal.members.empty()) return {.commands = {std::move(renewal)}};

  if (std::ranges::count(trust.authorities, false, &model::CertificateAuthority::retired) > 1) {
    if (!retire_at) retire_at = now.instant + retirement_delay;
    out.again = *retire_at;
    if (now.instant < *retire_at) return out;
    trust::retire_old_authorities(trust);
    return {.commands = {state::SetClusterTrust{std::move(trust)}}};
  }
  retire_at.reset();
  if (auto purge = purge_of_strangers(leader(), trust, now); !purge.node_ids.empty())
    return {.commands = {std::move(purge)}};
  state::DeleteRows expired{{}, now.wall};
  state().rows<state::JoinTokens>("", [&](const state::Ref<model::JoinToken>& token) {
    if (has_come(token->expiration_time + expired_token_kept)) expired.rows.push_back({state::JoinTokenRecord{token}});
    return true;
  });
  if (!expired.rows.empty()) out.commands.emplace_back(std::move(expired));
  return out;
}

}  // namespace core::server

#include "core/server/leader/certificates.hpp"

#include <algorithm>
#include <set>
#include "core/crypto/seal.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/trust/authority.hpp"

namespace core::server {
namespace {

// Signing takes milliseconds on the event loop, so a new CA reaches at most 20 machines a second.
constexpr std::size_t renewals_per_write = 5;
constexpr Duration certificates_pause = 250ms;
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

void Certificates::begin(Now now, Effects& /*effects*/) {
  changed_at_ = now.instant;
  if (trust::trust_of(leader_.state()) != nullptr || leader_.config().founders != nullptr) look_at_ = now.instant;
}

void Certificates::applied(Now now, const state::Command& command, const state::Applied& /*result*/,
                           Effects& /*effects*/) {
  if (base::holds_alternative<state::SetClusterTrust>(command)) look_at_ = now.instant;
}

void Certificates::wake(Now now, Effects& effects) {
  if (now.instant < deadline()) return;
  look_at_ = now.instant + longest_wait;
  std::optional<state::Command> command;
  if (const auto trust = trust::trust_of(leader_.state()))
    command = next_change(now, *trust);
  else if (leader_.config().founders != nullptr)
    command = *leader_.config().founders;
  if (!command) return;
  is_writing_ = true;
  const auto written = [this](Now at, const Outcome&, Effects&) {
    is_writing_ = false;
    look_at_ = at.instant + certificates_pause;
  };
  leader_.propose(now, std::move(*command), {.then = written}, effects);
}

std::string Certificates::new_secret() {
  const std::string salt = leader_.rng().uuid();
  return crypto::derive(leader_.config().keyring.secret.data + salt, salt, "certificate", crypto::key_bytes);
}

std::optional<state::Command> Certificates::next_change(Now now, model::ClusterTrust trust) {
  const std::uint64_t generation = trust.authorities.back().generation;
  if (now.wall - trust.authorities.back().create_time > trust::authority_replaced_after) {
    trust::add_authority(trust, new_secret(), now.wall);
    return state::SetClusterTrust{std::move(trust)};
  }
  look_at_ = std::min(look_at_, now.instant + trust.certificate_ttl / 20);
  state::RenewCertificates renewal;
  leader_.state().rows<state::ClusterMembers>("", [&](const state::Ref<model::ClusterMember>& row) {
    if (row->generation != generation) changed_at_ = now.instant;
    if (row->generation == generation && now.wall < row->renew_time) return true;
    model::ClusterMember member = *row;
    if (trust::certify(trust, member, new_secret(), now.wall)) renewal.members.push_back(std::move(member));
    return renewal.members.size() < renewals_per_write;
  });
  if (!renewal.members.empty()) return renewal;

  if (std::ranges::count(trust.authorities, false, &model::CertificateAuthority::retired) > 1) {
    look_at_ = std::min(look_at_, changed_at_ + retirement_delay);
    if (now.instant < changed_at_ + retirement_delay) return std::nullopt;
    trust::retire_old_authorities(trust);
    return state::SetClusterTrust{std::move(trust)};
  }
  if (auto purge = purge_of_strangers(leader_, trust, now); !purge.node_ids.empty()) return purge;
  state::DeleteRows expired{{}, now.wall};
  leader_.state().rows<state::JoinTokens>("", [&](const state::Ref<model::JoinToken>& token) {
    if (token->expiration_time + expired_token_kept < now.wall) expired.rows.push_back({state::JoinTokenRecord{token}});
    return true;
  });
  if (expired.rows.empty()) return std::nullopt;
  return expired;
}

}  // namespace core::server

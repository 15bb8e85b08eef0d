#include "core/agent/rpc/admissions.hpp"

#include <fmt/format.h>
#include "core/crypto/certificate.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/generation.hpp"

namespace core::agent {
namespace {

using trust::Seniority;

bool is_dialled(world::StreamId stream) { return stream.value % 2 == 0; }

bool is_contender(const model::ClusterGeneration& one, const model::ClusterGeneration& own) {
  const Seniority found = trust::seniority(one, own);
  return found == Seniority::newer || found == Seniority::rival;
}

}  // namespace

Admissions::Admissions(const Config& config, const ServerHalf& server) : server_(server) {
  if (auto stored = trust::parse_credentials(config.credentials)) replace(std::move(*stored));
}

void Admissions::replace(trust::Credentials credentials) {
  certified_ = trust::Peer(credentials.certificate).generation;
  credentials.newest_generation =
      std::max({credentials.newest_generation, certified_.number, own_ ? own_->newest_generation : 0});
  own_ = std::move(credentials);
}

std::optional<Admissions::Meeting> Admissions::successor_of(const model::ClusterGeneration& own) const {
  if (is_contender(met_.generation, own)) return met_;
  if (is_contender(certified_, own)) return Meeting{certified_, "its certificate"};
  if (own_->newest_generation > own.number) return Meeting{{own_->newest_generation}, "an earlier contact"};
  return std::nullopt;
}

std::expected<std::string, std::string> Admissions::role_of(const trust::Peer& peer) const {
  return trust::admit(*own_, server_ ? &server_->state() : nullptr, peer);
}

model::ClusterGeneration Admissions::obeyed() const {
  if (certified_.number == own_->newest_generation) return certified_;
  return {own_->newest_generation};
}

void Admissions::meet(const trust::Peer& peer) {
  if (!is_contender(peer.generation, certified_) || peer.generation.number < own_->newest_generation) return;
  const auto role = role_of(peer);
  if (!role) return;
  // A member is admitted by its key, whatever it shows. So a client, which could sign its own claim, must prove it.
  const bool is_server = *role == trust::role_name(true, own_->region);
  if (!is_server && !crypto::chain_problem(peer.chain, own_->authorities).empty()) return;
  met_ = {peer.generation,
          fmt::format("the machine \"{}\"", crypto::subject_of(peer.chain).value_or(crypto::Subject{}).unit)};
  has_news_ = has_news_ || peer.generation.number > own_->newest_generation;
  own_->newest_generation = peer.generation.number;
  if (is_server && peer.generation.number > certified_.number) learn_server(peer);
}

// A restored server may have an address that this machine has never heard of. Its ports are assumed to be those of this
// server, until the next renewal tells.
void Admissions::learn_server(const trust::Peer& peer) {
  const auto self = std::ranges::find(own_->servers, own_->key_id, &trust::TrustedServer::key_id);
  const std::vector<std::string> ips = crypto::ip_addresses_of(peer.chain);  // loopback, then the advertised one
  if (self == own_->servers.end() || ips.size() < 2) return;
  const auto there = [&](const std::string& own) {
    return Address{ips[1], Address::parse(own).value_or(Address{}).port}.text();
  };
  trust::TrustedServer met{peer.key_id, "", there(self->http_address), there(self->rpc_address),
                           there(self->serf_address)};
  if (std::ranges::count(own_->servers, met.rpc_address, &trust::TrustedServer::rpc_address) != 0) return;
  own_->servers.push_back(std::move(met));
  has_news_ = true;
}

world::StreamSecured Admissions::verdict(world::StreamId stream, const trust::Peer& peer) const {
  const auto role = role_of(peer);
  if (!role) return {stream, {""}, role.error()};
  if (*role != trust::role_name(true, own_->region) || trust::seniority(peer.generation, obeyed()) == Seniority::same)
    return {stream, {*role}, ""};
  if (!is_dialled(stream)) return {stream, {trust::role_name(false, own_->region)}, ""};
  return {stream,
          {""},
          fmt::format("tls: the server belongs to {} of the cluster, but the caller to {}",
                      trust::generation_name(peer.generation), trust::generation_name(obeyed()))};
}

world::StreamSecured Admissions::judge(const world::StreamSecured& event) {
  if (!own_) return event;
  Admitted& admitted = peers_.try_emplace(event.stream, Admitted{trust::Peer(event.chain)}).first->second;
  meet(admitted.peer);
  world::StreamSecured out = verdict(event.stream, admitted.peer);
  admitted.names = out.names;
  admitted.shown_generation = certified_.number;
  return out;
}

bool Admissions::is_revoked_on(world::StreamId stream) const {
  if (!own_) return false;
  const std::string key_id = key_id_on(stream);
  const auto stored = server_ ? trust::trust_of(server_->state()) : nullptr;
  return std::ranges::count(own_->revoked, key_id) != 0 ||
         (stored != nullptr && std::ranges::count(stored->revoked, key_id, &model::RevokedKey::key_id) != 0);
}

std::vector<world::StreamSecured> Admissions::review() {
  std::vector<world::StreamSecured> out;
  if (!own_) return out;
  const std::array indexes{own_->index, server_ ? server_->state().table_index(state::Table::cluster_trust) : 0,
                           own_->newest_generation};
  if (std::exchange(reviewed_at_, indexes) == indexes) return out;
  for (const auto& [stream, admitted] : peers_) {
    world::StreamSecured one = verdict(stream, admitted.peer);
    if (one.problem.empty() && one.names != admitted.names) one.problem = "tls: the peer's role has changed";
    // The peer has given this server only a client's rights.
    if (one.problem.empty() && server_ && is_dialled(stream) && admitted.shown_generation != certified_.number)
      one.problem = "tls: the caller connects again, with its certificate of the new generation";
    if (!one.problem.empty()) out.push_back(std::move(one));
  }
  return out;
}

}  // namespace core::agent

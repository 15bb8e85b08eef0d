#include "simulator/drive/workload/enrolments.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include "core/crypto/certificate.hpp"
#include "core/crypto/seal.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/invitation.hpp"
#include "core/wire/rpc/framing.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/rules/raft/trust.hpp"

namespace simulator {

using namespace std::chrono_literals;
using core::trust::Credentials;

Enrolments::Enrolments(Cluster& cluster, ManagedLife& life, Operator& user, io_sim::Choices& choices)
    : cluster_(cluster), life_(life), user_(user), chance_(choices.stream("workload", "enrolments")) {
  life_.on_revoked = [this](const std::string& key_id) { note_revoked(key_id); };
  cluster_.world().watch(this);
  cluster_.world().at(TrueTime{} + 10s, [this] { step(); });
}

std::string Enrolments::new_key() {
  return core::crypto::generate_key(core::crypto::KeyKind::ecdsa, core::crypto::sha256(std::to_string(++keys_)));
}

void Enrolments::step() {
  if (has_ended_) return;
  cluster_.world().at(cluster_.world().now() + chance_.between(500ms, 5s), [this] { step(); });
  const auto ignore = [](const Operator::Answer&) {};
  const std::uint64_t draw = chance_.below(24);
  if (draw < 3 || tokens_.empty() || strangers_.empty()) {
    return create_token([this](Token* token) {
      // Two machines race for the one use.
      if (token != nullptr)
        for (std::uint64_t left = chance_.below(3); left > 0; --left) try_token(*token);
    });
  }
  Token& token = tokens_[chance_.below(tokens_.size())];
  const Stranger& stranger = strangers_[chance_.below(strangers_.size())];
  if (draw < 8) return try_token(token);
  if (draw < 14) return intrude(stranger);
  if (draw < 17) return remove(stranger.credentials);
  if (draw < 19)
    return user_.request("DELETE", "/v1/cluster/token/" + core::trust::token_of(token.secret).id, "",
                         [&token](const Operator::Answer& answer) { token.is_revoked |= answer.status == 200; });
  if (draw == 19) return user_.request_once("PUT", "/v1/cluster/ca/rotate", "", ignore);
  if (draw < 22) return remove_machine();
  if (snapshot_.empty())
    return user_.request_once("GET", "/v1/operator/snapshot", "", [this](const Operator::Answer& answer) {
      snapshot_ = answer.status == 200 ? answer.body : "";
    });
  user_.request_once("PUT", "/v1/operator/snapshot", std::exchange(snapshot_, ""), [this](const Operator::Answer&) {
    for (Token& old : tokens_) try_token(old);
    for (const Stranger& old : strangers_) intrude(old);
  });
}

void Enrolments::create_token(const std::function<void(Token*)>& then) {
  user_.request("PUT", "/v1/cluster/tokens", R"({"Role": "client", "MaxUses": 1, "TTL": 43200000000000})",
                [this, then](const Operator::Answer& answer) {
                  if (answer.status != 200) return then(nullptr);
                  const auto invitation = core::trust::parse_invitation(
                      std::string(boost::json::parse(answer.body).at("Token").as_string()));
                  then(&tokens_.emplace_back(Token{invitation.value().secret}));
                });
}

void Enrolments::join(Token& token, const std::string& key, const core::model::ClusterMember& machine,
                      const std::function<void(std::optional<Credentials>)>& then) {
  user_.request(
      "PUT", "/v1/cluster/join", boost::json::serialize(core::trust::join_request(machine, key, token.secret)),
      [this, &token, key, then, was_revoked = token.is_revoked](const Operator::Answer& answer) {
        if (judged(answer.status != 200, "MEMBERS")) return then(std::nullopt);
        const boost::json::object body = boost::json::parse(answer.body).as_object();
        const auto credentials = core::trust::parse_credentials(boost::json::serialize(body.at("Credentials")));
        token.keys.insert(key);
        if (was_revoked) failure_ = "a revoked join token admitted a machine";
        if (token.keys.size() > 1) failure_ = "a join token with one use admitted two machines";
        if (!credentials || credentials->server || body.contains("GossipKey") || body.contains("Token"))
          failure_ = "a client's join token gave what only a server may have";
        then(credentials);
      });
}

void Enrolments::try_token(Token& token) {
  const std::string key = new_key();
  const std::string address = "203.0.113.7:4647";
  join(token, key,
       {.name = fmt::format("stranger-{}", keys_),
        .server = chance_.chance(0.25),
        .http_address = address,
        .rpc_address = address,
        .serf_address = address},
       [this, key](const std::optional<Credentials>& credentials) {
         if (credentials) strangers_.push_back({key, *credentials});
       });
}

void Enrolments::remove(const Credentials& member) {
  user_.request("DELETE", "/v1/cluster/member/" + member.name, "", [this, member](const Operator::Answer& answer) {
    if (answer.status == 200) note_revoked(member.key_id);
  });
}

// The answer may have come from an earlier generation.
void Enrolments::note_revoked(const std::string& key_id) {
  const auto leader = cluster_.established_leader();
  if (!leader) return;
  const core::state::State& state = cluster_.server(*leader)->state();
  if (std::ranges::count(core::trust::trust_of(state)->revoked, key_id, &core::model::RevokedKey::key_id) != 0 ||
      cluster_.managed()->generations().size() == 1)
    revoked_.try_emplace(key_id, state.log_index());
}

// A client joins again. A server leaves for good, while more than three remain.
void Enrolments::remove_machine() {
  const auto node = static_cast<NodeId>(chance_.below(cluster_.size()));
  std::size_t servers = 0;
  for (NodeId one = 0; one < cluster_.servers(); ++one) servers += cluster_.has_left(one) ? 0 : 1;
  if (!cluster_.is_server(node)) return life_.remove(node, 0s);
  if (servers > 3) life_.remove(node, std::nullopt);
}

// TRUST fails if the server follows this leader.
void Enrolments::intrude(const Stranger& stranger) {
  namespace rpc = core::wire::rpc;
  const auto node = static_cast<NodeId>(chance_.below(cluster_.servers()));
  const core::server::Server* const server = cluster_.server(node);
  if (server == nullptr || server->raft() == nullptr) return;
  core::crypto::CertificateRequest forged;
  forged.common_name = forged.secret = core::trust::role_name(true, stranger.credentials.region);
  forged.not_before = forged.not_after = core::WallTime{0};
  forged.key = forged.signer_key = stranger.key;
  forged.signer_certificate = stranger.credentials.certificate;
  const std::string chain = (chance_.chance(0.3) ? core::crypto::issue_certificate(forged).value_or("") : "") +
                            stranger.credentials.certificate;
  rpc::Hello hello;
  hello.region = stranger.credentials.region;
  core::raft::AppendEntries append;
  append.term = {checkers::intruders_term};
  cluster_.world().intrude_with(node, {{}, {forged.common_name}, "", chain},
                                rpc::protocol_byte + rpc::encode_frame({{}, false, hello}) +
                                    rpc::encode_frame({{},
                                                       false,
                                                       rpc::RaftCarried{checkers::intruders_name, server->id(), append,
                                                                        server->raft()->configuration().cluster}}));
}

void Enrolments::handled(NodeId node, TrueTime /*at*/, const core::world::Event& event,
                         const core::world::Effects& effects) {
  const std::size_t generations = cluster_.managed()->generations().size();
  if (std::exchange(generations_, generations) != generations) revoked_.clear();
  const auto* const secured = core::base::get_if<core::world::StreamSecured>(&event);
  if (secured == nullptr || revoked_.empty() || cluster_.server(node) == nullptr || secured->stream.value % 2 == 0)
    return;
  const auto revoked = revoked_.find(core::trust::Peer(secured->chain).key_id);
  if (revoked == revoked_.end() || cluster_.server(node)->state().log_index() < revoked->second) return;
  const auto closes = [](const core::world::Effect& effect) {
    return core::base::holds_alternative<core::world::CloseStream>(effect);
  };
  if (judged(std::ranges::none_of(effects, closes), "MEMBERS"))
    failure_ = cluster_.name(node) + " admits a revoked key";
}

void Enrolments::at_end(std::vector<checkers::Violation>& out) const {
  const io_sim::World& world = cluster_.world();
  const auto leader = cluster_.established_leader();
  const auto trusted = leader ? core::trust::trust_of(cluster_.server(*leader)->state()) : nullptr;
  if (!out.empty() || trusted == nullptr) return;
  if (std::ranges::count(trusted->authorities, false, &core::model::CertificateAuthority::retired) > 1)
    return out.push_back({"MEMBERS", world.now(), "an old CA is still trusted"});
  for (NodeId node = 0; node < cluster_.size(); ++node) {
    if (!cluster_.counts(node)) continue;
    // An operator may still have the oldest CA.
    for (const auto* authority : {&trusted->authorities.back(), &trusted->authorities.front()})
      if (const std::string why = core::crypto::chain_problem(world.certificate(node), authority->certificate,
                                                              world.clock_reading(*leader).wall);
          judged(!why.empty(), "MEMBERS"))
        out.push_back({"MEMBERS", world.now(),
                       fmt::format("the certificate of {} fails with CA {}: {}", cluster_.name(node),
                                   authority->generation, why)});
  }
}

}  // namespace simulator

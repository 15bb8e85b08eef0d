// The routes that machines call. Only `join` returns secrets, to whoever has a server token and proves its key.
#include <fmt/format.h>
#include "core/api/cluster/routes.hpp"
#include "core/base/base64.hpp"
#include "core/crypto/certificate.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/model/private_services.hpp"
#include "core/state/watch.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/credentials.hpp"
#include "core/trust/invitation.hpp"

namespace core::api::cluster {
namespace {

// A new machine must not close ports that visitors use on the others. The first few nodes stand for all.
bool uses_private_services(const state::State& state) {
  constexpr int max_sampled = 16;
  int seen = 0;
  bool found = false;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    found = node->attributes.contains(model::private_services_attribute);
    return !found && ++seen < max_sampled;
  });
  return found || seen == 0;
}

Outcome add_member(Call& call, state::AddMember command, const std::string& gossip_key) {
  if (const auto issued =
          trust::certify(*trust::trust_of(call.state()), command.member, call.rng.uuid(), call.now.wall);
      !issued)
    return failure(500, issued.error());
  command.time = call.now.wall;
  // With the keyring in the state, all servers can store this.
  if (!trust::trust_of(call.state())->gossip_keyring.empty()) command.member.join_time = call.now.wall;
  const auto answer = [key_id = command.member.key_id, gossip_key](std::uint64_t index, const state::Applied& applied,
                                                                   const state::State& state) {
    const auto added = state.row<state::ClusterMembers>(key_id);
    if (!applied.error.empty() || added == nullptr) return failure(409, applied.error);
    if (added->leaving)
      return failure(
          409, fmt::format("this machine is being removed; finish that with `nomad cluster leave {}`", added->name));
    boost::json::object out{{"Credentials", describe::to_json(trust::credentials_of(state, *added))}};
    out["PrivateServices"] = uses_private_services(state);
    const auto trusted = trust::trust_of(state);
    if (added->server)
      out["GossipKey"] = trusted->gossip_keyring.empty() ? base::to_base64(gossip_key) : trusted->gossip_key;
    if (const auto token = state.row<state::AclTokens>(added->accessor_id)) out["Token"] = token->secret_id;
    return written(std::move(out), index, false);
  };
  return Write{std::move(command), answer};
}

}  // namespace

Outcome read_authorities(Call& call) {
  const auto trusted = trust::trust_of(call.state());
  boost::json::array authorities;
  for (const model::CertificateAuthority& one : trusted->authorities)
    authorities.emplace_back(boost::json::object{
        {"Generation", one.generation}, {"Certificate", one.certificate}, {"Retired", one.retired}});
  boost::json::array servers;
  for (const trust::TrustedServer& one : trust::credentials_of(call.state(), {}).servers)
    servers.emplace_back(boost::json::object{
        {"HTTPAddress", one.http_address}, {"RPCAddress", one.rpc_address}, {"SerfAddress", one.serf_address}});
  Answer out = json_answer(call, boost::json::object{{"Authorities", std::move(authorities)},
                                                     {"Servers", std::move(servers)},
                                                     {"Region", trusted->region},
                                                     {"Time", call.now.wall.unix_ns}});
  add_query_headers(call, trusted->modify_index, out);
  return out;
}

Outcome join(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const model::JoinToken shown = trust::token_of(trust::secret_in(*body));
  const auto token = call.state().row<state::JoinTokens>(shown.id);
  constexpr const char* remedy = "create another with `nomad cluster token create`";
  if (token == nullptr || token->secret_hash != shown.secret_hash)
    return failure(403, fmt::format("the join token was revoked or has expired; {}", remedy));
  if (token->expiration_time <= call.now.wall)
    return failure(
        403, fmt::format("the join token expired at {}; {}", describe::wall_time_text(token->expiration_time), remedy));
  auto machine = trust::read_join_request(*body);
  if (!machine) return failure(400, machine.error());
  if (machine->server != token->server)
    return failure(403,
                   token->server
                       ? "the join token is for servers; add -server, or use a token for clients"
                       : "the join token is for clients; a server needs one from `nomad cluster token create -server`");
  state::AddMember command{std::move(*machine)};
  command.member.token_id = token->id;
  if (token->server) {
    const std::string accessor_id = call.rng.uuid();
    command.token = trust::give_token(command.member, accessor_id, new_secret(call), call.now.wall);
  }
  return add_member(call, std::move(command), call.view.gossip_key());
}

// A certificate is public, but so is the answer, and only the key's owner can use it.
Outcome readmit(Call& call) {
  const auto trusted = trust::trust_of(call.state());
  Answer refusal = failure(403, "this machine is not a member of the cluster; run `nomad cluster join` on it");
  if (!trusted->readmits) return refusal;
  const trust::Peer peer(call.request.body);
  const auto role = trust::admit(trust::credentials_of(call.state(), {}), nullptr, peer);
  const auto subject = crypto::subject_of(peer.chain);
  if (!subject || !role || *role != trust::role_name(false, trusted->region)) return refusal;
  if (call.state().row<state::ClusterMembers>(peer.key_id) != nullptr) return Answer{};
  return add_member(call, {{peer.key_id, base::to_base64(subject->public_key), subject->unit}}, "");
}

Outcome read_credentials(Call& call) {
  const auto machine = call.state().row<state::ClusterMembers>(call.id);
  if (machine == nullptr) return failure(404, "no member has this key");
  const trust::Credentials credentials = trust::credentials_of(call.state(), *machine);
  return read(call, credentials.index,
              {everything(state::Table::cluster_trust), state::watch::row<state::ClusterMembers>(call.id)},
              [&] { return json_answer(call, describe::to_json(credentials)); });
}

}  // namespace core::api::cluster

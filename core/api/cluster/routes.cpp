#include "core/api/cluster/routes.hpp"

#include "core/api/costs.hpp"
#include "core/api/overview/member_problems.hpp"
#include "core/crypto/seal.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/trust/authority.hpp"
#include "core/trust/invitation.hpp"

namespace core::api::cluster {
namespace {

constexpr std::size_t max_join_body_bytes = 16 << 10;
constexpr std::size_t max_join_tokens = 1000;
constexpr Duration longest_token_ttl = 10 * 365 * 24h;

boost::json::object join_token_json(const model::JoinToken& token) {
  return {{"ID", token.id},
          {"Role", token.server ? "server" : "client"},
          {"Uses", token.uses},
          {"MaxUses", token.max_uses},
          {"ExpirationTime", describe::wall_time_text(token.expiration_time)}};
}

boost::json::array join_tokens_json(const state::State& state) {
  boost::json::array out;
  state.rows<state::JoinTokens>("", [&](const auto& token) {
    out.emplace_back(join_token_json(*token));
    return true;
  });
  return out;
}

// Gossip knows where the servers are now.
std::vector<std::string> live_http_addresses(const Call& call) {
  std::vector<std::string> out;
  for (const Member& live : call.view.members()) {
    const auto server =
        trust::server_named(call.state(), live.name.substr(0, live.name.rfind('.' + call.view.region())));
    const auto joined_at = Address::parse(server != nullptr && !server->leaving ? server->http_address : "");
    const auto address = joined_at ? Address::parse(live.address, joined_at->port) : std::nullopt;
    if (address && live.status == "alive") out.push_back(address->text());
  }
  return out;
}

Outcome create_join_token(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto role = text_member(*body, "Role");
  const auto ttl = number_member(*body, "TTL");
  const auto uses = number_member(*body, "MaxUses");
  if (!role || (*role != "server" && *role != "client")) return failure(400, "Role must be server or client");
  if (!ttl || *ttl <= 0 || Duration{*ttl} > longest_token_ttl)
    return failure(400, "TTL must be positive, and at most ten years");
  if (!uses || *uses < 0) return failure(400, "MaxUses must not be negative");
  if (join_tokens_json(call.state()).size() >= max_join_tokens)
    return failure(400, "there are too many join tokens; revoke some");
  const trust::Invitation invitation{crypto::sha256(trust::trust_of(call.state())->authorities.back().certificate),
                                     crypto::sha256(new_secret(call)).substr(0, trust::invitation_secret_bytes),
                                     live_http_addresses(call)};
  model::JoinToken token = trust::token_of(invitation.secret);
  token.server = *role == "server";
  token.max_uses = token.server && *uses == 0 ? 1 : static_cast<std::uint64_t>(*uses);
  token.expiration_time = call.now.wall + Duration{*ttl};
  boost::json::object shown = join_token_json(token);
  shown["Token"] = trust::invitation_text(invitation);
  return Write{state::PutRows{{row_entry<state::JoinTokenRecord>(token)}, call.now.wall},
               [shown](std::uint64_t index, const state::Applied&, const state::State&) {
                 return written(shown, index, false);
               }};
}

Outcome list_join_tokens(Call& call) { return json_answer(call, join_tokens_json(call.state())); }

Outcome revoke_join_token(Call& call) {
  const auto token = call.state().row<state::JoinTokens>(call.id);
  if (token == nullptr) return failure(404, "join token not found");
  return Write{state::DeleteRows{{{state::JoinTokenRecord{token}}}, call.now.wall}, done()};
}

Outcome list_machines(Call& call) {
  const MemberStatuses statuses(call);
  boost::json::array out;
  call.state().rows<state::ClusterMembers>("", [&](const auto& one) {
    out.emplace_back(boost::json::object{{"Name", one->name},
                                         {"Role", one->server ? "server" : "client"},
                                         {"KeyID", one->key_id},
                                         {"HTTPAddress", one->http_address},
                                         {"Leaving", one->leaving},
                                         {"Status", statuses.text_of(*one)},
                                         {"Generation", one->generation},
                                         {"ExpirationTime", describe::wall_time_text(one->expiration_time)}});
    return spend_on_row(call.budget);
  });
  return json_answer(call, out);
}

Outcome rotate_authority(Call& call) {
  model::ClusterTrust changed = *trust::trust_of(call.state());
  const std::string half = new_secret(call);
  trust::add_authority(changed, half + new_secret(call), call.now.wall);
  return Write{state::SetClusterTrust{std::move(changed)}, done(), true};
}

Outcome take_server_hint(Call& call) { return TakeServerHint{call.request.body}; }

template <Outcome (*handler)(Call&)>
Outcome if_managed(Call& call) {
  if (trust::trust_of(call.state()) == nullptr)
    return failure(400, "this cluster was not created by `nomad cluster init`");
  return handler(call);
}

constexpr Route cluster_routes[] = {
    {Method::get, "/v1/cluster/ca", By::follower, needs::Nothing{}, if_managed<read_authorities>},
    Route{Method::put, "/v1/cluster/ca/rotate", By::leader, needs::Management{}, if_managed<rotate_authority>}
        .on_loop(),
    Route{Method::put, "/v1/cluster/join", By::leader, needs::Nothing{}, if_managed<join>, Waits::no,
          max_join_body_bytes}
        .on_loop(),
    {Method::put, "/v1/cluster/readmit", By::leader, needs::Nothing{}, if_managed<readmit>, Waits::no,
     max_join_body_bytes},
    {Method::put, "/v1/cluster/hint", By::agent, needs::Nothing{}, take_server_hint, Waits::no, max_join_body_bytes},
    {Method::get, "/v1/cluster/credentials/:id", By::follower, needs::Nothing{}, if_managed<read_credentials>,
     Waits::for_a_change},
    {Method::get, "/v1/cluster/members", By::follower, node("read"), if_managed<list_machines>},
    Route{Method::del, "/v1/cluster/member/:id", By::leader, needs::Management{}, if_managed<remove_member>}.on_loop(),
    {Method::get, "/v1/cluster/tokens", By::follower, needs::Management{}, if_managed<list_join_tokens>},
    Route{Method::put, "/v1/cluster/tokens", By::leader, needs::Management{}, if_managed<create_join_token>}.on_loop(),
    {Method::del, "/v1/cluster/token/:id", By::leader, needs::Management{}, if_managed<revoke_join_token>},
};

}  // namespace

std::span<const Route> routes() { return cluster_routes; }

}  // namespace core::api::cluster

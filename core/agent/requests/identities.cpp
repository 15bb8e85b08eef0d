#include "core/agent/requests/identities.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/crypto/token.hpp"

namespace core::agent {
namespace {

constexpr std::size_t max_told = 1024;
// Rejections are cached only briefly, because a server without a leader may lack a newly created token.
constexpr Duration refused_for = 1s;
constexpr const char* token_question = "token validation by the server";

// Checks the expiry of a workload identity. A server has already verified its signature.
bool has_expired(const std::string& secret, WallTime now) {
  const auto token = crypto::parse_token(secret);
  const boost::json::value* const ends = token ? token->claims.if_contains("exp") : nullptr;
  return ends != nullptr && ends->is_int64() && ends->get_int64() <= now.unix_ns / 1'000'000'000;
}

// Whether the failure means that a server rejected the token.
bool is_rejection(const wire::rpc::Failure& failure) {
  const wire::rpc::FailureCode code = code_of(failure);
  return code == wire::rpc::FailureCode::refused || code == wire::rpc::FailureCode::unspecified;
}

}  // namespace

std::optional<Address> Identities::leader_to_ask(const std::string& secret) const {
  return !server_->is_leader() && api::is_unknown_token(server_->state(), secret) ? server_.leader_address()
                                                                                  : std::nullopt;
}

std::optional<Identities::Who> Identities::find(const std::string& secret, Now now) {
  if (server_) {
    Who own = in_state(secret, now.wall);
    if (own || !leader_to_ask(secret)) return own;
  }
  const auto found = cache_.find(secret);
  if (found == cache_.end() || found->second.until <= now.instant) return std::nullopt;
  const Who& who = found->second.who;
  if (who && who->token != nullptr && who->token->is_expired(now.wall)) return std::unexpected("ACL token expired");
  if (who && has_expired(secret, now.wall)) return std::unexpected("Permission denied");
  return who;
}

void Identities::remember(const std::string& secret, Who who, Instant until) {
  if (cache_.size() >= max_told) cache_.clear();
  cache_.insert_or_assign(secret, Told{std::move(who), until});
}

// Returns when a cached result expires. On a server it expires right after this turn, so that a deleted token is not
// accepted from the cache.
Instant Identities::valid_until(Now now) const { return now.instant + (server_ ? Duration{1} : config_.acl.token_ttl); }

void Identities::on(Turn& turn, const Routed<api::AskIdentity>& routed) {
  const auto to = server_ ? server_.leader_address() : known_servers_.at(0);
  if (!to) return replies_.fail(turn, routed.request.caller, 500, "No known servers");
  ask(turn, *to, {std::move(routed.request), std::move(routed.what.secret)});
}

void Identities::ask(Turn& turn, const Address& server, Lookup lookup) {
  Rpc::Question question{token_question, wire::rpc::TokenWanted{lookup.secret}};
  rpc_.call(turn, server, std::move(question),
            [this, lookup = std::move(lookup)](Turn& later, RpcAnswer& answer) mutable {
              answered(later, lookup, answer.body);
            });
}

void Identities::answered(Turn& turn, Lookup& lookup, const wire::rpc::Body& body) {
  const auto* const failure = base::get_if<wire::rpc::Failure>(&body);
  if (failure != nullptr && !is_rejection(*failure)) return unanswered(turn, lookup, failure->message);
  if (const auto* token = base::get_if<wire::rpc::TokenFound>(&body)) {
    api::Holder holder{token->token, {}, {}};
    for (const model::AclPolicy& policy : token->policies)
      holder.policies.push_back(std::make_shared<const model::AclPolicy>(policy));
    remember(lookup.secret, made_.of(std::move(holder)), valid_until(turn.now));
  } else {
    std::string why = server_              ? "ACL token not found"
                      : failure != nullptr ? failure->message
                                           : "the server could not resolve the ACL token";
    remember(lookup.secret, std::unexpected(std::move(why)),
             std::min(valid_until(turn.now), turn.now.instant + refused_for));
  }
  turn.route(std::move(lookup.request));
}

void Identities::unanswered(Turn& turn, Lookup& lookup, const std::string& error) {
  if (server_) return held_.until_caught_up(turn, std::move(lookup.request));
  if (const auto next = known_servers_.at(++lookup.attempt)) return ask(turn, *next, std::move(lookup));
  const auto known = cache_.find(lookup.secret);
  if (known == cache_.end()) return replies_.fail(turn, lookup.request.caller, 500, error);
  known->second.until = valid_until(turn.now);
  turn.route(std::move(lookup.request));
}

void Identities::serve(Turn& turn, const Caller& caller, const wire::rpc::TokenWanted& wanted) {
  using Code = wire::rpc::FailureCode;
  const auto reply = [this, caller](Turn& at, wire::rpc::Body body) {
    rpc_.reply(at, caller.connection, caller.call, std::move(body));
  };
  if (!server_) return reply(turn, wire::rpc::Failure{"Server only endpoint", Code::refused});
  const auto holder = api::holder_of(server_->state(), wanted.secret_id, turn.now.wall);
  if (holder) {
    wire::rpc::TokenFound found{holder->token, {}};
    for (const auto& policy : holder->policies) found.policies.push_back(*policy);
    return reply(turn, std::move(found));
  }
  // This cannot loop, because each hop goes to the leader of a later term.
  if (const auto leader = leader_to_ask(wanted.secret_id)) {
    rpc_.call(turn, *leader, {token_question, wanted},
              [reply](Turn& later, RpcAnswer& answer) { reply(later, std::move(answer.body)); });
    return;
  }
  // This failure makes the client try the next server. Clients of earlier releases recognize it by the "rpc error"
  // prefix.
  if (!server_->has_caught_up())
    return reply(turn, wire::rpc::Failure{std::string("rpc error: ") + not_ready_text, Code::unavailable});
  reply(turn, wire::rpc::Failure{holder.error(), Code::refused});
}

}  // namespace core::agent

#include "core/agent/requests/identities.hpp"

#include <charconv>
#include <utility>

#include "core/agent/impl.hpp"
#include "core/crypto/token.hpp"

namespace core::agent {
namespace {

constexpr std::size_t most_told = 1024;
constexpr std::uint64_t fetch_tokens = std::uint64_t{1} << 61;  // apart from those of the client and of Consul
constexpr Duration unknown_for = 1s;
constexpr const char* reset_file = "acl-bootstrap-reset";
constexpr std::string_view unreachable = "rpc error: ";  // how the transport's own failures begin
constexpr std::string_view unknown_token = "ACL token not found";

// Of a workload identity, whose signature a server has checked.
bool has_expired(const std::string& secret, WallTime now) {
  const auto token = crypto::parse_token(secret);
  const boost::json::value* const ends = token ? token->claims.if_contains("exp") : nullptr;
  return ends != nullptr && ends->is_int64() && ends->get_int64() <= now.unix_ns / 1'000'000'000;
}

}  // namespace

std::optional<Address> leader_to_ask(const server::Server& server, std::string_view refusal) {
  return refusal == unknown_token && !server.is_leader() ? server.leader_address() : std::nullopt;
}

std::optional<KnownIdentities::Told> KnownIdentities::at(const server::Server& server, const std::string& secret,
                                                         Now now) {
  Told own = of(server.state(), secret, now.wall);
  return !own && leader_to_ask(server, own.error()) ? told(secret, now) : std::move(own);
}

std::optional<KnownIdentities::Told> KnownIdentities::told(const std::string& secret, Now now) const {
  const auto found = told_.find(secret);
  if (found == told_.end() || found->second.until <= now.instant) return std::nullopt;
  const Told& who = found->second.who;
  if (who && who->token != nullptr && who->token->is_expired(now.wall)) return std::unexpected("ACL token expired");
  if (who && has_expired(secret, now.wall)) return std::unexpected("Permission denied");
  return who;
}

void KnownIdentities::tell(const std::string& secret, Told who, Instant until) {
  if (told_.size() >= most_told) told_.clear();
  told_.insert_or_assign(secret, Entry{std::move(who), until});
}

bool KnownIdentities::extend(const std::string& secret, Instant until) {
  const auto found = told_.find(secret);
  if (found == told_.end()) return false;
  found->second.until = until;
  return true;
}

void Agent::Impl::ask_identity(Now now, ApiRequest& request, const std::string& secret, world::Effects& effects) {
  const auto to = server_ ? server_->leader_address() : some_server(0);
  if (!to) return answer(request.caller, api::failure(500, "No known servers"), effects);
  const auto call = transport_.call(now, *to, wire::rpc::TokenWanted{secret}, Duration{}, next_stream_, effects);
  calls_.emplace(call, OfIdentity{std::move(request), secret});
}

void Agent::Impl::tell_identity(Now now, const Transport::Asked& asked, const wire::rpc::TokenWanted& wanted,
                                world::Effects& effects) {
  const auto reply = [&](wire::rpc::Body body) {
    transport_.reply(asked.connection, asked.call, std::move(body), false, effects);
  };
  if (!server_) return reply(wire::rpc::Failure{"Server only endpoint"});
  const auto holder = api::holder_of(server_->state(), wanted.secret_id, now.wall);
  if (!holder) {
    // This ends: each server passes it on to the leader of a later term than the one before did.
    const auto leader = leader_to_ask(*server_, holder.error());
    // The client takes it for a server that cannot be reached, and asks the next one.
    if (!leader && !server_->has_caught_up())
      return reply(wire::rpc::Failure{std::string(unreachable) + not_ready_text});
    if (!leader) return reply(wire::rpc::Failure{holder.error()});
    const auto call = transport_.call(now, *leader, wanted, Duration{}, next_stream_, effects);
    calls_.emplace(call, OfRelay{asked.connection, asked.call});
    return;
  }
  wire::rpc::TokenFound found{holder->token, {}};
  for (const auto& policy : holder->policies) found.policies.push_back(*policy);
  reply(std::move(found));
}

void Agent::Impl::identity_told(Now now, const Transport::Answered& answered, world::Effects& effects) {
  const auto found = calls_.find(answered.call);
  auto of = std::move(std::get<OfIdentity>(found->second));
  calls_.erase(found);
  // A server uses the answer for this request alone: its own state will tell it when the token is deleted.
  const Instant until = now.instant + (server_ ? Duration{1} : config_.acl.token_ttl);
  if (const auto* token = std::get_if<wire::rpc::TokenFound>(&answered.body)) {
    api::Holder holder{token->token, {}, {}};
    for (const model::AclPolicy& policy : token->policies)
      holder.policies.push_back(std::make_shared<const model::AclPolicy>(policy));
    identities_.tell(of.secret, identities_.made().of(std::move(holder)), until);
    return route(now, std::move(of.request), false, effects);
  }
  const auto* failure = std::get_if<wire::rpc::Failure>(&answered.body);
  const std::string why = failure != nullptr ? failure->message : "the server does not know who may do what";
  // Nobody has said that the token is bad.
  if (server_ && why.starts_with(unreachable)) return wait_until_ready(now, of.request, effects);
  if (!why.starts_with(unreachable)) {
    // Not for long: a server without a leader does not know who has just come.
    identities_.tell(of.secret, std::unexpected(server_ ? std::string(unknown_token) : why),
                     std::min(until, now.instant + unknown_for));
    return route(now, std::move(of.request), false, effects);
  }
  if (const auto next = some_server(++of.attempt)) {
    const auto call = transport_.call(now, *next, wire::rpc::TokenWanted{of.secret}, Duration{}, next_stream_, effects);
    calls_.emplace(call, std::move(of));
    return;
  }
  if (identities_.extend(of.secret, until)) return route(now, std::move(of.request), false, effects);
  answer(of.request.caller, api::failure(500, why), effects);
}

void Agent::Impl::reset_index_read(Now now, const world::DirectoryRead& read, world::Effects& effects) {
  auto waiting = want_reset_index_.extract(read.token);
  if (waiting.empty()) return;
  ApiRequest request = std::move(waiting.mapped());
  std::uint64_t index = 0;
  for (const world::FileContents& file : read.files) {
    if (file.name != reset_file) continue;
    const char* const end = file.bytes.data() + file.bytes.size();
    if (std::from_chars(file.bytes.data(), end, index).ec != std::errc{}) index = 0;
    log(effects, world::LogLevel::warn, "acl", "there is a file that allows another first token",
        {{"file", std::string("server/") + reset_file}, {"reset_index", std::to_string(index)}});
  }
  request.request.reset_index = index;
  route(now, std::move(request), false, effects);
}

void Agent::Impl::fetch_document(ApiRequest& request, api::FetchDocument what, world::Effects& effects) {
  world::CallHttp& call = what.call;
  call.token = {fetch_tokens | ++last_fetch_};
  fetching_.emplace(call.token, Fetching{std::move(request), std::move(what.key)});
  effects.push_back(std::move(call));
}

bool Agent::Impl::document_fetched(Now now, const world::HttpAnswered& answer, world::Effects& effects) {
  auto found = fetching_.extract(answer.token);
  if (found.empty()) return false;
  Fetching& fetching = found.mapped();
  fetching.request.request.fetched.insert_or_assign(fetching.key, answer);
  route(now, std::move(fetching.request), false, effects);
  return true;
}

}  // namespace core::agent

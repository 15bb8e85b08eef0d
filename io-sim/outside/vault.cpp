#include "io-sim/vault.hpp"

#include <algorithm>
#include <string_view>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "io-sim/outside/vault_transit.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

namespace json = boost::json;

constexpr core::Duration lease_of_tokens{60'000'000'000};
constexpr core::Duration longest_delay{20'000'000'000};  // maximum extra latency while Vault is slow
constexpr std::uint16_t denied = 403;
constexpr std::uint16_t sealed = 503;

}  // namespace

bool Vault::is_valid(const std::string& token, TrueTime now) const {
  const auto found = tokens_.find(token);
  return found != tokens_.end() && now < found->second.ends;
}

std::string Vault::lease(Token& token, const std::string& name, TrueTime now) const {
  token.ends = std::min(now + lease_of_tokens, token.born + max_token_ttl_);
  const std::int64_t seconds = (token.ends - now).count() / 1'000'000'000;
  return json::serialize(
      json::value{{"auth", {{"client_token", name}, {"renewable", true}, {"lease_duration", seconds}}}});
}

world::HttpAnswered Vault::answer(const world::CallHttp& call, TrueTime now) {
  world::HttpAnswered out{.token = call.token, .status = 200, .headers = {}, .body = {}, .error = {}};
  const std::string_view path = std::string_view(call.url).substr(std::string_view(url).size());
  if (path == "/v1/sys/seal-status") {
    out.body = R"({"version":"2.0.1","cluster_name":"simulated"})";
    return out;
  }
  if (trouble_ == Trouble::sealed) {
    out.status = sealed;
    out.body = R"({"errors":["Vault is sealed"]})";
    return out;
  }
  if (path.starts_with("/v1/auth/") && path.ends_with("/login")) {
    const std::string name = "token-" + std::to_string(tokens_.size());
    out.body = lease(tokens_.emplace(name, Token{now, now}).first->second, name, now);
    return out;
  }
  const auto shown = call.headers.find("X-Vault-Token");
  const std::string name = shown == call.headers.end() || shown->second.empty() ? "" : shown->second.front();
  if (name == vault_transit::token) {
    vault_transit::answer(path, call.body, out);
  } else if (!is_valid(name, now)) {
    out.status = denied;
    out.body = R"({"errors":["permission denied"]})";
  } else if (path == "/v1/auth/token/renew-self") {
    out.body = lease(tokens_.at(name), name, now);
  } else if (path == "/v1/auth/token/lookup-self") {
    const std::int64_t left = (tokens_.at(name).ends - now).count() / 1'000'000'000;
    out.body = json::serialize(json::value{
        {"data", {{"ttl", left}, {"creation_ttl", lease_of_tokens.count() / 1'000'000'000}, {"renewable", true}}}});
  } else {
    secrets_.answer(call.method, path, now, out);
  }
  return out;
}

Vault& World::open_vault() {
  vault_ = std::make_unique<Vault>();
  return *vault_;
}

// A machine sees the version of Vault that its attributes state.
static world::HttpAnswered answer_for(AgentLink& link, Vault& vault, const world::CallHttp& call) {
  world::HttpAnswered out = vault.answer(call, link.now());
  if (!call.url.ends_with("/v1/sys/seal-status")) return out;
  json::value status = json::parse(out.body);
  json::value& version = status.at("version");
  version = link.world().host(link.node()).machinery().attribute("vault.version", std::string(version.as_string()));
  out.body = json::serialize(status);
  return out;
}

// A request takes effect even if its response is lost.
bool call_vault(AgentLink& link, const world::CallHttp& call) {
  Vault* const vault = link.world().vault();
  if (vault == nullptr || !call.url.starts_with(Vault::url)) return false;
  OutsideCall outside = http_call(link, Service("vault"), call, [&link, vault, call] {
    if (vault->trouble() != Vault::Trouble::away) return answer_for(link, *vault, call);
    const CallFailure refused;
    return world::HttpAnswered{.token = call.token, .error = refused.text(), .code = refused.code()};
  });
  if (vault->trouble() == Vault::Trouble::slow) outside.takes += link.chance().between({}, longest_delay);
  link.call(std::move(outside));
  return true;
}

}  // namespace io_sim

#include "io-sim/vault.hpp"

#include <algorithm>
#include <string_view>

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

namespace {

namespace json = boost::json;

constexpr core::Duration lease_of_tokens{60'000'000'000};
constexpr core::Duration longest_life{300'000'000'000};
constexpr core::Duration longest_delay{20'000'000'000};  // maximum extra latency while Vault is slow
constexpr std::uint16_t denied = 403;
constexpr std::uint16_t sealed = 503;

// Answers a request for a secret. The "kv" mount, and any mount read as "MOUNT/data/...", is KV version 2. "database"
// issues leases. "pki" issues certificates that are valid for two minutes, or for a day if the path ends in "/lasting".
// A path that ends in "/missing" returns 404. Other secrets contain a password.
void answer_secret(std::string_view path, TrueTime now, world::HttpAnswered& out) {
  const std::string serial = std::to_string(now.ns);
  if (path.starts_with("/v1/sys/internal/ui/mounts/kv/"))
    out.body = R"({"data":{"type":"kv","path":"kv/","options":{"version":"2"}}})";
  else if (path.starts_with("/v1/sys/internal/"))
    out.status = denied;
  else if (path.ends_with("?list=true"))
    out.body = R"({"data":{"keys":["db"]}})";
  else if (path.ends_with("/missing"))
    out.status = 404;
  else if (path.substr(std::min(path.find('/', std::string_view("/v1/").size()), path.size())).starts_with("/data/"))
    out.body = R"({"data":{"data":{"password":"simulated"},"metadata":{"version":1,"destroyed":false,"tags":["a"]}}})";
  else if (path == "/v1/sys/leases/renew")
    out.body = R"({"renewable":true,"lease_duration":60})";
  else if (path.starts_with("/v1/database/"))
    out.body = R"({"lease_id":"database/)" + serial + R"(","renewable":true,"lease_duration":60,"data":{"password":")" +
               serial + R"("}})";
  else if (path.starts_with("/v1/pki"))
    out.body = R"({"lease_duration":)" + std::string(path.ends_with("/lasting") ? "86400" : "120") +
               R"(,"data":{"certificate":")" + serial +
               R"(","private_key":"key","issuing_ca":"authority","ca_chain":["authority"]}})";
  else
    out.body = R"({"lease_duration":0,"data":{"password":"simulated"}})";
}

}  // namespace

bool Vault::is_valid(const std::string& token, TrueTime now) const {
  const auto found = tokens_.find(token);
  return found != tokens_.end() && now < found->second.ends;
}

std::string Vault::lease(Token& token, const std::string& name, TrueTime now) const {
  token.ends = std::min(now + lease_of_tokens, token.born + longest_life);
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
  if (path.ends_with("/login")) {
    const std::string name = "token-" + std::to_string(tokens_.size());
    out.body = lease(tokens_.emplace(name, Token{now, now}).first->second, name, now);
    return out;
  }
  const auto shown = call.headers.find("X-Vault-Token");
  const std::string name = shown == call.headers.end() || shown->second.empty() ? "" : shown->second.front();
  if (!is_valid(name, now)) {
    out.status = denied;
    out.body = R"({"errors":["permission denied"]})";
  } else if (path == "/v1/auth/token/renew-self") {
    out.body = lease(tokens_.at(name), name, now);
  } else if (path == "/v1/auth/token/lookup-self") {
    const std::int64_t left = (tokens_.at(name).ends - now).count() / 1'000'000'000;
    out.body = json::serialize(json::value{
        {"data", {{"ttl", left}, {"creation_ttl", lease_of_tokens.count() / 1'000'000'000}, {"renewable", true}}}});
  } else {
    answer_secret(path, now, out);
  }
  return out;
}

Vault& World::open_vault() {
  vault_ = std::make_unique<Vault>();
  return *vault_;
}

// A request takes effect even if its response is lost.
bool call_vault(AgentLink& link, const world::CallHttp& call) {
  Vault* const vault = link.world().vault();
  if (vault == nullptr || !call.url.starts_with(Vault::url)) return false;
  OutsideCall outside = http_call(link, Service("vault"), call, [&link, vault, call] {
    if (vault->trouble() != Vault::Trouble::away) return vault->answer(call, link.now());
    const CallFailure refused;
    return world::HttpAnswered{.token = call.token, .error = refused.text(), .code = refused.code()};
  });
  if (vault->trouble() == Vault::Trouble::slow) outside.takes += link.chance().between({}, longest_delay);
  link.call(std::move(outside));
  return true;
}

}  // namespace io_sim

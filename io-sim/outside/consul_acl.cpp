#include "io-sim/outside/consul_acl.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/base64.hpp"
#include "core/describe/loose_json.hpp"

namespace io_sim {
namespace {

core::world::HttpAnswered denied_by_consul(const char* why) { return {.status = 403, .body = why}; }

}  // namespace

const ConsulAcl::Token* ConsulAcl::find(const std::string& secret) const {
  const auto found = tokens_.find(secret);
  return found == tokens_.end() || found->second.is_logged_out ? nullptr : &found->second;
}

// The JWT's signature is not verified here, because the simulator's checkers verify keys separately.
core::world::HttpAnswered ConsulAcl::log_in(const boost::json::object& body) {
  const std::string jwt = core::describe::LooseJson(body).at("/BearerToken").text();
  const std::size_t begin = jwt.find('.') + 1;
  boost::system::error_code error;
  const boost::json::value claims =
      boost::json::parse(core::base::from_base64url(jwt.substr(begin, jwt.rfind('.') - begin)).value_or(""), error);
  if (core::describe::LooseJson(claims).at("/aud").text() != "consul.io") return denied_by_consul("invalid audience");
  const std::string secret = name_ + "-token-" + std::to_string(tokens_.size());
  tokens_[secret] = {core::describe::LooseJson(claims).at("/nomad_allocation_id").text(),
                     core::describe::LooseJson(claims).at("/nomad_service").text(),
                     core::describe::LooseJson(claims).at("/nomad_task").text(),
                     core::describe::LooseJson(body).at("/Meta/node_id").text()};
  return {.status = 200, .body = boost::json::serialize(boost::json::object{{"SecretID", secret}})};
}

std::optional<core::world::HttpAnswered> ConsulAcl::answer(const core::world::CallHttp& call, const std::string& path,
                                                           const boost::json::object& body) {
  if (path == "/v1/acl/login") return log_in(body);
  const auto shown = call.headers.find("X-Consul-Token");
  const std::string secret = shown == call.headers.end() ? "" : shown->second.front();
  const bool registers = path == "/v1/agent/service/register";
  if (secret == agent_token) return registers ? std::optional(denied_by_consul("Permission denied")) : std::nullopt;
  if (find(secret) == nullptr) return denied_by_consul("ACL not found");
  Token& token = tokens_.at(secret);
  token.was_shown = true;
  if (path == "/v1/acl/logout") token.is_logged_out = true;
  if (path.starts_with("/v1/acl/")) return core::world::HttpAnswered{.status = 200, .body = "{}"};
  if (registers && core::describe::LooseJson(body).at("/Name").text() != token.service)
    return denied_by_consul("Permission denied");
  return std::nullopt;
}

}  // namespace io_sim

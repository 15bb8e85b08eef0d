// Simulated Consul ACLs: workload identity logins and token permissions. The agent's token allows everything except
// registering task services, so a registration without a workload token fails.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>

#include <boost/json/object.hpp>

#include "core/world/calls.hpp"

namespace io_sim {

class ConsulAcl {
 public:
  static constexpr const char* agent_token = "token-of-the-agent";

  struct Token {
    // Claims of the identity that was used to log in.
    std::string alloc_id;
    std::string service;
    std::string task;
    std::string node_id;
    bool was_shown = false;  // the token has been used, so the client received it
    bool is_logged_out = false;
  };

  explicit ConsulAcl(std::string name) : name_(std::move(name)) {}

  /// Handles ACL endpoints and rejects unauthorized calls. Returns nullopt if the caller should serve the call.
  std::optional<core::world::HttpAnswered> answer(const core::world::CallHttp& call, const std::string& path,
                                                  const boost::json::object& body);
  /// Returns null if the token does not exist or has been logged out.
  const Token* find(const std::string& secret) const;
  const std::map<std::string, Token>& all() const { return tokens_; }

 private:
  core::world::HttpAnswered log_in(const boost::json::object& body);

  std::string name_;
  std::map<std::string, Token> tokens_;  // by secret
};

}  // namespace io_sim

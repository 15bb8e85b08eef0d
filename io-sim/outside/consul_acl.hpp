// The ACLs of a simulated Consul: logins by workload identity, and what each token may do. The agent's own token may do
// all but register the services of tasks, so that a registration without its own token fails.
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
    // What the identity said that it was given for.
    std::string alloc_id;
    std::string service;
    std::string task;
    std::string node_id;
    bool was_shown = false;  // so the answer to the login has reached its client
    bool is_logged_out = false;
  };

  explicit ConsulAcl(std::string name) : name_(std::move(name)) {}

  /// Nothing: the call is allowed, and is not about tokens.
  std::optional<core::world::HttpAnswered> answer(const core::world::CallHttp& call, const std::string& path,
                                                  const boost::json::object& body);
  /// Null: there is no such token, or none any more.
  const Token* find(const std::string& secret) const;
  const std::map<std::string, Token>& all() const { return tokens_; }

 private:
  core::world::HttpAnswered log_in(const boost::json::object& body);

  std::string name_;
  std::map<std::string, Token> tokens_;  // by secret
};

}  // namespace io_sim

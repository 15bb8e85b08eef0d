// Builds requests to a Consul agent and assigns their work tokens.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "core/consul/config.hpp"
#include "core/world/world.hpp"

namespace core::consul {

/// The sender of a request. Unless it provides the work tokens, they have its high bit set, so that responses can be
/// routed without a lookup table.
enum class Asker : std::uint64_t { client = std::uint64_t{1} << 62, agent = std::uint64_t{1} << 63 };

class Connection {
 public:
  Connection(Config config, Asker asker) : config_(std::move(config)), asker_(asker) {}

  /// Sends a request, whose response arrives as HttpAnswered. `path` includes the query, as in "/v1/kv/web/?recurse".
  /// See request() for `secret`.
  world::WorkToken send(const char* method, const std::string& path, std::string body, Duration timeout,
                        world::Effects& effects, const std::string& secret = {});
  world::WorkToken get(const std::string& path, world::Effects& effects) {
    return send("GET", path, "", config_.timeout, effects);
  }
  world::WorkToken put(const std::string& path, std::string body, world::Effects& effects,
                       const std::string& secret = {}) {
    return send("PUT", path, std::move(body), config_.timeout, effects, secret);
  }
  /// For an owner that has a table of calls and routes the responses itself. owns() does not know these tokens.
  void take_tokens_from(std::function<world::WorkToken()> source) { tokens_ = std::move(source); }
  world::WorkToken next_token() {
    return tokens_ ? tokens_() : world::WorkToken{static_cast<std::uint64_t>(asker_) | ++last_};
  }
  bool owns(world::WorkToken token) const { return (token.value & static_cast<std::uint64_t>(asker_)) != 0; }
  const Config& config() const { return config_; }
  Asker asker() const { return asker_; }

 private:
  Config config_;
  Asker asker_;
  std::uint64_t last_ = 0;
  std::function<world::WorkToken()> tokens_;
};

/// Builds a request without a work token. `secret` is the ACL token, or empty to use the agent's.
world::CallHttp request(const Config& config, const char* method, const std::string& path, std::string body = {},
                        const std::string& secret = {});
/// Returns the address in the Consul CLI's format: "127.0.0.1:8500" or "unix:///run/consul.sock".
std::string http_address(const Config& config);
bool speaks_tls(const Config& config);
std::string_view without_http_scheme(std::string_view address);

/// Percent-encodes a path or query component.
std::string escaped(std::string_view text);
/// Returns a one-line error for a failed request, or "" on success.
std::string failure_of(const world::HttpAnswered& answer);

}  // namespace core::consul

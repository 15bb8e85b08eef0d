// Requests to one agent of Consul's: what each of them carries, and their numbers.
#pragma once

#include <cstdint>
#include <string>

#include "core/consul/config.hpp"
#include "core/world/world.hpp"

namespace core::consul {

/// Who asks. Work tokens of an agent come from several parts that count by themselves; those of Consul's requests have
/// one of the highest bits set, so that their answers are told apart without a book of them.
enum class Asker : std::uint64_t { client = std::uint64_t{1} << 62, agent = std::uint64_t{1} << 63 };

class Connection {
 public:
  Connection(Config config, Asker asker) : config_(std::move(config)), asker_(asker) {}

  /// `path` with its parameters: "/v1/agent/self", "/v1/kv/web/?recurse". Answered by HttpAnswered. `secret` is as
  /// in request().
  world::WorkToken send(const char* method, const std::string& path, std::string body, Duration timeout,
                        world::Effects& effects, const std::string& secret = {});
  world::WorkToken get(const std::string& path, world::Effects& effects) {
    return send("GET", path, "", config_.timeout, effects);
  }
  world::WorkToken put(const std::string& path, std::string body, world::Effects& effects,
                       const std::string& secret = {}) {
    return send("PUT", path, std::move(body), config_.timeout, effects, secret);
  }
  /// For work of another kind that belongs to the same asker.
  world::WorkToken next_token() { return {static_cast<std::uint64_t>(asker_) | ++last_}; }
  bool owns(world::WorkToken token) const { return (token.value & static_cast<std::uint64_t>(asker_)) != 0; }
  const Config& config() const { return config_; }
  Asker asker() const { return asker_; }

 private:
  Config config_;
  Asker asker_;
  std::uint64_t last_ = 0;
};

/// A request without a number. `secret` is the ACL token that it shows; empty: the agent's own.
world::CallHttp request(const Config& config, const char* method, const std::string& path, std::string body = {},
                        const std::string& secret = {});
/// As Consul's own programs take it: "127.0.0.1:8500" or "unix:///run/consul.sock".
std::string http_address(const Config& config);
bool speaks_tls(const Config& config);
std::string_view without_http_scheme(std::string_view address);

/// A part of a path or of a query, with what has a meaning there written as %XX.
std::string escaped(std::string_view text);
/// Why there is no good answer, in one line; empty: it is one.
std::string failure_of(const world::HttpAnswered& answer);

}  // namespace core::consul

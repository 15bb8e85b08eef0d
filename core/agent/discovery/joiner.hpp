// Joins the configured servers: a server joins their gossip pool, and a client receives their addresses.
//
//   start_join      tried once; if it fails, the agent exits
//   retry_join      retried on failure; a server also resolves the names again while it has no leader
//   client_servers  resolved at startup, and again if no address was found or no known server responds
//
// Only host names are resolved again, because IP addresses cannot change.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/discovery/names.hpp"
#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Joiner {
 public:
  /// The completion callback. `count` is the number of servers that were joined or, for a client, resolved.
  using Then = std::function<void(Turn&, int count, const std::string& error)>;

  Joiner(const Config& config, Calls& calls, ServerHalf& server, ClientHalf& client, Replies& replies, Names& names)
      : config_(config), calls_(calls), server_(server), client_(client), replies_(replies), names_(names) {}

  /// Joins the gossip pool of these servers. Requires server mode.
  void join(Turn& turn, const std::vector<std::string>& servers, Then then);
  /// Sets the client's servers if at least one resolves. Requires client mode.
  void use_servers(Turn& turn, const std::vector<std::string>& servers, Then then);
  /// Warns once if the client has no servers configured.
  void warn_of_no_servers(Turn& turn);
  /// Whether `start_join` is in progress.
  bool is_starting() const { return is_starting_; }

  using Hooks =
      parts::Hooks<parts::Timer, Started, Stopping, NoServerAnswers, Routed<api::JoinServers>, Routed<api::UseServers>>;
  void on(Turn& turn, const Started& event);
  void on(Turn&, const Stopping&) { is_stopping_ = true; }
  void on(Turn& turn, const NoServerAnswers&);
  void on(Turn& turn, const Routed<api::JoinServers>& routed);
  void on(Turn& turn, const Routed<api::UseServers>& routed);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(retry_join_at_, find_servers_at_); }

 private:
  void start_join(Turn& turn);
  void retry_join(Turn& turn);
  void retry_ended(Turn& turn, int count, const std::string& error);
  void rejoin(Turn& turn);
  void find_servers(Turn& turn);
  void find_servers_again(Now now);

  const Config& config_;
  Calls::Owner calls_;
  ServerHalf& server_;
  ClientHalf& client_;
  Replies& replies_;
  Names& names_;
  Instant retry_join_at_ = Instant::never();  // never() during an attempt
  std::uint32_t failed_attempts_ = 0;
  bool has_joined_ = false;  // `retry_join` has succeeded once
  Instant find_servers_at_ = Instant::never();
  std::optional<Instant> last_lookup_;  // when the client's servers were last resolved
  bool has_warned_ = false;
  bool is_starting_ = false;
  bool is_stopping_ = false;
};

}  // namespace core::agent

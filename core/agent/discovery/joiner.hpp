// Finds the other agents from the configuration: a server joins their gossip, and a client is told whom to talk to.
//
//   start_join      tried once; if it fails, the agent exits
//   retry_join      tried until it succeeds. A server looks its names up again for as long as it has no leader
//   client_servers  looked up at the start, and again when they gave no address or no known server answers
//
// Addresses are never looked up again, because only names can come to mean something else.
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
  /// `count` servers were reached, or found for the client.
  using Then = std::function<void(Turn&, int count, const std::string& error)>;

  Joiner(const Config& config, Calls& calls, ServerHalf& server, ClientHalf& client, Replies& replies, Names& names)
      : config_(config), calls_(calls), server_(server), client_(client), replies_(replies), names_(names) {}

  /// Joins the gossip of these servers. Only with a server.
  void join(Turn& turn, const std::vector<std::string>& servers, Then then);
  /// Gives the client these servers, if any has an address. Only with a client.
  void use_servers(Turn& turn, const std::vector<std::string>& servers, Then then);
  /// Logs once that the client has nobody to talk to, unless servers are configured.
  void warn_of_no_servers(Turn& turn);
  /// `start_join` is under way.
  bool is_starting() const { return is_starting_; }

  void on(Turn& turn, const Started& event);
  void on(Turn&, const Stopping&) { is_stopping_ = true; }
  void on(Turn& turn, const NoServerAnswers&) { find_servers_again(turn.now); }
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
  Instant retry_join_at_ = Instant::never();  // never while an attempt is under way
  std::uint32_t failed_attempts_ = 0;
  bool has_joined_ = false;  // `retry_join` has succeeded once
  Instant find_servers_at_ = Instant::never();
  std::optional<Instant> last_lookup_;  // of the client's servers
  bool has_warned_ = false;
  bool is_starting_ = false;
  bool is_stopping_ = false;
};

}  // namespace core::agent

// Finds servers in Consul's catalog (`auto_join`), one search at a time. A server searches while it has no leader and
// no peers. A client searches at startup if no servers are configured, and when no server responds.
#pragma once

#include "core/agent/discovery/consul_presence.hpp"
#include "core/agent/discovery/joiner.hpp"
#include "core/consul/discovery.hpp"

namespace core::agent {

class ConsulSearch {
 public:
  ConsulSearch(const Config& config, Calls& calls, const ServerHalf& server, Joiner& joiner, ConsulPresence& consul);

  using Hooks = parts::Hooks<parts::Timer, Started, NoServerAnswers>;
  void on(Turn& turn, const Started& event);
  void on(Turn& turn, const NoServerAnswers& event);
  void wake(Turn& turn);
  Instant deadline() const { return search_at_; }

 private:
  bool is_enabled() const { return config_.consul && config_.consul->auto_join; }
  void open_calls(Turn& turn, std::size_t from);
  void answered(Turn& turn, const world::HttpAnswered& answer);
  void found_for_server(Turn& turn, consul::Discovery::Found& found);
  void found_for_client(Turn& turn, const consul::Discovery::Found& found);

  const Config& config_;
  const ServerHalf& server_;
  Joiner& joiner_;
  ConsulPresence& consul_;
  consul::Discovery discovery_;
  Calls::Owner calls_;
  Instant search_at_ = Instant::never();
};

}  // namespace core::agent

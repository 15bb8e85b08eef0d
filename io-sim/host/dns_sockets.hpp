// The sockets of a simulated client's DNS server. Queries and answers are values here, without a wire format.
#pragma once

#include <map>
#include <string>

#include "core/world/dns.hpp"
#include "io-sim/host/agent_link.hpp"

namespace io_sim {

class DnsSockets {
 public:
  explicit DnsSockets(AgentLink& link) : link_(link) {}

  void on(const core::world::ListenDns& listen);
  void on(const core::world::CloseDns& close) { listeners_.erase(close.alloc_id); }
  /// Nothing to do, because watchers have already seen the answer.
  void on(const core::world::AnswerDns& /*answer*/) {}
  void on(const core::world::ForwardDns& forward);
  void on(const core::world::SetDnsFallback& fallback) { fallback_ = fallback; }

  /// Numbers the query and delivers it. It is lost if nothing listens at `to` in the network `query.alloc_id`.
  void ask(const core::Address& to, core::world::DnsQueried query);
  /// By allocation ID, or "" for the host's network.
  const std::map<std::string, core::Address>& listeners() const { return listeners_; }
  /// What the standby would know if the agent ended now.
  const core::world::SetDnsFallback& fallback() const { return fallback_; }
  void agent_ended() {
    listeners_.clear();
    fallback_ = {};
  }

 private:
  AgentLink& link_;
  std::map<std::string, core::Address> listeners_;
  core::world::SetDnsFallback fallback_;
  core::world::DnsQueryId last_query_;
};

}  // namespace io_sim

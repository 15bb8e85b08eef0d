// The sockets of a simulated client's DNS server, and the standby that serves them while the agent does not run.
// Queries and answers are values here, without a wire format.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/world/dns.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/packet_filter.hpp"

namespace core::client {
class DnsStandby;
}

namespace io_sim {

class DnsSockets {
 public:
  using Answered = std::function<void(const core::world::AnswerDns&)>;

  /// Without `filter`, the standby can write no rules.
  explicit DnsSockets(AgentLink& link) : link_(link) {}
  DnsSockets(AgentLink& link, PacketFilter& filter) : link_(link), filter_(&filter) {}

  void on(const core::world::ListenDns& listen);
  void on(const core::world::CloseDns& close) { listeners_.erase(close.alloc_id); }
  void on(const core::world::AnswerDns& answer);
  void on(const core::world::ForwardDns& forward);
  void on(const core::world::SetDnsFallback& fallback) { fallback_ = fallback; }
  void on(const core::world::UpdateDnsCopy& update);

  /// Numbers the query and delivers it. It is lost if nothing listens at `to` in the network `query.alloc_id`.
  void ask(const core::Address& to, core::world::DnsQueried query);
  /// `then` gets the answer of the agent or the standby, in a later step. It is not called for a query that is lost or
  /// forwarded. Returns false if nothing listens.
  bool ask(const core::Address& to, core::world::DnsQueried query, Answered then);
  /// The agent's, by allocation ID, or "" for the host's network.
  const std::map<std::string, core::Address>& listeners() const { return listeners_; }
  /// What the standby would know if the agent ended now.
  const core::world::SetDnsFallback& fallback() const { return fallback_; }
  /// Whether the standby of an agent that has ended listens at `to` in the network `alloc_id`.
  bool has_standby(const core::Address& to, const std::string& alloc_id) const;
  /// What that standby answers, or nullopt if it forwards the query. For a short name, it also writes the rules.
  /// Requires has_standby().
  std::optional<core::world::AnswerDns> standby_answer(const core::world::DnsQueried& query) const;
  void agent_ended();
  void lose_power() { left_.clear(); }

 private:
  struct Left {
    core::Address address;
    std::shared_ptr<const core::client::DnsStandby> standby;
  };
  struct Open {
    core::Address to;
    core::world::DnsQueried query;
    Answered then;
  };

  AgentLink& link_;
  PacketFilter* filter_ = nullptr;
  std::map<std::string, core::Address> listeners_;
  core::world::SetDnsFallback fallback_;
  std::shared_ptr<core::client::DnsStandby> standby_;  // of the running agent
  std::map<std::string, Left> left_;                   // the listeners that standbys serve, by allocation ID
  bool has_inherited_ = false;
  std::map<core::world::DnsQueryId, Open> open_;  // those with a `then`
  core::world::DnsQueryId last_query_;
};

}  // namespace io_sim

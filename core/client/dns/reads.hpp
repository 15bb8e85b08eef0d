// Sends the DNS server's reads to the servers. With ACLs, it uses the workload identity of a task on this node.
//
// The servers let every workload identity read the same services (is_for_own_tasks in core/api/needs.hpp), so one
// task's results hold for all. If that rule ever depends on the identity, DnsCatalog must keep results per identity.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include <boost/json/array.hpp>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/server_link.hpp"

namespace core::client {

class DnsReads {
 public:
  DnsReads(const Config& config, Calls& calls, const ServerLink& link, const Allocations& allocations)
      : settings_(config.dns),
        has_private_services_(config.private_services.enabled),
        link_(link),
        allocations_(allocations),
        calls_(calls),
        signing_(calls) {}

  struct Result {
    boost::json::array rows;
    std::uint64_t index = 0;
  };
  /// Receives nullopt if the read failed.
  using Then = std::function<void(Turn&, const std::optional<Result>&)>;
  bool is_ready() const { return link_.can_call() && (!settings_.acl_enabled || !token_.empty()); }
  /// Whether a read that has just failed will have a new identity in a moment.
  bool renews_identity() const { return signing_.has_open() || deadline() != Instant::never(); }
  /// Reads what serves at `path`. Unless `index` is 0, the servers wait for a change after it. Requires is_ready().
  void get(Turn& turn, const std::string& path, const std::string& namespace_, std::uint64_t index, Then then);
  /// The same, but the servers answer after `wait` even without a change.
  void get(Turn& turn, const std::string& path, const std::string& namespace_, std::uint64_t index, Duration wait,
           Then then);
  static constexpr Duration default_wait = 60s;

  using Hooks = parts::Hooks<parts::Timer, AllocChanged, HeartbeatAnswered>;
  void on(Turn& turn, const AllocChanged& changed);
  void on(Turn& turn, const HeartbeatAnswered&);
  void wake(Turn& turn);
  Instant deadline() const { return sign_at_ == Instant::never() || can_sign() ? sign_at_ : Instant::never(); }

 private:
  struct Open {
    parts::Ticket ticket;
    Address server;
    Then then;
  };
  bool can_sign() const { return link_.can_call() && !signing_.has_open(); }
  const AllocRunner* next_signer() const;
  std::optional<Result> result_of(Turn& turn, const wire::rpc::Body& body);

  const DnsSettings& settings_;
  const bool has_private_services_;
  const ServerLink& link_;
  const Allocations& allocations_;
  Calls::Owner calls_;
  Calls::Owner signing_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_read_ = 0;
  std::string signer_;  // the allocation whose identity was requested last
  std::string token_;
  Instant sign_at_ = Instant::never();
  Instant warn_at_;
};

}  // namespace core::client

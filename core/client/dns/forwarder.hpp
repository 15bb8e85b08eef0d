// Forwards queries for names outside the cluster's domain. It tries each recursor once, starting with the last one that
// responded, and answers SERVFAIL if all fail. It has no cache.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/client/dns/listeners.hpp"

namespace core::client {

class DnsForwarder {
 public:
  DnsForwarder(const Config& config, Calls& calls, const DnsListeners& listeners)
      : settings_(config.dns), listeners_(listeners), calls_(calls) {}

  /// Finishes the query, now or later. `alloc_id` is empty if the sender is not a task.
  void forward(Turn& turn, world::DnsQueryId query, const std::string& alloc_id);
  std::uint64_t successes() const { return successes_; }
  std::uint64_t failures() const { return failures_; }

  using Hooks = parts::Hooks<>;

 private:
  struct Forward {
    world::DnsQueryId query;
    std::string alloc_id;
    std::size_t first = 0;  // the position of the first recursor to try
    std::size_t attempts = 0;
  };
  void find_recursors(Turn& turn);
  void set_recursors(Turn& turn, std::vector<Address> recursors);
  void attempt(Turn& turn, Forward pending);
  void finish(Turn& turn, const Forward& pending, const std::string& error);

  const DnsSettings& settings_;
  const DnsListeners& listeners_;
  Calls::Owner calls_;
  std::vector<Address> recursors_;
  std::size_t preferred_ = 0;
  Instant find_at_;  // after this, the next query reads resolv.conf again
  bool is_finding_ = false;
  std::vector<Forward> waiting_;                  // for the first recursors
  std::map<std::string, std::size_t> in_flight_;  // by allocation ID
  std::size_t total_in_flight_ = 0;
  Instant warn_at_;
  std::uint64_t successes_ = 0;
  std::uint64_t failures_ = 0;
};

}  // namespace core::client

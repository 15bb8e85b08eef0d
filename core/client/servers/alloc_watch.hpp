// Learns what the servers want this node to run: one blocking query for the list, then the allocations that have
// changed, in batches.
//
// A server that lags may leave out what a newer one listed. So an allocation is taken for removed only when a server
// whose state is at least as new as that allocation says that it does not know it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/registration.hpp"

namespace core::client {

class AllocWatch {
 public:
  AllocWatch(Calls& calls, ServerLink& link, Registration& registration, Allocations& allocs)
      : link_(link), registration_(registration), allocs_(allocs), list_call_(calls, link), pull_call_(calls, link) {}

  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const HeartbeatAnswered& answered);
  void on(Turn& turn, const NodeIdsInUse&);
  void wake(Turn& turn);
  Instant deadline() const { return watch_at_; }

  /// The servers have said what is to run here, since the start or since the node got new IDs.
  bool has_listed() const { return has_listed_; }

 private:
  static constexpr std::size_t max_batch = 128;
  /// A list that is being worked through.
  struct Pulling {
    wire::rpc::NodeAllocs list;
    std::vector<std::string> changed{};  // new or newer
    std::vector<std::string> missing{};  // held here, but not listed: to be confirmed
    std::set<std::string> asked{};       // in the open call
    bool is_incomplete = false;          // a listed allocation was not found
  };

  void start_over(Turn& turn);
  void listed(Turn& turn, const wire::rpc::NodeAllocs& list);
  void pull(Turn& turn);
  void pulled(Turn& turn, const wire::rpc::Allocs& allocs);
  void failed(Turn& turn, const CallFailure& failure);

  ServerLink& link_;
  Registration& registration_;
  Allocations& allocs_;
  ServerCall list_call_;
  ServerCall pull_call_;
  std::optional<Pulling> pulling_;
  Instant watch_at_ = Instant::never();
  std::uint64_t watch_index_ = 0;  // of the last list that was taken up whole
  std::uint64_t watch_size_ = 0;   // of the same list
  std::uint64_t seen_index_ = 0;   // of the newest state that something held here is from
  std::size_t batch_ = max_batch;  // smaller while answers are too large
  bool has_listed_ = false;
  bool has_waiting_ = false;  // the last list named allocations that wait for another node
};

}  // namespace core::client

// Watches the servers for this node's allocations: lists them with a blocking query, then fetches the changed ones in
// batches.
//
// A lagging server may omit an allocation that a more up-to-date server listed. An allocation therefore counts as
// removed only if it is missing from a server state that is at least as recent as the allocation.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/servers/origins.hpp"
#include "core/client/servers/registration.hpp"

namespace core::client {

class AllocWatch {
 public:
  AllocWatch(Calls& calls, ServerLink& link, Registration& registration, Allocations& allocs)
      : link_(link), registration_(registration), allocs_(allocs), list_call_(calls, link), pull_call_(calls, link) {}
  AllocWatch(Calls& calls, ServerLink& link, Registration& registration, Allocations& allocs, Origins& origins)
      : AllocWatch(calls, link, registration, allocs) {
    origins_ = &origins;
  }

  using Hooks = parts::Hooks<parts::Timer, Registered, HeartbeatAnswered, NodeIdsInUse>;
  void on(Turn& turn, const Registered& registered);
  void on(Turn& turn, const HeartbeatAnswered& answered);
  void on(Turn& turn, const NodeIdsInUse&);
  void wake(Turn& turn);
  Instant deadline() const { return watch_at_; }

  /// True if an allocation list has arrived since startup or since the node got new IDs.
  bool has_listed() const { return has_listed_; }

 private:
  static constexpr std::size_t max_batch = 128;
  /// An allocation list that is being processed.
  struct Pulling {
    wire::rpc::NodeAllocs list;
    std::vector<std::string> changed{};  // new or updated allocations
    std::vector<std::string> missing{};  // local allocations that are not listed; their removal must be confirmed
    std::set<std::string> asked{};       // IDs in the pending call
    bool is_incomplete = false;          // a listed allocation was not found
  };

  void start_over(Turn& turn);
  void listed(Turn& turn, const wire::rpc::NodeAllocs& list);
  void find_missing(Pulling& pulling);
  void stop_ended(Turn& turn, const wire::rpc::NodeAllocs& list);
  void pull(Turn& turn);
  void pulled(Turn& turn, const wire::rpc::Allocs& allocs);
  void failed(Turn& turn, const CallFailure& failure);

  ServerLink& link_;
  Registration& registration_;
  Allocations& allocs_;
  Origins* origins_ = nullptr;
  ServerCall list_call_;
  ServerCall pull_call_;
  std::unique_ptr<Pulling> pulling_;
  Instant watch_at_ = Instant::never();
  std::uint64_t watch_index_ = 0;  // index of the last fully processed list
  std::uint64_t watch_size_ = 0;   // size of that list
  std::uint64_t seen_index_ = 0;   // highest server index seen for any local allocation
  std::size_t batch_ = max_batch;  // batch size; reduced when a response is too large
  int lost_pulls_ = 0;             // fetches in a row whose connection failed
  bool has_listed_ = false;
  bool is_in_step_ = false;   // the client has exactly the allocations of that list, so it needs only the changes
  bool has_waiting_ = false;  // a listed allocation is waiting for its previous allocation on another node
};

}  // namespace core::client

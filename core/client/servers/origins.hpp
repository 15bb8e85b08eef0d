// Remembers which cluster placed this node's allocations, so that servers that have lost their state cannot stop them.
//
// Such servers begin a state with a new cluster ID, and a restored snapshot brings the old one back. An allocation of
// another cluster is kept, with its data, until the servers know its job: then an operator has run the job again.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/client/alloc/allocations.hpp"
#include "core/client/store.hpp"

namespace core::client {

class Origins {
 public:
  Origins(Calls& calls, const Store& store, const Allocations& allocs)
      : store_(store), allocs_(allocs), calls_(calls) {}

  using Hooks = parts::Hooks<ClientStarted>;
  void on(Turn&, const ClientStarted& started);

  /// Call with each list. Returns true if it comes from another cluster than the last one.
  bool note(Turn& turn, const wire::rpc::NodeAllocs& list);
  bool is_foreign(const std::string& alloc_id) const { return foreign_.contains(alloc_id); }
  /// Whether the allocation stays although the list lacks it.
  bool keeps(const model::Allocation& alloc, const wire::rpc::NodeAllocs& list) const;
  /// For NodeAllocsWanted::kept_jobs.
  std::vector<std::string> kept_jobs() const;

 private:
  const Store& store_;
  const Allocations& allocs_;
  Calls::Owner calls_;
  std::string cluster_;                         // of the last list; empty: not known yet
  std::map<std::string, std::string> foreign_;  // the clusters of the allocations that `cluster_` has not placed
  bool is_stored_ = true;
};

}  // namespace core::client

// Runs a campaign on a Nomad cluster. It works like search::hunt(), but runs each shard as a batch job.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "simulator/search/hunt.hpp"
#include "simulator/search/shards/settings.hpp"

namespace simulator::shards {

/// All callbacks run on the caller's thread.
struct Listeners {
  /// Called several times per second with the totals so far and the number of running and queued shards.
  std::function<void(const search::Hunted& so_far, const std::string& shards)> progress;
  /// Called with the first failure of each group, once all earlier rounds have finished.
  std::function<void(const search::Failure& first)> found;
  /// Called for cluster events, such as a lost shard.
  std::function<void(const std::string& text)> note;
};

/// Returns the same result as a single-threaded search::hunt(). `options` must set `seeds` and `block` (the shard
/// size). `jobs` is the number of threads per shard.
///
/// If the cluster cannot finish the campaign, this gives up and sets the result's `error` to the reason. It purges the
/// campaign's jobs before it returns, and reports a failure to purge them through `note`.
search::Hunted hunt(const std::vector<Scenario>& scenarios, const search::HuntOptions& options,
                    const std::string& mutant, ClusterSettings settings, const Listeners& listeners);

}  // namespace simulator::shards

// A campaign on a Nomad cluster: search::hunt(), with each shard as a batch job.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "simulator/search/hunt.hpp"
#include "simulator/shards/settings.hpp"

namespace simulator::shards {

/// All are called from the caller's thread.
struct Listeners {
  /// Several times a second: the sums so far, and how many shards run and wait.
  std::function<void(const search::Hunted& so_far, const std::string& shards)> progress;
  /// The first failure of each group, once all earlier rounds are in.
  std::function<void(const search::Failure& first)> found;
  /// What happened on the cluster, such as a lost shard.
  std::function<void(const std::string& text)> note;
};

/// The result is that of search::hunt() with the same options on one thread. `options` has `seeds` and `block`, the
/// size of a shard; `jobs` is the number of threads of each shard.
///
/// It always returns: if the cluster cannot finish the campaign, the result's `error` says why. Before it returns it
/// purges its jobs, or notes that it could not.
search::Hunted hunt(const std::vector<Scenario>& scenarios, const search::HuntOptions& options,
                    const std::string& mutant, ClusterSettings settings, const Listeners& listeners);

}  // namespace simulator::shards

// Compares the old cluster, the new cluster, and the saved state that the new one was imported from.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "agent/cli/api.hpp"
#include "core/state/state.hpp"

namespace agent::cli::migrate {

/// A cluster's answers to the list routes.
struct Listing {
  std::vector<Json> nodes, jobs, allocs;
};
std::expected<Listing, std::string> read_listing(Api& api);

/// An object that was added, changed or deleted in the old cluster after the save.
struct OldChange {
  std::string type;
  std::string name;
  std::string change;
};

struct OldCluster {
  bool is_paused = false;
  Listing listing;
  std::vector<OldChange> changes;
};
/// Needs a management token, because other tokens get incomplete lists.
std::expected<OldCluster, std::string> read_old_cluster(Api& old, const core::state::State& saved);

struct MachineStatus {
  std::string id;
  std::string name;
  std::string here;        // waiting, moved, abandoned or down
  std::string there;       // its status in the old cluster; empty if unknown
  std::size_t allocs = 0;  // that have not ended in the new cluster
};
/// `old` is null if the old cluster cannot be read.
std::vector<MachineStatus> machines_of(const core::state::State& saved, const Listing& here, const OldCluster* old);

struct HeldJob {
  std::string name_space;
  std::string id;
  std::string action;  // release, stop or wait
  std::string why;
  std::optional<core::WallTime> last_launch{};  // of a periodic job, in the old cluster
};
std::vector<HeldJob> held_jobs_of(const core::state::State& saved, const Listing& here, const OldCluster* old);

}  // namespace agent::cli::migrate

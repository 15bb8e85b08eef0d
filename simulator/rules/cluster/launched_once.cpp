#include "simulator/rules/cluster/launched_once.hpp"

#include <fmt/format.h>

namespace simulator::checkers {

std::optional<std::string> LaunchedOnce::committed(const Commit& commit) {
  const auto* const launch =
      commit.command == nullptr ? nullptr : core::base::get_if<core::state::LaunchJob>(commit.command);
  if (launch == nullptr || !launch->child) return std::nullopt;
  // Ignore a launch whose child job already existed, because such a launch changes nothing.
  const auto job = commit.sight.state.job(launch->namespace_, launch->child->id);
  if (job == nullptr || job->create_index != commit.entry.index.value) return std::nullopt;
  if (launched_.emplace(launch->namespace_, launch->child->id).second) return std::nullopt;
  return fmt::format("job {} was launched again after its first launch was garbage collected", launch->child->id);
}

}  // namespace simulator::checkers

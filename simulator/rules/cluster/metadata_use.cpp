#include "simulator/rules/cluster/metadata_use.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

bool names_a_cloud(const NodePlan& plan) {
  const auto has_query = [](const std::vector<std::string>& entries) {
    return std::ranges::any_of(entries, [](const std::string& entry) { return entry.contains("provider="); });
  };
  const auto& config = *plan.config;
  return !config.client.cloud.empty() || has_query(config.client.server_join.retry_join) ||
         has_query(config.server.server_join.retry_join) || has_query(config.server.retry_join);
}

}  // namespace

std::optional<std::string> MetadataUse::at_intervals(const Round& round) {
  for (const auto& [node, count] : round.cluster.world().metadata_requests) {
    if (names_a_cloud(round.cluster.plan(node))) permitted_.insert(node);
    if (judged(!permitted_.contains(node)))
      return fmt::format("{} sent {} requests to the metadata service, although its configuration names no cloud",
                         round.cluster.name(node), count);
  }
  return std::nullopt;
}

}  // namespace simulator::checkers

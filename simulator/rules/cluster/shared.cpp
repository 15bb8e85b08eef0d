#include "simulator/rules/cluster/shared.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/describe/hash.hpp"
#include "simulator/rules/health.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

namespace state = core::state;

template <class Table, class Use>
void for_each_row(const state::State& of, const char* what, const Use& use) {
  of.rows<Table>("", [&](const auto& row) {
    typename Table::Value same = *row;
    same.create_index = same.modify_index = 0;
    use(fmt::format("{} {}", what, Table::key(*row)), same);
    return true;
  });
}

}  // namespace

Shared::Shared(const Cluster& cluster, std::size_t region) : region_(region) {
  for (NodeId node = 0; node < cluster.servers(); ++node) {
    const agent::config::AgentConfig& config = *cluster.plan(node).config;
    if (cluster.region_of(node) != region || !config.acl.enabled) continue;
    for (std::size_t other = 0; other < cluster.regions().size(); ++other)
      if (other != region && cluster.region_name(cluster.regions()[other]) == config.server.authoritative_region)
        authority_ = other;
    return;
  }
}

Shared::Rows Shared::rows_of(const state::State& of) {
  Rows out;
  const auto add = [&](const std::string& name, const auto& row) { out.emplace(name, core::describe::hash_of(row)); };
  for_each_row<state::Namespaces>(of, "namespace", add);
  for_each_row<state::NodePools>(of, "node pool", add);
  for_each_row<state::AclPolicies>(of, "policy", add);
  for_each_row<state::AclRoles>(of, "role", add);
  for_each_row<state::AuthMethods>(of, "auth method", add);
  for_each_row<state::BindingRules>(of, "binding rule", add);
  for_each_row<state::AclTokens>(of, "token", [&](const std::string& name, const core::model::AclToken& token) {
    if (token.global) add(name, token);
  });
  return out;
}

std::optional<std::string> Shared::at_intervals(const Round& round) {
  if (!authority_) return std::nullopt;
  const auto there = round.cluster.established_leader(*authority_);
  const auto here = round.cluster.established_leader(region_);
  ServerSet both = 0;
  for (NodeId node = 0; node < round.cluster.servers(); ++node) {
    const std::size_t region = round.cluster.region_of(node);
    if (region == region_ || region == *authority_) both |= ServerSet{1} << node;
  }
  const bool is_calm = there && here && round.health.together_since(both, round.at);
  const std::uint64_t written = is_calm ? round.cluster.server(*there)->state().index() : 0;
  if (!is_calm || written != written_) {
    written_ = written;
    calm_since_ = round.at;
    looked_ = false;
  }
  if (looked_ || round.at - calm_since_ < patience) return std::nullopt;
  looked_ = true;
  const Rows wanted = rows_of(round.cluster.server(*there)->state());
  const Rows found = rows_of(round.cluster.server(*here)->state());
  const auto differ = [&](const Rows& from, const Rows& in, const char* how) -> std::optional<std::string> {
    for (const auto& [name, hash] : from) {
      const auto same = in.find(name);
      if (same != in.end() && judged(same->second == hash)) continue;
      return fmt::format("the {} {} {}, as seen by {}, for {} s", name, how, round.cluster.regions()[region_],
                         round.cluster.name(*here), patience.count() / 1'000'000'000);
    }
    return std::nullopt;
  };
  if (auto wrong = differ(wanted, found, "of the authoritative region has been missing or different in")) return wrong;
  return differ(found, wanted, "was deleted in the authoritative region but has remained in");
}

}  // namespace simulator::checkers

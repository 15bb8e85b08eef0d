#include "simulator/rules/jobs/fit.hpp"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string_view>
#include <vector>

#include <re2/re2.h>

#include "core/base/glob.hpp"
#include "core/model/consul_wish.hpp"
#include "simulator/rules/jobs/device_fit.hpp"
#include "simulator/rules/jobs/room.hpp"
#include "simulator/rules/jobs/versions.hpp"

namespace simulator::promises {
namespace {

std::vector<const model::Constraint*> constraints_of(const model::Job& job, const model::TaskGroup& group) {
  std::vector<const model::Constraint*> out;
  for (const model::Constraint& one : job.constraints) out.push_back(&one);
  for (const model::Constraint& one : group.constraints) out.push_back(&one);
  for (const model::Task& task : group.tasks)
    for (const model::Constraint& one : task.constraints) out.push_back(&one);
  return out;
}

bool is_distinct(const model::Constraint& constraint) { return constraint.operand.starts_with("distinct_"); }

template <class Value>
bool is_in_order(const Value& left, std::string_view comparison, const Value& right) {
  return left == right ? comparison.ends_with('=') : comparison.starts_with(left < right ? '<' : '>');
}

std::set<std::string> items_of(const std::string& list) {
  static const re2::RE2 item("([^, ](?:[^,]*[^, ])?)");
  std::set<std::string> out;
  re2::StringPiece rest(list);
  for (std::string one; re2::RE2::FindAndConsume(&rest, item, &one);) out.insert(one);
  return out;
}

// Applies a constraint operator to two values that are both set. Returns nullopt if it cannot evaluate the comparison.
std::optional<bool> compare(const std::string& left, const std::string& operand, const std::string& right) {
  if (operand == "=" || operand == "==" || operand == "is") return left == right;
  if (operand.starts_with('<') || operand.starts_with('>')) {
    static const re2::RE2 number(R"(\d{1,9}(\.\d{1,6})?)");
    if (re2::RE2::FullMatch(left, number) && re2::RE2::FullMatch(right, number))
      return is_in_order(std::stod(left), operand, std::stod(right));
    return is_in_order(left, operand, right);
  }
  if (operand == "regexp") return re2::RE2::PartialMatch(left, re2::RE2(right, re2::RE2::Quiet));
  if (operand == "version" || operand == "semver") return is_in_ranges(left, right, operand == "semver");
  if (!operand.starts_with("set_contains")) return std::nullopt;
  const std::set<std::string> items = items_of(left);
  const auto is_there = [&](const std::string& item) { return items.contains(item); };
  return operand == "set_contains_any" ? std::ranges::any_of(items_of(right), is_there)
                                       : std::ranges::all_of(items_of(right), is_there);
}

// Returns whether the node can provide the requested host volume. Returns nullopt for CSI, dynamic, per-allocation and
// sticky volumes, which this checker does not model.
std::optional<bool> has_volume(const model::Node& node, const model::VolumeRequest& request) {
  if (request.type != "host" || request.per_alloc || request.sticky) return std::nullopt;
  const auto volume = node.host_volumes.find(request.source);
  if (volume == node.host_volumes.end()) return false;
  if (!volume->second.id.empty()) return std::nullopt;
  return request.read_only || !volume->second.read_only;
}

bool has_host_networks(const model::Node& node, const model::NetworkResource& network) {
  const auto is_there = [&](const model::Port& port) {
    return port.host_network.empty() || address_of(node, port.host_network);
  };
  return std::ranges::all_of(network.reserved_ports, is_there) && std::ranges::all_of(network.dynamic_ports, is_there);
}

}  // namespace

std::optional<std::string> value_of(const std::string& target, const model::Node& node) {
  if (!target.starts_with("${") || !target.ends_with('}')) return target;
  const std::string name = target.substr(2, target.size() - 3);
  if (name == "node.datacenter") return node.datacenter;
  if (name == "node.unique.name") return node.name;
  if (name == "node.unique.id") return node.id;
  if (name == "node.class") return node.node_class;
  if (name == "node.pool") return node.node_pool;
  const auto& values = name.starts_with("meta.") ? node.meta : node.attributes;
  const auto found = values.find(name.substr(name.find('.') + 1));
  return found == values.end() ? std::nullopt : std::optional(found->second);
}

std::optional<bool> holds(const model::Constraint& constraint, const model::Node& node) {
  const auto left = value_of(constraint.l_target, node);
  const auto right = value_of(constraint.r_target, node);
  const std::string& operand = constraint.operand;
  if (operand == "!=" || operand == "not") return left != right;
  if (operand == "is_set") return left.has_value();
  if (operand == "is_not_set") return !left.has_value();
  if (model::is_wish_for_consul(constraint)) return std::nullopt;
  return left && right ? compare(*left, operand, *right) : false;
}

std::optional<bool> may_run_on(const model::Job& job, const model::TaskGroup& group, const model::Node& node) {
  const auto has_node = [&](const std::string& pattern) { return core::base::matches_glob(pattern, node.datacenter); };
  if (std::ranges::none_of(job.datacenters, has_node)) return false;
  if (job.node_pool != "all" && job.node_pool != node.node_pool) return false;
  if (!group.networks.empty() && !has_host_networks(node, group.networks.front())) return false;
  // Missing devices prevent a placement, but do not stop an allocation that runs.
  bool is_sure = has_free_devices(group, node, {});
  for (const auto& [name, request] : group.volumes) {
    const auto is_there = has_volume(node, request);
    if (is_there == false) return false;
    is_sure = is_sure && is_there.has_value();
  }
  for (const model::Task& task : group.tasks) {
    const auto driver = node.drivers.find(task.driver);
    is_sure = is_sure && driver != node.drivers.end() && driver->second.detected && driver->second.healthy;
  }
  for (const model::Constraint* constraint : constraints_of(job, group)) {
    if (is_distinct(*constraint)) continue;
    const auto is_met = holds(*constraint, node);
    if (is_met == false) return false;
    is_sure = is_sure && is_met.has_value();
  }
  return is_sure ? std::optional(true) : std::nullopt;
}

bool wants_distinct(const model::Job& job, const model::TaskGroup& group) {
  return std::ranges::any_of(constraints_of(job, group), [](const auto* one) { return is_distinct(*one); });
}

bool breaks_distinct(const State& state, const model::Job& job, const model::TaskGroup& group, const model::Node& node,
                     const Allocs& others) {
  return std::ranges::any_of(constraints_of(job, group), [&](const model::Constraint* constraint) {
    if (!is_distinct(*constraint)) return false;
    if (constraint->operand == "distinct_hosts")
      return constraint->r_target != "false" &&
             std::ranges::any_of(others, [&](const Alloc& other) { return other->node_id == node.id; });
    const auto value = value_of(constraint->l_target, node);
    const auto shares_value = [&](const Alloc& other) {
      const auto there = state.node(other->node_id);
      return there != nullptr && value_of(constraint->l_target, *there) == value;
    };
    const long maximum = std::max(1L, std::strtol(constraint->r_target.c_str(), nullptr, 10));
    return !value || std::ranges::count_if(others, shares_value) >= maximum;
  });
}

bool prefers_nodes(const model::Job& job, const model::TaskGroup& group) {
  return job.spreads.size() + group.spreads.size() + job.affinities.size() + group.affinities.size() > 0 ||
         std::ranges::any_of(group.tasks, [](const model::Task& task) { return !task.affinities.empty(); });
}

}  // namespace simulator::promises

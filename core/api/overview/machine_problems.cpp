#include "core/api/overview/machine_problems.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/core.h>

#include "core/api/overview/member_problems.hpp"
#include "core/base/text.hpp"
#include "core/describe/text.hpp"
#include "core/model/device_use.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/model/unresponsive.hpp"
#include "core/state/arrivals.hpp"
#include "core/trust/authority.hpp"

namespace core::api {
namespace {

namespace warning = model::machine_warning;

constexpr Duration urgent_expiry = 7 * 24h;

WallTime time_in_warning(std::string_view seconds) {
  return {std::int64_t{base::parse_number<std::uint32_t>(seconds).value_or(0)} * std::nano::den};
}

std::string warning_of(const model::Node& node, const char* key) {
  const auto found = node.attributes.find(std::string(warning::attribute_prefix) + key);
  return found != node.attributes.end() ? std::string(found->second) : "";
}

Problem expiry_problem(const std::string& machine, bool is_ca, WallTime end, WallTime now) {
  const bool is_over = end <= now;
  constexpr model::ProblemKind kinds[2][2] = {{"certificate-expiring", "certificate-expired"},
                                              {"ca-expiring", "ca-expired"}};
  const std::string when = describe::wall_time_text(end);
  Problem out = machine_problem(kinds[is_ca][is_over], machine, when,
                                is_ca ? fmt::format("ca\n{} at {}", is_over ? "expired" : "expires", when)
                                      : fmt::format("{}\n{}", warning::certificate_ends, machine));
  out.is_critical = end - now < urgent_expiry;
  out.time = is_over ? end.unix_ns : 0;
  return out;
}

Problem of_node(const model::Node& node, Problem problem, WallTime time) {
  problem.time = time.is_set() ? time.unix_ns : 0;
  problem.node_id = node.id;
  problem.node_name = node.name;
  return problem;
}

// Returns nullopt for a key of a later release.
std::optional<Problem> reported_problem(const Call& call, const std::string& machine, std::string_view key,
                                        const std::string& value) {
  if (key == warning::certificate_ends || key == warning::ca_ends) {
    Problem out = expiry_problem(machine, key == warning::ca_ends, time_in_warning(value), call.now.wall);
    if (key == warning::certificate_ends && trust::trust_of(call.state()) != nullptr)
      out.facts.advice =
          "Its renewal has failed. Check that machine's clock, and its log for errors about the certificate.";
    return out;
  }
  for (const model::ProblemKindRow& row : model::problem_kinds::rows)
    if (!key.empty() && key == row.warning)
      return machine_problem(model::ProblemKind(row), machine, value, fmt::format("{}\n{}", key, machine));
  return std::nullopt;
}

void add_plugin_problems(const model::Node& node, std::vector<Problem>& out) {
  const auto add = [&](std::string_view what, const std::string& name, const std::string& why, WallTime time) {
    const std::string cause = fmt::format("{} \"{}\" is unhealthy{}{}", what, name, why.empty() ? "." : ": ", why);
    out.push_back(of_node(node, machine_problem("plugin-unhealthy", node.name, cause, "plugin\n" + cause), time));
  };
  for (const auto& [name, driver] : node.drivers) {
    if (!driver.detected || driver.healthy) continue;
    // These are enabled by default, and never work on a host without cgroups.
    if ((name == "exec" || name == "java") && !node.attributes.contains("unique.cgroup.mountpoint")) continue;
    add("Driver", name, driver.health_description, driver.update_time);
  }
  for (const auto* const plugins : {&node.csi_controller_plugins, &node.csi_node_plugins})
    for (const auto& [id, plugin] : *plugins)
      if (!plugin.healthy) add("CSI plugin", id, plugin.health_description, plugin.update_time);
  for (const model::NodeDeviceGroup& group : node.node_resources.devices)
    if (const auto one = std::ranges::find(group.instances, false, &model::NodeDevice::healthy);
        one != group.instances.end())
      add("Device", model::device_name(group), one->health_description, {});
}

// The server of a stopped agent is missed all the same, but its disk and its network are not to blame.
void explain_by_stop(const std::string& name, std::vector<Problem>& problems) {
  for (Problem& one : problems) {
    if (one.server != name || (!one.is("server-failed") && !one.is("server-impaired"))) continue;
    one = machine_problem("server-failed/stopped", name, "", one.root_key);
    one.server = name;
  }
}

Problem stopped_agent_problem(const model::Node& node, const model::AnnouncedStop& stop) {
  Problem out = of_node(
      node, machine_problem("agent-stopped", node.name, describe::duration_text(stop.grace), "impaired\n" + node.id),
      stop.time);
  out.facts.advice = fmt::format(
      "Start the agent. If its machine is gone, run `nomad operator api -X PUT /v1/node/{}/purge`.", node.id);
  return out;
}

// Nothing ends the wait for such a node, and its allocations are never replaced.
Problem never_arriving_problem(const model::Node& node) {
  Problem out = of_node(node, machine_problem("node-silent", node.name, "", "silent\n" + node.id), {});
  out.cause = fmt::format(
      "Node \"{}\" has not moved to this cluster, and its machine has registered as a new node. The old node's "
      "allocations still count as running.",
      node.name);
  out.facts.advice = fmt::format("Stop its old tasks, and run `nomad operator migrate abandon {}`.", node.id);
  return out;
}

}  // namespace

std::set<const model::Node*> replaced_nodes(const Call& call, std::span<const model::Node* const> absent) {
  std::set<const model::Node*> out;
  if (absent.empty()) return out;
  std::multimap<std::string_view, const model::Node*> by_name;
  for (const model::Node* node : absent) by_name.emplace(node->name, node);
  const bool has_unique_names = trust::trust_of(call.state()) != nullptr;
  const auto is_same_machine = [&](const model::Node& old, const model::Node& other) {
    if (has_unique_names || old.http_addr != other.http_addr) return has_unique_names;
    const auto address = Address::parse(old.http_addr);
    return address ? !address->is_loopback() : !old.http_addr.empty();
  };
  call.state().nodes("", [&](const state::Ref<model::Node>& other) {
    if (state::is_awaited(*other)) return spend_on_row(call.budget);
    for (auto [one, end] = by_name.equal_range(other->name); one != end && call.budget.spend(1); ++one) {
      const model::Node& old = *one->second;
      const bool is_later =
          other->status == model::NodeStatus::ready || other->status_updated_at > old.status_updated_at;
      if (is_later && is_same_machine(old, *other)) out.insert(&old);
    }
    return spend_on_row(call.budget);
  });
  return out;
}

Problem impaired_node_problem(const model::Node& node) {
  if (const auto stop = model::announced_stop(node); stop && stop->grace > Duration{})
    return stopped_agent_problem(node, *stop);
  WallTime since;
  for (const model::NodeEvent& event : node.events)
    if (event.subsystem == "Storage") since = event.timestamp;
  return of_node(node, machine_problem("node-impaired", node.name, node.impairment, "impaired\n" + node.id), since);
}

Problem server_problem(const TroubledServer& server) {
  const std::string key = "server\n" + server.name;
  if (!server.impairment.empty()) return machine_problem("server-impaired", server.name, server.impairment, key);
  // A peer that gossip does not know is named by its address, and `force-leave` cannot find it.
  const std::string removal = Address::parse(server.name)
                                  ? fmt::format("`nomad operator raft remove-peer -peer-address={}`", server.name)
                                  : "`nomad server force-leave` with its name";
  return machine_problem("server-failed", server.name, removal, key);
}

std::vector<Problem> machine_problems(const Call& call) {
  std::vector<Problem> out;
  // A machine that is also a client reports twice. The values are indexes into `out`.
  std::map<std::pair<std::string, std::string>, std::size_t> of_servers;
  for (const TroubledServer& server : call.view.troubled_servers()) {
    std::string name = server.name;
    if (const std::string region = "." + call.view.region(); name.ends_with(region))
      name.resize(name.size() - region.size());
    if (!server.is_working) out.emplace_back(server_problem(server)).server = name;
    if (!server.is_working && server.impairment.empty())
      if (std::string advice = advice_for_lost_member(call.state(), name); !advice.empty())
        out.back().facts.advice = std::move(advice);
    for (const auto& [key, value] : server.warnings) {
      auto problem = reported_problem(call, name, key, value);
      if (!problem) continue;
      of_servers[{name, key}] = out.size();
      out.emplace_back(std::move(*problem)).server = name;
    }
  }
  if (call.state().scheduler_config().pause_eval_broker)
    out.push_back(machine_problem("scheduling-paused", "", "", "broker"));
  std::vector<const model::Node*> awaited;
  call.state().nodes("", [&](const state::Ref<model::Node>& node) {
    if (state::is_awaited(*node)) awaited.push_back(node.get());
    if (node->status != model::NodeStatus::ready) return spend_on_row(call.budget);
    if (!node->impairment.empty()) {
      if (model::presence_of(*node) == model::Presence::agent_stopped) explain_by_stop(node->name, out);
      out.push_back(impaired_node_problem(*node));
      if (const auto stop = model::announced_stop(*node);
          stop && stop->grace > Duration{} && trust::trust_of(call.state()))
        out.back().facts.advice =
            fmt::format("Start the agent. If its machine is gone, run `nomad cluster leave {}`.", node->name);
    }
    for (const auto& [name, value] : node->attributes) {
      if (!name.starts_with(warning::attribute_prefix)) continue;
      const std::string key(name.substr(warning::attribute_prefix.size()));
      if (value.empty()) continue;
      if (key == warning::disk_low && !node->impairment.empty()) continue;  // one cause
      auto problem = reported_problem(call, node->name, key, std::string(value));
      if (!problem) continue;
      if (const auto same = of_servers.find({node->name, key}); same != of_servers.end()) {
        out[same->second].cause = std::move(problem->cause);  // gossip may have shortened the value
        continue;
      }
      problem->node_id = node->id;
      problem->node_name = node->name;
      out.push_back(std::move(*problem));
    }
    if (node->ready()) add_plugin_problems(*node, out);
    return spend_on_row(call.budget);
  });
  for (const std::string& id : call.view.unheard_nodes()) {
    const auto node = call.state().node(id);
    if (node == nullptr || !node->ready())
      continue;  // an impaired one has its problem, and an ineligible one needs none
    Problem& silent = out.emplace_back(machine_problem("node-silent", node->name, "", "silent\n" + id));
    silent.node_id = id;
    silent.node_name = node->name;
  }
  const auto replaced = replaced_nodes(call, awaited);
  for (const model::Node* node : awaited)
    if (replaced.contains(node)) out.push_back(never_arriving_problem(*node));
  add_member_problems(call, out);
  return out;
}

std::string expiry_before_outage(const model::Node& node) {
  for (const auto& [key, what] : {std::pair{warning::ca_ends, "CA"}, {warning::certificate_ends, "TLS"}})
    if (const std::string end = warning_of(node, key);
        !end.empty() && time_in_warning(end).unix_ns / std::nano::den <= node.status_updated_at)
      return fmt::format("Its {} certificate expired at {}, so it cannot connect until that is replaced.", what,
                         describe::wall_time_text(time_in_warning(end)));
  return "";
}

}  // namespace core::api

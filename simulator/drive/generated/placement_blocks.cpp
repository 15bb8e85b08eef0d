#include "simulator/drive/generated/placement_blocks.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>

namespace simulator::generated {
namespace {

namespace json = boost::json;

constexpr std::array tiers{"2", "10", "9.5", "gold"};
constexpr std::array releases{"1.2.3",  "1.10.0",        "v1.2",  "2.0.0-beta.2", "2.0.0-beta.10", "2.0.0-rc.1",
                              "1.4rc1", "2.0.0+build.5", "1.2.9", "2.0.0-beta.x", "latest"};
constexpr std::array features{"ssd,gpu", "ssd", "gpu , avx"};
constexpr std::array labels{Label{"tier", tiers}, Label{"release", releases}, Label{"features", features}};

json::object comparison(std::string_view left, std::string_view operand, std::string_view right) {
  return {{"LTarget", left}, {"Operand", operand}, {"RTarget", right}};
}

// Picks a constant property of a random node and returns its name and value.
std::pair<std::string, std::string> draw_property(const Drawing& drawing) {
  const core::model::Node& node = *drawing.dice.pick(drawing.nodes);
  const std::size_t kind = drawing.dice.below(7);
  if (const auto rack = node.meta.find("rack"); kind >= 5 && rack != node.meta.end())
    return {"${meta.rack}", rack->second};
  if (kind == 4 && !node.node_class.empty()) return {"${node.class}", node.node_class};
  if (kind >= 2) return {"${node.datacenter}", node.datacenter};
  return {"${node.unique.name}", node.name};
}

json::object draw_version_comparison(Dice& dice) {
  if (dice.chance(25))
    return comparison("${meta.release}", "version", dice.one_of({"~> 1.2", "~> 1.2.1", "~> 2.0.0-beta.2"}));
  const char* const operand = dice.one_of({"version", "semver"});
  return comparison("${meta.release}", operand,
                    dice.one_of({">= 1.2", "< 1.10", ">= 1.2.3, < 2", "!= 1.2.3", "= 1.2.0", "2.0.0", "> 2.0.0-beta.2",
                                 "<= 2.0.0-beta.10", "<= 1.10.0", "> 1.2.3", "< 2.0.0-rc.1", ">= 2.0.0-beta.x"}));
}

// Generates a comparison with a node label. A node may not have the label, and operators can remove it.
json::object draw_label_comparison(Dice& dice) {
  const std::size_t kind = dice.below(8);
  if (kind == 0) return comparison("${meta.features}", dice.one_of({"is_set", "is_not_set"}), "");
  if (kind == 1) return comparison("${meta.tier}", "regexp", dice.one_of({"^[0-9]+$", "5|ol"}));
  if (kind >= 5) return draw_version_comparison(dice);
  const char* const operand = kind == 2 ? dice.one_of({"set_contains", "set_contains_all", "set_contains_any"})
                                        : dice.one_of({">=", "<", ">", "<=", "not", "=="});
  if (kind == 2) return comparison("${meta.features}", operand, dice.one_of({"ssd", "ssd, gpu", "avx,ssd"}));
  return comparison("${meta.tier}", operand, dice.pick(tiers));
}

json::object draw_comparison(const Drawing& drawing) {
  const auto has_labels = [](const auto& node) {
    return std::ranges::any_of(labels, [&](const Label& one) { return node->meta.contains(std::string(one.key)); });
  };
  if (drawing.dice.chance(std::ranges::any_of(drawing.nodes, has_labels) ? 65 : 5))
    return draw_label_comparison(drawing.dice);
  const std::size_t kind = drawing.dice.below(5);
  const auto [target, value] = draw_property(drawing);
  return comparison(target, kind < 2 ? "!=" : "=", kind == 4 ? "none" : value);
}

json::object draw_affinity(const Drawing& drawing) {
  json::object out = draw_comparison(drawing);
  // affinities cannot use is_set or is_not_set
  if (out.at("RTarget") == "") out = comparison("${meta.features}", "=", "ssd");
  out["Weight"] = drawing.dice.one_of({50, 100, -50});
  return out;
}

json::object draw_port(const Drawing& drawing, const char* label) {
  json::object port{{"Label", label}};
  const core::model::Node& node = *drawing.dice.pick(drawing.nodes);
  for (const core::model::NodeNetwork& network : node.node_resources.node_networks)
    for (const core::model::NodeNetworkAddress& address : network.addresses)
      if (address.alias != "default" && drawing.dice.chance(30)) port["HostNetwork"] = address.alias;
  return port;
}

}  // namespace

std::span<const Label> node_labels() { return labels; }

json::value draw_constraints(const Drawing& drawing) {
  const std::size_t kind = drawing.dice.below(drawing.type.starts_with("sys") ? 6 : 9);
  if (kind == 6 || kind == 7) return json::array{json::object{{"Operand", "distinct_hosts"}}};
  if (kind < 6) return json::array{draw_comparison(drawing)};
  const std::string target = draw_property(drawing).first;
  return json::array{comparison(target, "distinct_property", drawing.dice.one_of({"2", "2", "1"}))};
}

json::value draw_affinities(const Drawing& drawing) {
  json::array out{draw_affinity(drawing)};
  if (drawing.dice.chance(25)) out.push_back(draw_affinity(drawing));
  return out;
}

json::value draw_spreads(const Drawing& drawing) {
  auto [target, value] = draw_property(drawing);
  if (drawing.dice.chance(15)) std::tie(target, value) = std::pair("${meta.features}", "ssd");
  json::object spread{{"Attribute", target}, {"Weight", drawing.dice.one_of({50, 100})}};
  if (drawing.dice.chance(45))
    spread["SpreadTarget"] =
        json::array{json::object{{"Value", value}, {"Percent", drawing.dice.one_of({70, 30, 100, 0})}}};
  return json::array{std::move(spread)};
}

json::value draw_networks(const Drawing& drawing) {
  Dice& dice = drawing.dice;
  json::array dynamic;
  json::array fixed;
  json::object http = draw_port(drawing, "http");
  if (dice.chance(35)) http["Value"] = dice.one_of({8080, 8080, 8081, 20'002});
  (http.contains("Value") ? fixed : dynamic).push_back(http);
  for (const char* const label : {"admin", "metrics"}) {
    if (!dice.chance(25)) continue;
    json::object port = draw_port(drawing, label);
    if (dice.chance(25)) port["To"] = dice.one_of({9000, -1});
    dynamic.push_back(std::move(port));
  }
  json::object network;
  // A group in bridge mode joins the service mesh (job_files.cpp).
  if (drawing.nodes.front()->attributes.contains("consul.connect.proxies") &&
      dice.chance(drawing.mix.has("health") ? 15 : 85))
    network["Mode"] = "bridge";
  if (!fixed.empty()) network["ReservedPorts"] = std::move(fixed);
  if (!dynamic.empty()) network["DynamicPorts"] = std::move(dynamic);
  return json::array{std::move(network)};
}

json::value draw_disk(const Drawing& drawing) {
  const std::int64_t whole = drawing.nodes.front()->node_resources.disk.disk_mb;
  if (drawing.dice.chance(30)) return json::object{{"SizeMB", std::max<std::int64_t>(300, whole * 45 / 100)}};
  return json::object{{"Sticky", true}, {"Migrate", drawing.dice.chance(40)}, {"SizeMB", 300}};
}

json::value draw_volumes(const Drawing& drawing) {
  const json::object volume{
      {"Name", "data"}, {"Type", "host"}, {"Source", "data"}, {"ReadOnly", drawing.dice.chance(50)}};
  return json::object{{"data", volume}};
}

json::value draw_datacenters(const Drawing& drawing) {
  const std::string& datacenter = drawing.dice.pick(drawing.nodes)->datacenter;
  return json::array{json::value(drawing.dice.chance(25) ? '*' + datacenter.substr(1) : datacenter)};
}

json::value draw_node_pool(const Drawing& drawing) {
  return json::value(drawing.dice.chance(50) ? "all" : drawing.dice.pick(drawing.nodes)->node_pool);
}

void draw_task_placement(const Drawing& drawing, json::object& task) {
  Dice& dice = drawing.dice;
  json::object& resources = task.at("Resources").as_object();
  if (dice.chance(10)) resources["MemoryMaxMB"] = 2 * resources.at("MemoryMB").as_int64();
  if (dice.chance(8)) {
    resources["CPU"] = drawing.nodes.front()->node_resources.cpu.cpu_shares * dice.one_of({30, 45, 80}) / 100;
  } else if (dice.chance(8)) {
    resources.erase("CPU");
    resources["Cores"] = dice.one_of({1, 2, 3});
  }
  if (dice.chance(4)) task["Constraints"] = json::array{draw_comparison(drawing)};
  if (dice.chance(3) && !drawing.type.starts_with("sys")) task["Affinities"] = json::array{draw_affinity(drawing)};
}

}  // namespace simulator::generated

// Implements the `nomad namespace` commands.
#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/namespaces/namespace_file.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view namespace_argument = "<namespace>";

std::string namespace_path(const std::string& name) { return "/v1/namespace/" + url_escaped(name); }

std::string format_namespaces(const Json& namespaces) {
  if (items(namespaces).empty()) return "No namespaces found";
  std::vector<Row> rows;
  for (const Json& one : items(namespaces)) rows.push_back({text(one, "Name"), text(one, "Description")});
  std::ranges::sort(rows);
  rows.insert(rows.begin(), {"Name", "Description"});
  return format_table(rows);
}

std::string listed(const Json& value, std::string_view key, std::string_view between) {
  std::vector<std::string> out;
  for (const Json& one : items(value, key)) out.push_back(text(one));
  return join(out, between);
}

/// Formats the node pools, Vault clusters or Consul clusters that jobs in a namespace may use.
std::string choices(const Json& config, std::string_view title, const Paint& paint) {
  if (!config.is_object()) return "";
  std::vector<Row> rows{{"Default", text(config, "Default")}};
  if (!items(config, "Allowed").empty()) rows.push_back({"Allowed", listed(config, "Allowed", ", ")});
  if (!items(config, "Denied").empty()) rows.push_back({"Denied", listed(config, "Denied", ", ")});
  return "\n\n" + paint.bold(title) + "\n" + format_pairs(rows);
}

std::string format_namespace(const Json& one, const Paint& paint) {
  const Json& may = at(one, "Capabilities");
  const auto enabled = [&](std::string_view key) { return items(may, key).empty() ? "*" : listed(may, key, ","); };
  std::string out = format_pairs({{"Name", text(one, "Name")},
                                  {"Description", text(one, "Description")},
                                  {"Quota", text(one, "Quota")},
                                  {"Enabled Drivers", enabled("EnabledTaskDrivers")},
                                  {"Disabled Drivers", listed(may, "DisabledTaskDrivers", ",")},
                                  {"Enabled Network Modes", enabled("EnabledNetworkModes")},
                                  {"Disabled Network Modes", listed(may, "DisabledNetworkModes", ",")}});
  std::vector<Row> meta;
  for (const auto& [key, value] : members(one, "Meta")) meta.push_back({key, text(*value)});
  if (!meta.empty()) out += "\n\n" + paint.bold("Metadata") + "\n" + format_pairs(meta);
  return out + choices(at(one, "NodePoolConfiguration"), "Node Pool Configuration", paint) +
         choices(at(one, "VaultConfiguration"), "Vault Configuration", paint) +
         choices(at(one, "ConsulConfiguration"), "Consul Configuration", paint);
}

/// Finds a namespace by exact name or unique prefix.
std::expected<Json, int> find_namespace(Call& call, const std::string& prefix) {
  const auto namespaces = call.api().get("/v1/namespaces", {{"prefix", prefix}});
  if (!namespaces) return std::unexpected(call.fail("Error retrieving namespaces: " + namespaces.error().text));
  const auto found = items(*namespaces);
  for (const Json& one : found)
    if (found.size() == 1 || text(one, "Name") == prefix) return one;
  if (found.empty())
    return std::unexpected(
        call.fail(fmt::format("Error retrieving namespaces: Namespace {} matched no namespaces", quoted(prefix))));
  return std::unexpected(call.fail("Prefix matched multiple namespaces\n\n" + format_namespaces(*namespaces)));
}

std::expected<Json, int> namespace_of_file(Call& call, const std::string& path, bool json) {
  auto bytes = read_input(call.io(), path);
  if (!bytes) return std::unexpected(call.fail("Failed to read file: " + bytes.error()));
  auto read =
      json ? parse_json_file(std::move(*bytes)) : read_namespace_file(std::move(*bytes), path == "-" ? "stdin" : path);
  if (read) return std::move(*read);
  return std::unexpected(call.fail("Error parsing namespace specification: " + read.error()));
}

/// Fetches the namespace. If it does not exist, returns a JSON object that contains only the name.
std::expected<Json, int> namespace_of_name(Call& call, const std::string& name) {
  constexpr std::uint16_t not_found = 404;
  if (name.empty()) return std::unexpected(call.fail("Namespace name required"));
  auto known = call.api().get(namespace_path(name));
  if (known && known->is_object()) return without_hash(std::move(*known));
  if (!known && known.error().status != not_found)
    return std::unexpected(call.fail("Error looking up namespace: " + known.error().text));
  return Json{{"Name", name}};
}

}  // namespace

int namespace_apply(Call& call) {
  std::optional<std::string> description;
  std::optional<std::string> quota;
  bool json = false;
  call.flags.add("description", description, "Description of the namespace. Ignored with a file.", "text");
  call.flags.add("quota", quota, "Quota to attach to the namespace (Nomad Enterprise).", "name");
  call.flags.add("json", json, "Parse the file as HTTP API JSON instead of HCL.");
  if (!call.parse_one("<input>")) return call.exit();
  const std::string& input = call.args[0];
  const bool from_file = input == "-" || is_file(call.io(), input);
  if (from_file && (description || quota)) call.warn("Flags are ignored when a file is specified!");
  auto wanted = from_file ? namespace_of_file(call, input, json) : namespace_of_name(call, input);
  if (!wanted) return wanted.error();
  if (!from_file && description) wanted->as_object()["Description"] = *description;
  if (!from_file && quota) wanted->as_object()["Quota"] = *quota;
  const auto done = call.api().put("/v1/namespace", {}, &*wanted);
  if (!done) return call.fail("Error applying namespace: " + done.error().text);
  call.output(fmt::format("Successfully applied namespace {}!", quoted(text(*wanted, "Name"))));
  return 0;
}

int namespace_delete(Call& call) {
  if (!call.parse_one(namespace_argument)) return call.exit();
  const auto done = call.api().remove(namespace_path(call.args[0]));
  if (!done) return call.fail("Error deleting namespace: " + done.error().text);
  call.output(fmt::format("Successfully deleted namespace {}!", quoted(call.args[0])));
  return 0;
}

int namespace_inspect(Call& call) {
  call.formats();
  if (!call.parse_one(namespace_argument)) return call.exit();
  const auto found = find_namespace(call, call.args[0]);
  return found ? call.print(without_hash(*found), pretty(without_hash(*found))) : found.error();
}

int namespace_list(Call& call) {
  call.formats();
  if (!call.parse_flags_only()) return call.exit();
  auto namespaces = call.api().get("/v1/namespaces");
  if (!namespaces) return call.fail("Error retrieving namespaces: " + namespaces.error().text);
  // Sort newest first for -json and -t.
  if (auto* const list = namespaces->if_array())
    std::stable_sort(list->begin(), list->end(),
                     [](const Json& a, const Json& b) { return number(a, "CreateIndex") > number(b, "CreateIndex"); });
  return call.print(without_hash(*namespaces), format_namespaces(*namespaces));
}

int namespace_status(Call& call) {
  call.formats();
  if (!call.parse_one(namespace_argument)) return call.exit();
  const auto found = find_namespace(call, call.args[0]);
  return found ? call.print(without_hash(*found), format_namespace(*found, call.paint())) : found.error();
}

}  // namespace agent::cli

#include "agent/cli/migrate/cluster_check.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <span>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/cli/migrate/job_check.hpp"
#include "core/describe/json.hpp"
#include "core/drivers/driver.hpp"
#include "core/model/namespace.hpp"
#include "core/model/node_pool.hpp"

namespace agent::cli::migrate {
namespace {

constexpr std::size_t max_names_in_finding = 5;
constexpr std::array<std::string_view, 4> importable_releases{"1.9.", "1.10.", "1.11.", "2.0."};
constexpr std::array<std::string_view, 7> other_systems{"windows", "darwin",  "freebsd", "openbsd",
                                                        "netbsd",  "solaris", "illumos"};

// Decodes the JSON as a Row and encodes it again. Returns null if the JSON cannot be decoded.
template <class Row>
Json round_trip(const Json& given) {
  const auto read = core::describe::from_json<Row>(given);
  return read ? core::describe::to_json(*read) : Json();
}

bool is_other_system(std::string name) {
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return std::ranges::any_of(other_systems, [&](std::string_view system) { return name.contains(system); });
}

}  // namespace

void ClusterCheck::add(Severity severity, const std::string& kind, const std::string& message,
                       const std::string& name) {
  std::vector<std::string>& names = names_[{severity, kind, message}];
  if (!name.empty() && (names.empty() || names.back() != name)) names.push_back(name);
}

void ClusterCheck::add_server(const std::string& name, const std::string& version) {
  if (std::ranges::none_of(importable_releases, [&](std::string_view release) { return version.starts_with(release); }))
    add(Severity::blocked, "version",
        fmt::format("Servers run Nomad \"{}\", but only state from versions 1.9 to 2.0 can be imported", version),
        name);
  if (!version.contains("+ent")) return;
  is_enterprise_ = true;
  add(Severity::differs, "enterprise",
      "Servers run Nomad Enterprise, but this agent supports only Community Edition features", name);
}

void ClusterCheck::add_node(const Json& node) {
  const std::string name = text(node, "Name");
  for (const auto& [driver, info] : members(node, "Drivers"))
    if (truth(*info, "Detected") && core::drivers::find_row(driver) == nullptr)
      add(Severity::note, "driver",
          fmt::format("Nodes have the external driver \"{}\". Keep its plugin in plugin_dir, and its plugin block",
                      driver),
          name);
  for (const Json& device : items(at(node, {"NodeResources", "Devices"})))
    add(Severity::note, "device",
        fmt::format("Nodes have the device \"{}/{}/{}\". Keep its plugin in plugin_dir, and its plugin block",
                    text(device, "Vendor"), text(device, "Type"), text(device, "Name")),
        name);
  if (const std::string system = text(at(node, "Attributes"), "os.name"); is_other_system(system))
    add(Severity::blocked, "os", fmt::format("Nodes run \"{}\", but this agent runs only on Linux", system), name);
}

void ClusterCheck::add_dropped(const char* what, const Json& given, const Json& kept) {
  if (kept.is_null())
    return add(Severity::blocked, "unreadable", fmt::format("{} cannot be read by this agent", what),
               text(given, "Name"));
  for (const std::string& path : dropped_fields(given, kept))
    if (path != "Hash")  // Nomad computes the hash, so it is not a user setting
      add(Severity::differs, "dropped", fmt::format("{} set the field {}, which this agent does not store", what, path),
          text(given, "Name"));
}

void ClusterCheck::add_namespace(const Json& name_space) {
  if (!text(name_space, "Quota").empty())
    add(Severity::differs, "enterprise", "Namespaces have a quota, but this agent does not enforce quotas",
        text(name_space, "Name"));
  add_dropped("Namespaces", name_space, round_trip<core::model::Namespace>(name_space));
}

void ClusterCheck::add_node_pool(const Json& pool) {
  add_dropped("Node pools", pool, round_trip<core::model::NodePool>(pool));
}

// Nomad encrypts each new root key with every active key provider. The "aead" provider stores its encryption key in the
// cluster state, so the root keys that it encrypted can be imported, as can those of "transit".
void ClusterCheck::add_key_providers(const Json& providers) {
  const auto is_local = [](const Json& provider) { return text(provider, "Provider") == "aead"; };
  const bool has_importable = std::ranges::any_of(items(providers), [&](const Json& provider) {
    return (is_local(provider) || text(provider, "Provider") == "transit") && truth(provider, "Active");
  });
  for (const Json& provider : items(providers)) {
    if (is_local(provider)) continue;
    const std::string name = text(provider, "Provider");
    if (name == "transit")
      add(Severity::note, "keyring",
          "Root keys are wrapped by Vault's transit engine. Keep the keyring blocks, and pass them with "
          "-keyring-config to the commands that convert a snapshot");
    else if (has_importable)
      add(Severity::differs, "keyring",
          fmt::format("This agent cannot use the key management service \"{}\". Root keys wrapped only by that service "
                      "cannot be imported: run this check on a snapshot archive",
                      name));
    else
      add(Severity::blocked, "keyring",
          fmt::format("Root keys are wrapped by the key management service \"{}\", which this agent cannot use. Make a "
                      "keyring \"aead\" block active, and run \"nomad operator root keyring rotate -now -full\"",
                      name));
  }
}

std::vector<Finding> ClusterCheck::findings() const {
  std::vector<Finding> out;
  for (const auto& [key, names] : names_) {
    const auto& [severity, kind, message] = key;
    const auto shown = std::span(names).first(std::min(names.size(), max_names_in_finding));
    const std::string more =
        shown.size() < names.size() ? fmt::format(" and {} more", names.size() - shown.size()) : "";
    out.push_back(
        {severity, kind, names.empty() ? message : fmt::format("{} ({}{})", message, fmt::join(shown, ", "), more)});
  }
  std::ranges::stable_sort(out, std::ranges::greater{}, &Finding::severity);
  return out;
}

}  // namespace agent::cli::migrate

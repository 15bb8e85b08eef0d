#include "agent/cli/migrate/cluster_check.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/cli/migrate/job_check.hpp"
#include "core/base/text.hpp"
#include "core/describe/json.hpp"
#include "core/drivers/driver.hpp"
#include "core/jobspec/traits.hpp"
#include "core/migration/releases.hpp"
#include "core/model/namespace.hpp"
#include "core/model/node_pool.hpp"

namespace agent::cli::migrate {
namespace {

constexpr std::size_t max_names_in_finding = 5;
constexpr core::Duration time_for_a_move = std::chrono::hours(1);
constexpr std::array<std::string_view, 7> other_systems{"windows", "darwin",  "freebsd", "openbsd",
                                                        "netbsd",  "solaris", "illumos"};

// Decodes the JSON as a Row and encodes it again. Returns null if the JSON cannot be decoded.
template <class Row>
Json round_trip(const Json& given) {
  const auto read = core::describe::from_json<Row>(given);
  return read ? core::describe::to_json(*read) : Json();
}

bool is_other_system(std::string name) {
  name = core::base::lower_case(name);
  return std::ranges::any_of(other_systems, [&](std::string_view system) { return name.contains(system); });
}

}  // namespace

void ClusterCheck::add(Severity severity, const std::string& kind, const std::string& message,
                       const std::string& name) {
  std::vector<std::string>& names = names_[{severity, kind, message}];
  if (!name.empty() && (names.empty() || names.back() != name)) names.push_back(name);
}

void ClusterCheck::add_server(const std::string& name, const std::string& version) {
  namespace migration = core::migration;
  if (const std::string why = migration::refusal_of_release(version); !why.empty())
    add(Severity::blocked, "version", why, name);
  if (const std::string why = migration::warning_of_release(version); !why.empty())
    add(Severity::note, "version", why, name);
  deletes_services_ |= migration::has_behaviour(version, migration::OldBehaviour::deletes_services_of_down_nodes);
  if (!version.contains("+ent")) return;
  is_enterprise_ = true;
  add(Severity::differs, "enterprise",
      "Servers run Nomad Enterprise, but this agent supports only Community Edition features", name);
}

void ClusterCheck::add_job(const core::model::Job& job) {
  const auto lists_services = [](const core::model::Template& one) {
    return !one.once && core::jobspec::reads_of(one).calls_any("nomadService nomadServices");
  };
  for (const core::model::TaskGroup& group : job.task_groups)
    for (const core::model::Task& task : group.tasks)
      if (!job.stop && std::ranges::any_of(task.templates, lists_services)) return service_readers_.push_back(job.id);
}

void ClusterCheck::add_node(const Json& node) {
  const std::string name = text(node, "Name");
  if (text(node, "Status") != "down") {
    ++nodes_;
    const std::string version =
        has(node, "Version") ? text(node, "Version") : text(at(node, "Attributes"), "nomad.version");
    if (const std::string why = core::migration::refusal_of_release(version); !version.empty() && !why.empty())
      add(Severity::blocked, "version", why, name);
  }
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
    if (!core::migration::is_dispensable_field("", path))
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
  auto all = names_;
  if (deletes_services_ && nodes_ > 1 && heartbeat_grace_ < time_for_a_move && !service_readers_.empty())
    all[{Severity::blocked, "services",
         "These servers delete the services of a machine that has moved, so templates on the others would lose their "
         "addresses. Set heartbeat_grace and failover_heartbeat_ttl to \"24h\" on the old servers and restart them one "
         "by one, or upgrade them to 1.10.4. Leave both settings out for the new servers"}] = service_readers_;
  for (const auto& [key, names] : all) {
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

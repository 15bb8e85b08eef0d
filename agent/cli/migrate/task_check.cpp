#include "agent/cli/migrate/task_check.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/artifact/source.hpp"
#include "core/drivers/config.hpp"
#include "core/drivers/driver.hpp"
#include "core/drivers/podman/image.hpp"
#include "core/drivers/podman/spec.hpp"
#include "core/jobspec/vault.hpp"

namespace agent::cli::migrate {
namespace {

bool has_reference(std::string_view written) { return written.contains("${"); }

// Returns the error that a client would report for the artifact, or "". If the source or the options contain `${...}`
// references, only the protocol prefix can be checked.
std::string refusal_of_artifact(const core::model::Artifact& artifact) {
  const std::string& source = artifact.getter_source;
  const auto is_open = [](const auto& option) { return has_reference(option.second); };
  if (!has_reference(source) && std::ranges::none_of(artifact.getter_options, is_open)) {
    const auto read = core::artifact::parse_source(source, artifact.getter_options, artifact.getter_mode);
    return read ? "" : read.error();
  }
  const std::size_t slash = source.find('/');
  if (slash == std::string::npos || slash > source.find("${")) return "";
  // The stand-in for the rest is valid for every kind of source.
  const bool has_scheme = std::string_view(source).substr(slash).starts_with("//");
  const std::string start = source.substr(0, slash) + (has_scheme ? "//www.googleapis.com" : "");
  const auto read = core::artifact::parse_source(start + "/storage/v1/bucket/file.zip", {}, "any");
  return read ? "" : read.error();
}

// Returns the config without port settings, which need an allocation, and without values that contain `${...}`
// references. An `image` that names an archive is always kept.
Json known_part_of(const Json& config) {
  boost::json::object out;
  for (const auto& [key, value] : members(config)) {
    const bool is_archive = key == "image" && text(*value).contains("-archive:");
    if (key != "ports" && key != "port_map" && (is_archive || !has_reference(boost::json::serialize(*value))))
      out[key] = *value;
  }
  return out;
}

// Returns the error that the Podman driver would report for the task, or "". The driver rejects some settings that
// HashiCorp's plugin accepts. This simulates a task start on rootful Podman with default settings, up to the first API
// request.
std::string refusal_of_podman(const core::model::TaskGroup& group, const core::model::Task& task) {
  namespace podman = core::drivers::podman;
  const auto config = core::drivers::read_config<podman::TaskConfig>(known_part_of(task.config));
  if (!config) return config.error();
  core::model::Allocation alloc;
  alloc.allocated_resources.shared.networks = group.networks;
  const core::drivers::TaskOrder order{.key = {"allocation", task.name},
                                       .alloc = alloc,
                                       .group = group,
                                       .task = task,
                                       .config = {},
                                       .env = {},
                                       .alloc_dir = "/allocation",
                                       .mounts = {},
                                       .limits = {},
                                       .logs = {},
                                       .network_namespace = "/network",
                                       .hostname = {}};
  const podman::PluginConfig plugin{};
  auto creation = podman::make_spec(order, *config, plugin, {}, {});
  if (!creation) return creation.error();
  if (!config->image) return "";
  const auto image = podman::image_wish(*config, plugin, {order, plugin.volumes.enabled, creation->paths});
  return image ? "" : image.error();
}

std::string refusal_of_config(const core::model::TaskGroup& group, const core::model::Task& task) {
  const core::drivers::Row* const driver = core::drivers::find_row(task.driver);
  if (driver == nullptr) return "";
  if (const auto read = core::drivers::check_config(driver->task_config(), task.config); !read) return read.error();
  return task.driver == "podman" ? refusal_of_podman(group, task) : "";
}

// Adds migration notes about the task. The notes omit the task name, so that each note appears only once per job.
void add_task_notes(const core::model::Task& task, std::vector<Finding>& out) {
  if (task.driver == "podman")
    out.push_back({Severity::note, "podman",
                   "Clients need a plugin \"nomad-driver-podman\" block. The built-in driver checks a registry's "
                   "certificate, sends kill_signal, and writes logs without a prefix; the plugin does not"});
  if (core::drivers::find_row(task.driver) == nullptr)
    out.push_back({Severity::note, "driver",
                   fmt::format("Clients need the plugin of the driver \"{}\" in plugin_dir, and a plugin block for it. "
                               "Its tasks restart when their machine is adopted, and their config is checked only then",
                               task.driver)});
  if (task.kind.starts_with("connect-") && !task.kind.starts_with("connect-native:"))
    out.push_back(
        {Severity::note, "connect",
         "This agent's Consul Connect proxies have not been tested with Envoy: try the job on one client first"});
  for (const core::model::Secret& secret : task.secrets)
    if (secret.provider != "nomad" && secret.provider != "vault")
      out.push_back(
          {Severity::note, "secret",
           fmt::format("Clients need the secret provider \"{}\" in client.common_plugin_dir, which by default "
                       "is inside the old data_dir",
                       secret.provider)});
}

}  // namespace

std::vector<Finding> check_task(const core::model::TaskGroup& group, const core::model::Task& task) {
  std::vector<Finding> out;
  const auto block = [&](const char* kind, const std::string& what, const std::string& why) {
    if (why.empty()) return;
    out.push_back({Severity::blocked, kind,
                   fmt::format("Task \"{}\" of group \"{}\", {}: {}", task.name, group.name, what, why)});
  };
  block("config", fmt::format("driver \"{}\"", task.driver), refusal_of_config(group, task));
  for (std::size_t index = 0; index < task.artifacts.size(); ++index)
    block("artifact", fmt::format("artifact {}", index + 1), refusal_of_artifact(task.artifacts[index]));
  if (task.vault && std::ranges::count(task.identities, core::jobspec::vault_identity_name(task.vault->cluster),
                                       &core::model::WorkloadIdentity::name) == 0)
    block(
        "vault", "vault block",
        "the task has no workload identity for Vault, so it would get no token and fail. Set up JWT authentication in "
        "Vault and vault.default_identity on the old servers, and run the job again there");
  add_task_notes(task, out);
  return out;
}

}  // namespace agent::cli::migrate

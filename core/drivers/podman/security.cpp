// Sets a container's privileges, security options and user namespace.
#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/drivers/config.hpp"
#include "core/drivers/engine/capabilities.hpp"
#include "core/drivers/podman/spec.hpp"

namespace core::drivers::podman {
namespace {

namespace json = boost::json;

void append(json::object& object, std::string_view key, json::value item) {
  json::value& list = object[key];
  (list.is_array() ? list.get_array() : list.emplace_array()).push_back(std::move(item));
}

// Accepts the `podman run --security-opt` format: "NAME=VALUE", or "NAME:VALUE" in older job files.
bool add_security_option(json::object& body, const std::string& option) {
  const std::string name = option.substr(0, option.find(option.contains('=') ? '=' : ':'));
  const std::string value = option.substr(std::min(name.size() + 1, option.size()));
  if (name == "no-new-privileges") {
    const std::optional<bool> wanted = value.empty() ? true : parse_bool(value);
    if (wanted) body["no_new_privileges"] = *wanted;
    return wanted.has_value();
  }
  if (value.empty()) return false;
  if (name == "label" && value == "nested") {
    body["label_nested"] = true;
  } else if (name == "label") {
    append(body, "selinux_opts", json::value(value));
  } else if (name == "apparmor" || name == "seccomp") {
    body[name == "apparmor" ? "apparmor_profile" : "seccomp_profile_path"] = value;
  } else if (name == "proc-opts") {
    body["procfs_opts"] = engine::as_list(split(value, ','));
  } else if (name == "mask" || name == "unmask") {
    for (const std::string& path : split(value, ':')) append(body, name, json::value(path));
  } else if (name == "systempaths" && value == "unconfined") {
    append(body, "unmask", "ALL");
  } else {
    return false;
  }
  return true;
}

// Parses "size=65536", "uidmapping=CONTAINER:HOST:COUNT" or the equivalent "gidmapping".
bool add_auto_option(json::object& options, const std::string& option) {
  const Words sides = split(option, '=');
  if (sides.size() != 2) return false;
  if (sides[0] == "size") {
    const auto size = base::parse_number<std::uint32_t>(sides[1]);
    if (size) options["Size"] = *size;
    return size.has_value();
  }
  const Words ids = split(sides[1], ':');
  if ((sides[0] != "uidmapping" && sides[0] != "gidmapping") || ids.size() != 3 ||
      !std::ranges::all_of(ids,
                           [](const std::string& id) { return base::parse_number<std::uint32_t>(id).has_value(); }))
    return false;
  append(options, sides[0] == "uidmapping" ? "AdditionalUIDMappings" : "AdditionalGIDMappings",
         json::object{{"container_id", *base::parse_number<std::uint32_t>(ids[0])},
                      {"host_id", *base::parse_number<std::uint32_t>(ids[1])},
                      {"size", *base::parse_number<std::uint32_t>(ids[2])}});
  return true;
}

Words allowed_capabilities(const PluginConfig& plugin) { return plugin.allow_caps.value_or(Words{"all"}); }

// Returns the first config key that grants access beyond the container and its allocation directory, or "" if there is
// none. Paths in `volumes` and `image` are checked where they are parsed.
std::string_view privileged_key(const TaskConfig& config) {
  const auto joins_other = [](const std::string& mode) {
    return mode.starts_with("ns:") || mode.starts_with("container:");
  };
  const auto only_restricts = [](const std::string& option) {
    return option.starts_with("no-new-privileges") || option.starts_with("mask=");
  };
  if (config.privileged) return "privileged";
  if (!config.devices.empty()) return "devices";
  if (!config.init_path.empty()) return "init_path";
  if (!config.apparmor_profile.empty()) return "apparmor_profile";
  if (!config.selinux_opts.empty()) return "selinux_opts";
  if (!std::ranges::all_of(config.security_opt, only_restricts)) return "security_opt";
  if (config.ipc_mode == "host" || joins_other(config.ipc_mode)) return "ipc_mode";
  if (joins_other(config.network_mode)) return "network_mode";
  if (joins_other(config.userns)) return "userns";
  if (config.logging.options.contains("path")) return "logging.options.path";
  return "";
}

}  // namespace

bool allows_host_paths(const PluginConfig& plugin) { return plugin.volumes.enabled && allows_privileged(plugin); }

bool allows_privileged(const PluginConfig& plugin) {
  return plugin.allow_privileged && engine::capabilities_of({"all"}, {}, allowed_capabilities(plugin)).has_value();
}

std::string check_privileges(Spec& spec) {
  const std::string_view key = allows_privileged(spec.plugin) ? "" : privileged_key(spec.config);
  if (key.empty()) return "";
  return fmt::format("\"{}\" is not allowed on this client: {}", key, why_unprivileged(spec.plugin));
}

std::string_view why_unprivileged(const PluginConfig& plugin) {
  return plugin.allow_privileged ? "the podman plugin's allow_caps is not [\"all\"]"
                                 : "the podman plugin has allow_privileged = false";
}

std::string add_security(Spec& spec) {
  const TaskConfig& config = spec.config;
  const auto capabilities = engine::capabilities_of(config.cap_add, config.cap_drop, allowed_capabilities(spec.plugin));
  if (!capabilities) return capabilities.error();
  spec.body["privileged"] = config.privileged;
  spec.body["cap_add"] = engine::as_list(capabilities->added);
  spec.body["cap_drop"] = engine::as_list(capabilities->dropped);
  spec.body["selinux_opts"] = engine::as_list(config.selinux_opts);
  spec.body["apparmor_profile"] = config.apparmor_profile;
  spec.body["sysctl"] = engine::as_object(config.sysctl);
  for (const std::string& option : config.security_opt)
    if (!add_security_option(spec.body, option))
      return fmt::format("failed to parse security_opt configuration: invalid security_opt: \"{}\"", option);
  return "";
}

std::string add_user_namespace(Spec& spec) {
  const std::string& written = spec.config.userns;
  if (written.empty()) return "";
  const std::string mode = written.substr(0, written.find(':'));
  const std::string value = written.substr(std::min(mode.size() + 1, written.size()));
  if (mode == "auto") {
    json::object options;
    for (const std::string& option : split(value, ','))
      if (!add_auto_option(options, option))
        return fmt::format("failed to parse userns configuration: invalid option \"{}\"", option);
    spec.body["idmappings"] = json::object{{"AutoUserNs", true}, {"AutoUserNsOpts", std::move(options)}};
  } else if (mode != "host" && mode != "keep-id" && mode != "nomap" && mode != "ns") {
    return fmt::format("failed to parse userns configuration: unknown userns mode \"{}\"", mode);
  }
  // Two modes have different names in the API than on the command line.
  const std::string api_mode = mode == "nomap" ? "no-map" : mode == "ns" ? "path" : mode;
  spec.body["userns"] = json::object{{"nsmode", api_mode}, {"value", value}};
  return "";
}

}  // namespace core::drivers::podman

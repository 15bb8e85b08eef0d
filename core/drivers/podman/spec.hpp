// Builds the body of `POST /libpod/containers/create` (SpecGenerator in Podman's source) from a TaskOrder.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "core/drivers/engine/binds.hpp"
#include "core/drivers/engine/creation.hpp"
#include "core/drivers/podman/config.hpp"

namespace core::drivers::podman {

/// Properties of the Podman service that affect a container's configuration.
struct ServiceFacts {
  int major_version = 0;
  bool rootless = false;
  bool cgroup_v2 = false;
  bool systemd_cgroups = false;
};

std::expected<engine::Creation, std::string> make_spec(const TaskOrder& order, const TaskConfig& config,
                                                       const PluginConfig& plugin, const engine::HostFacts& host,
                                                       const ServiceFacts& service);

/// True if jobs may use privileged mode, devices and similar features. This requires `allow_privileged`, and also that
/// `allow_caps` allows all capabilities, because these features bypass capability limits.
bool allows_privileged(const PluginConfig& plugin);
/// Describes the setting that forbids privileged features, for error messages.
std::string_view why_unprivileged(const PluginConfig& plugin);
/// True if jobs may use paths outside their allocation directory.
bool allows_host_paths(const PluginConfig& plugin);

// The state shared by the functions below. Each function checks or builds one part of the spec and returns an error, or
// "" on success.

struct Spec {
  const TaskOrder& order;
  const TaskConfig& config;
  const PluginConfig& plugin;
  const engine::HostFacts& host;
  const ServiceFacts& service;
  engine::Creation& creation;
  boost::json::object& body;  // refers to `creation.body`
};
std::string check_privileges(Spec& spec);
std::string add_network(Spec& spec);
std::string add_ipc(Spec& spec);
std::string add_security(Spec& spec);
std::string add_user_namespace(Spec& spec);

/// Splits `text` and omits empty parts.
Words split(std::string_view text, char separator);

}  // namespace core::drivers::podman

// From a task's order to the body of Podman's `POST /libpod/containers/create`, which its source calls SpecGenerator.
#pragma once

#include <expected>
#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "core/drivers/engine/binds.hpp"
#include "core/drivers/engine/creation.hpp"
#include "core/drivers/podman/config.hpp"

namespace core::drivers::podman {

/// What a service has told of itself that bears on a container.
struct ServiceFacts {
  int major_version = 0;
  bool rootless = false;
  bool cgroup_v2 = false;
  bool systemd_cgroups = false;
};

std::expected<engine::Creation, std::string> make_spec(const TaskOrder& order, const TaskConfig& config,
                                                       const PluginConfig& plugin, const engine::HostFacts& host,
                                                       const ServiceFacts& service);

/// Whether jobs may have privileges, devices and the like. Each of these would get a job around a list of capabilities,
/// so `allow_caps` without "all" forbids them as `allow_privileged = false` does.
bool allows_privileged(const PluginConfig& plugin);
/// For messages: the setting that forbids them.
std::string_view why_unprivileged(const PluginConfig& plugin);
/// Whether jobs may name paths outside their allocation's folder.
bool allows_host_paths(const PluginConfig& plugin);

// The parts of it that have files of their own. Each gives "" or why it is refused.

struct Spec {
  const TaskOrder& order;
  const TaskConfig& config;
  const PluginConfig& plugin;
  const engine::HostFacts& host;
  const ServiceFacts& service;
  engine::Creation& creation;
  boost::json::object& body;  // of `creation`
};
std::string check_privileges(Spec& spec);
std::string add_network(Spec& spec);
std::string add_ipc(Spec& spec);
std::string add_security(Spec& spec);
std::string add_user_namespace(Spec& spec);

/// Without empty parts.
Words split(std::string_view text, char separator);

}  // namespace core::drivers::podman

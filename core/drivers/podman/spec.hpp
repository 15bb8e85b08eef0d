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
std::string add_network(Spec& spec);
std::string add_ipc(Spec& spec);
std::string add_security(Spec& spec);
std::string add_user_namespace(Spec& spec);

/// Without empty parts.
Words split(std::string_view text, char separator);

}  // namespace core::drivers::podman

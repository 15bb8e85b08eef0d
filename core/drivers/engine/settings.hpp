// Driver settings used by the shared container code.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace core::drivers::engine {

using Words = std::vector<std::string>;
using Pairs = std::map<std::string, std::string>;

struct RegistryLogin {
  std::string username;
  std::string password;
  std::string email;
  std::string server_address;
  /// A server address alone does not count as credentials.
  bool empty() const { return username.empty() && password.empty(); }
};
BOOST_DESCRIBE_STRUCT(RegistryLogin, (), (username, password, email, server_address))

struct AuthConfig {
  std::string config;  // path of a file in the `docker login` format
  std::string helper;  // "ecr-login" runs docker-credential-ecr-login
};
BOOST_DESCRIBE_STRUCT(AuthConfig, (), (config, helper))

struct DanglingConfig {
  bool enabled = true;
  bool dry_run = false;
  Duration period = 5min;
  Duration creation_grace = 5min;
};
BOOST_DESCRIBE_STRUCT(DanglingConfig, (), (enabled, dry_run, period, creation_grace))

struct GcConfig {
  bool image = true;
  Duration image_delay = 3min;
  bool container = true;
  DanglingConfig dangling_containers;
};
BOOST_DESCRIBE_STRUCT(GcConfig, (), (image, image_delay, container, dangling_containers))

struct Settings {
  std::string_view driver;   // the driver's name, such as "docker"
  std::string_view title;    // the product name in messages, such as "Docker"
  std::string_view service;  // the service name in messages, such as "docker daemon"
  /// The value of `driver_label` on this driver's containers. Two drivers may share one engine, and each removes only
  /// its own containers.
  std::string_view mark;
  std::string alloc_dir;  // parent of all allocation directories; identifies this agent's containers
  AuthConfig auth;
  GcConfig gc;
  bool hub_login_by_host = false;  // `auth.config` may call Docker Hub "docker.io", as `podman login` does
  bool collects_logs = true;
  bool advertises_all_addresses = false;  // if false, advertise only addresses in user-defined networks
  Duration call_timeout = 5min;           // the default timeout of an engine request, as in Nomad
};

}  // namespace core::drivers::engine

// Connection and login settings for a Vault cluster.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/world/calls.hpp"

namespace core::vault {

struct Config {
  std::string url = "https://vault.service.consul:8200";
  std::string unix_socket;  // if set, connect to this socket instead of the URL's host
  std::string name_space;   // Vault Enterprise namespace; a job may override it
  std::string auth_path = "jwt-nomad";
  std::string role;  // default role for jobs; if empty, the auth method's default applies
  world::ClientTls tls;
};
BOOST_DESCRIBE_STRUCT(Config, (), (url, unix_socket, name_space, auth_path, role, tls))

/// The token and namespace of a Vault request.
struct Access {
  std::string token;
  std::string name_space;
  friend bool operator==(const Access&, const Access&) = default;
};

}  // namespace core::vault

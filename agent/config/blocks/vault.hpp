// Defines the `vault` blocks of the agent configuration.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"
#include "core/describe/type.hpp"

namespace agent::config {

using core::Duration;
using namespace std::chrono_literals;

/// The default workload identity for tasks that do not define one for Vault.
struct VaultIdentity {
  std::vector<std::string> aud;
  bool env = false;
  bool file = false;
  std::string filepath;
  Duration ttl{};
  std::map<std::string, std::string> extra_claims;
};
BOOST_DESCRIBE_STRUCT(VaultIdentity, (), (aud, env, file, filepath, ttl, extra_claims))

/// Settings for one Vault cluster. A file can have several `vault` blocks, each with a unique name.
struct VaultConfig {
  std::string name = "default";
  std::optional<bool> enabled;
  std::string address = "https://vault.service.consul:8200";
  std::string namespace_;
  std::string jwt_auth_backend_path = "jwt-nomad";
  std::string create_from_role;
  std::string ca_file;
  std::string ca_path;
  std::string cert_file;
  std::string key_file;
  std::string tls_server_name;
  std::optional<bool> tls_skip_verify;
  VaultIdentity default_identity;
  std::string token;
  std::string task_token_ttl;
  bool allow_unauthenticated = true;
};
BOOST_DESCRIBE_STRUCT(VaultConfig, (),
                      (name, enabled, address, namespace_, jwt_auth_backend_path, create_from_role, ca_file, ca_path,
                       cert_file, key_file, tls_server_name, tls_skip_verify, default_identity, token, task_token_ttl,
                       allow_unauthenticated))

}  // namespace agent::config

// JSON field names that match Nomad's API.
namespace core::describe {
template <>
struct JsonRules<::agent::config::VaultConfig> {
  static constexpr std::array rules{JsonRule{"address", "Addr"},
                                    JsonRule{"jwt_auth_backend_path", "JWTAuthBackendPath"},
                                    JsonRule{"create_from_role", "Role"},
                                    JsonRule{"ca_file", "TLSCaFile"},
                                    JsonRule{"ca_path", "TLSCaPath"},
                                    JsonRule{"cert_file", "TLSCertFile"},
                                    JsonRule{"key_file", "TLSKeyFile"},
                                    JsonRule{"tls_server_name", "TLSServerName"},
                                    JsonRule{"tls_skip_verify", "TLSSkipVerify"}};
};
template <>
struct JsonRules<::agent::config::VaultIdentity> {
  static constexpr std::array rules{JsonRule{"aud", "Audience"}};
};
}  // namespace core::describe

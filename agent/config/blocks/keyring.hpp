// Defines the `keyring` blocks of the agent configuration.
#pragma once

#include <optional>
#include <string>

#include <boost/describe/class.hpp>

namespace agent::config {

/// One provider of root key protection. All keys but `name` and `active` belong to `keyring "transit"`.
struct KeyringBlock {
  std::string name;
  std::optional<bool> active;
  std::string address;
  std::string token;
  std::string namespace_;
  std::string mount_path;
  std::string key_name;
  std::string key_id_prefix;
  std::optional<bool> disable_renewal;
  std::string tls_ca_cert;
  std::string tls_ca_path;
  std::string tls_client_cert;
  std::string tls_client_key;
  std::string tls_server_name;
  std::optional<bool> tls_skip_verify;
};
BOOST_DESCRIBE_STRUCT(KeyringBlock, (),
                      (name, active, address, token, namespace_, mount_path, key_name, key_id_prefix, disable_renewal,
                       tls_ca_cert, tls_ca_path, tls_client_cert, tls_client_key, tls_server_name, tls_skip_verify))

}  // namespace agent::config

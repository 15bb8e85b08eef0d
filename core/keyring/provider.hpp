// The settings of a `keyring` block, which says where the keys that wrap root keys are kept.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/vault/config.hpp"

namespace core::keyring {

struct Provider {
  std::string kind;     // "aead" keeps wrapping keys in the state; "transit" has Vault encrypt them
  std::string id;       // the kind, followed by ".NAME" if the block has a name
  bool active = false;  // wraps new keys; the other providers only unwrap
  // The remaining fields belong to "transit".
  vault::Config vault;
  std::string token;
  std::string mount_path;
  std::string key_name;
  bool renews_token = true;
};
BOOST_DESCRIBE_STRUCT(Provider, (), (kind, id, active, vault, token, mount_path, key_name, renews_token))

}  // namespace core::keyring

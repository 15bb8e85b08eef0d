// The secrets of the simulated Vault: those that a scenario lists, and generated ones for all other mounts.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "core/world/calls.hpp"
#include "io-sim/clock.hpp"

namespace io_sim {

class VaultSecrets {
 public:
  using Fields = std::map<std::string, std::string>;

  VaultSecrets() = default;
  /// `secrets` are by path, with or without the "data/" of KV version 2. `kv_versions` are by mount. Any other secret
  /// is in the mount that the first segment of its path names, which has version 2.
  VaultSecrets(const std::map<std::string, Fields>& secrets, const std::map<std::string, std::uint32_t>& kv_versions);

  /// Sets the status and body of the response to an authorized request. `target` starts with "/v1/".
  void answer(std::string_view method, std::string_view target, TrueTime now, core::world::HttpAnswered& out) const;

 private:
  struct Mount {
    std::uint32_t version = 2;
    std::map<std::string, Fields> secrets;  // by path within the mount
  };
  /// The longest key of `mounts_` that contains `path`, or an empty string.
  std::string mount_of(const std::string& path) const;

  std::map<std::string, Mount> mounts_;   // the keys end in "/"
  std::map<std::string, Fields> issued_;  // by path: fields to add to generated leases and certificates
};

}  // namespace io_sim

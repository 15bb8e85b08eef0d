// The ingress keeps all that it knows in variables of its own namespace, so backups, ACLs and encryption cover it.
// In a path, NAME is the host name with underscores for its dots.
//
//   path               written by       items
//   settings           `ingress enable` email, directory, ca, host_network
//   account            the leader       key, thumbprint
//   hosts/NAME         the leader       name, namespace, servers ("IP:PORT IP:PORT"), unused
//   orders/NAME        the leader       name, attempts, directory, settings (their index), alloc (while it runs), error
//   results/NAME       the job          directory, pem, log, all in base64
//   certificates/NAME  the leader       name, pem, directory, renews and expires (Unix seconds)
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/keyring/items.hpp"

namespace core::server::ingress {

inline constexpr const char* own_namespace = "nomad-ingress";
inline constexpr const char* own_job = "ingress";
inline constexpr std::size_t max_hosts = 500;

/// A decrypted variable. One that does not exist has no items.
struct Record {
  keyring::Items items{};
  state::Ref<model::Variable> row{};

  explicit operator bool() const { return row != nullptr; }
  std::string text(const char* item) const;
  std::int64_t number(const char* item) const;
  WallTime time(const char* item) const;
};

std::string path_of(std::string_view folder, std::string name);
bool is_configured(const state::State& state);
/// Returns nullopt if the variable exists and cannot be decrypted.
std::optional<Record> read_record(const state::State& state, std::string_view path);
/// When the order may be repeated after its failure.
WallTime retry_time(const Record& order);

}  // namespace core::server::ingress

// Writes a state as an archive that HashiCorp's Nomad 2.0 restores.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "core/migration/key_service.hpp"
#include "core/state/state.hpp"

namespace core::migration {

struct NomadArchive {
  std::string bytes;
  std::vector<std::string> left_behind;  // formatted as "object: reason"
};

/// Writes the state unchanged, so call hand_over() first. Fails if the state is too large for an archive.
std::expected<NomadArchive, std::string> write_nomad_archive(const state::State& state, std::uint64_t term,
                                                             WallTime now);
/// Root keys that a provider wraps are written wrapped by it, in Nomad's format. Fails if the service lacks that
/// provider, or if the provider fails.
std::expected<NomadArchive, std::string> write_nomad_archive(const state::State& state, std::uint64_t term,
                                                             WallTime now, const KeyService& service);

}  // namespace core::migration

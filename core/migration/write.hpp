// Writes a state as an archive that HashiCorp's Nomad 2.0 restores.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "core/state/state.hpp"

namespace core::migration {

struct NomadArchive {
  std::string bytes;
  std::vector<std::string> left_behind;  // each "what: why"
};

/// Takes the state as it is: call hand_over() first. An error when it is too large for an archive.
std::expected<NomadArchive, std::string> write_nomad_archive(const state::State& state, std::uint64_t term,
                                                             WallTime now);

}  // namespace core::migration

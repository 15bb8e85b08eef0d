// Reads the state from a snapshot archive written by HashiCorp's Nomad 1.9 to 2.1.
//
//   auto files = server::unpack_files(bytes);
//   if (files && files->is_of_nomad) auto read = read_nomad_state(*files);
#pragma once

#include <cstddef>
#include <expected>
#include <string>
#include <vector>

#include "core/migration/key_service.hpp"
#include "core/migration/losses.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/state/state.hpp"

namespace core::migration {

/// The number and total size of an archive's records of one kind.
struct Tally {
  std::string name;
  std::size_t count = 0;
  std::size_t bytes = 0;
};

struct NomadState {
  /// The cluster's state as it was saved. Its nodes are still up and its allocations running, so call hand_over()
  /// before restoring it. Jobs have our defaults filled in, and keys and variables are re-encrypted in our format.
  state::State state;
  /// The objects that were not imported, formatted as "object: reason".
  std::vector<std::string> left_behind;
  std::vector<Tally> tallies;  // record counts by Nomad's type name, ordered by type byte
  std::vector<Loss> losses{};  // `left_behind` with its details
};

/// Decodes the archive's state. An error names the record that failed. Memory use is limited to a multiple of the size
/// of state.bin.
std::expected<NomadState, std::string> read_nomad_state(const server::ArchiveFiles& files);
/// Also imports the root keys that the service's providers wrap, which go on wrapping them. If a provider fails, so
/// does the import.
std::expected<NomadState, std::string> read_nomad_state(const server::ArchiveFiles& files, const KeyService& service);

}  // namespace core::migration

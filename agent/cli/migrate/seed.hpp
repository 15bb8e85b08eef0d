// Gives the first server of a new cluster the imported state before it starts. A client on the same machine thus never
// meets a cluster that does not know its allocations.
//
// The server starts as the only voter, whatever `bootstrap_expect` says, and adds the others as they join. Two seeded
// servers are two clusters.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "agent/cli/call.hpp"
#include "core/migration/key_service.hpp"
#include "core/state/state.hpp"

namespace agent::cli::migrate {

struct SeedOptions {
  std::string archive_path;  // saved by HashiCorp's Nomad
  std::string region;        // of the new server
  std::string rpc_address;   // that the new server advertises, as IP:PORT
  std::string leave_behind;  // the value of add_leave_behind_flag() in operator/nomad_archive.hpp
  core::migration::KeyService keys{};
};

struct Seed {
  std::string server_id;
  std::string peers;  // the contents of peers.json
  std::string snapshot_name;
  std::string snapshot;
  std::string notes;  // to print for the operator; may be empty
};

/// Reads and converts the archive. Changes nothing.
std::expected<Seed, std::string> make_seed(Call& call, const SeedOptions& options);
Seed seed_of(const core::state::State& state, const std::string& rpc_address);

/// Creates the server's folder in one step. Does nothing if the folder was seeded before, and fails if it has anything
/// else in it.
std::expected<void, std::string> write_seed(const Seed& seed, const std::string& server_dir);
std::expected<void, std::string> sync_folder(const std::filesystem::path& folder);

}  // namespace agent::cli::migrate

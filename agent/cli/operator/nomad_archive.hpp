// Converts archives of HashiCorp's Nomad for `operator snapshot restore` and `save`. The conversion runs in the CLI,
// because servers handle only our own format.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/call.hpp"
#include "core/migration/key_service.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/state/state.hpp"

namespace agent::cli {

inline constexpr const char* leave_all_behind = "all";
/// Adds -leave-behind. `kinds` becomes a comma-separated list of core::migration::loss_kinds, or `leave_all_behind`.
void add_leave_behind_flag(Call& call, std::string& kinds);

/// Fails if the file was not saved by HashiCorp's Nomad.
std::expected<core::server::ArchiveFiles, std::string> open_nomad_archive(Call& call, const std::string& path);

struct ImportedState {
  core::state::State state;
  std::string notes;       // notes to print for the operator; may be empty
  std::string loss_kinds;  // the kinds of what was left behind, separated by commas
};
/// Fails if something must be left behind whose kind is not in `leave_behind`.
std::expected<ImportedState, std::string> convert_nomad_archive(Call& call, const core::server::ArchiveFiles& files,
                                                                std::string_view leave_behind,
                                                                const core::migration::KeyService& keys);
/// Returns an error message if the state is from a different region, or "". Identities and jobs both refer to the
/// region by name.
std::string refusal_of_region(const core::state::State& state, const std::string& here);

struct ImportOptions {
  bool leave_behind = false;         // import even if parts of the archive must be skipped
  bool replace = false;              // import even if the cluster has jobs or variables
  std::string leave_behind_kinds{};  // the same as `leave_behind`, for these kinds only
  core::migration::KeyService keys{};
};
/// Imports the archive into the region. Returns the exit code.
int import_nomad_archive(Call& call, const core::server::ArchiveFiles& files, ImportOptions options);

struct ExportedArchive {
  std::string bytes;
  std::string notes;  // notes to print for the operator; may be empty
};
std::expected<ExportedArchive, std::string> export_nomad_archive(Call& call, const core::server::Archive& archive,
                                                                 const core::migration::KeyService& keys = {});

/// Returns a heading and one line per entry, or "" if there are no entries.
std::string format_left_behind(const std::vector<std::string>& entries);

}  // namespace agent::cli

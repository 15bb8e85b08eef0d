// Converts archives of HashiCorp's Nomad for `operator snapshot restore` and `save`. The conversion runs in the CLI,
// because servers handle only our own format.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"
#include "core/server/archive/archive_files.hpp"

namespace agent::cli {

struct ImportOptions {
  bool leave_behind = false;  // import even if parts of the archive must be skipped
  bool replace = false;       // import even if the cluster has jobs or variables
};
/// Imports the archive into the region. Returns the exit code.
int import_nomad_archive(Call& call, const core::server::ArchiveFiles& files, ImportOptions options);

struct ExportedArchive {
  std::string bytes;
  std::string notes;  // notes to print for the operator; may be empty
};
std::expected<ExportedArchive, std::string> export_nomad_archive(Call& call, const core::server::Archive& archive);

/// Returns a heading and one line per entry, or "" if there are no entries.
std::string format_left_behind(const std::vector<std::string>& entries);

}  // namespace agent::cli

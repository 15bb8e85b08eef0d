// What `operator snapshot restore` and `save` do with archives of HashiCorp's Nomad. The conversion runs here, on the
// operator's machine: servers get and give archives of our own format only.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/cli/call.hpp"
#include "core/server/archive_files.hpp"

namespace agent::cli {

struct ImportOptions {
  bool leave_behind = false;  // import although parts of the archive cannot be imported
  bool replace = false;       // import although the cluster has jobs or variables
};
/// Imports the archive into the region. The exit code.
int import_nomad_archive(Call& call, const core::server::ArchiveFiles& files, ImportOptions options);

struct ExportedArchive {
  std::string bytes;
  std::string notes;  // for the operator; may be empty
};
std::expected<ExportedArchive, std::string> export_nomad_archive(Call& call, const core::server::Archive& archive);

/// A heading, and a line for each entry below it. Empty without entries.
std::string format_left_behind(const std::vector<std::string>& entries);

}  // namespace agent::cli

// Checks a snapshot archive from HashiCorp's Nomad. Anything that an import would skip is a finding.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/migrate/cluster_check.hpp"
#include "agent/cli/migrate/findings.hpp"
#include "core/cron/time_zones.hpp"
#include "core/migration/key_service.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/server/archive/gzip_reader.hpp"

namespace agent::cli::migrate {

/// Fails if the bytes are not a complete Nomad archive.
std::expected<Findings, std::string> check_archive(const core::server::PackedBytes& bytes,
                                                   const core::cron::TimeZones& zones,
                                                   const core::migration::KeyService& keys = {});

/// The same for an opened archive. `cluster` has what is known about its servers.
std::expected<Findings, std::string> check_state(const core::server::ArchiveFiles& files,
                                                 const core::cron::TimeZones& zones,
                                                 const core::migration::KeyService& keys, ClusterCheck cluster);

}  // namespace agent::cli::migrate

// Reads an archive that HashiCorp's Nomad has saved, for the check. What an import would leave behind is a finding.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/migrate/findings.hpp"
#include "core/cron/time_zones.hpp"
#include "core/server/gzip_reader.hpp"

namespace agent::cli::migrate {

/// The error: the bytes are no whole archive of Nomad's.
std::expected<Findings, std::string> check_archive(const core::server::PackedBytes& bytes,
                                                   const core::cron::TimeZones& zones);

}  // namespace agent::cli::migrate

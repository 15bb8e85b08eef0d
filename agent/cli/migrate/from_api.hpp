// Reads one region of a running cluster for the migration check, using only GET requests.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/api.hpp"
#include "agent/cli/migrate/cluster_check.hpp"
#include "agent/cli/migrate/findings.hpp"
#include "core/cron/time_zones.hpp"

namespace agent::cli::migrate {

/// Fails if the agent is unreachable or rejects the token. Other read errors are recorded in Findings::unread.
std::expected<Findings, std::string> check_cluster(Api& api, const core::cron::TimeZones& zones);

/// Checks only what a snapshot lacks: the servers' versions and settings.
ClusterCheck check_servers(Api& api);

}  // namespace agent::cli::migrate

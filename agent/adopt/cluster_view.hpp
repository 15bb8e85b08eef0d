// Finds out what the new cluster knows about this machine.
#pragma once

#include <expected>
#include <string>

#include "agent/cli/call.hpp"
#include "agent/config/config.hpp"
#include "core/adoption/machine.hpp"

namespace agent::adopt {

/// `node_id` is empty for a machine without a client. The source is then only verified.
std::expected<core::adoption::ClusterView, std::string> view_in_snapshot(cli::Call& call, const std::string& path,
                                                                         const std::string& node_id);
std::expected<core::adoption::ClusterView, std::string> view_of_cluster(cli::Api& api,
                                                                        const core::adoption::Machine& machine);

/// Returns the address of a server of ours among those that this server would join, or "" if none answers.
std::string find_own_server(cli::Api api, const config::AgentConfig& config);

}  // namespace agent::adopt

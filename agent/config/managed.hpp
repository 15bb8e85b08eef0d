// The settings that `managed = true` takes from the machine's credentials in the data directory.
#pragma once

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "core/trust/start.hpp"

namespace agent::config {

/// Returns why these settings cannot be part of a managed cluster, or "".
std::string conflict_with_managed(const AgentConfig& config);

/// Decides how the agent starts (core/trust/start.hpp), and sets the name, role, region, TLS, ACLs, gossip key and
/// addresses. It has no side effects: the caller stores Start::writes, and then obeys Start::refusal.
std::expected<core::trust::Start, std::string> start_managed(AgentConfig& config,
                                                             const core::trust::MachineFacts& facts);
/// The same, with this machine's files and no other facts. Returns an error, or "".
std::string add_managed_settings(AgentConfig& config);
/// The IP address that the agent would advertise now, if that is not the one it started with. Otherwise "".
std::string new_address(const AgentConfig& running, const Interfaces& host);

/// Reads the files in the data directory and the machine's ID. Leaves `key_at` empty.
std::expected<core::trust::MachineFacts, std::string> read_machine_facts(const std::string& data_dir,
                                                                         const Interfaces& host);

}  // namespace agent::config

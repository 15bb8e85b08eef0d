// Validates the `audit` block and converts it for core.
#pragma once

#include "agent/config/config.hpp"
#include "core/agent/agent.hpp"

namespace agent::config {

std::vector<std::string> check_audit(const AgentConfig& config);
/// Returns nullopt for a `mode` that is not a file's permissions in octal.
std::optional<unsigned> audit_mode(const AuditSink& sink);
std::optional<core::agent::AuditSettings> audit_settings(const AuditConfig& audit, const core::Address& http);

}  // namespace agent::config

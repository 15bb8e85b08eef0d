// The settings in `client { options = {...} }` that restrict tasks. Lists are comma-separated.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::client {

using Options = std::map<std::string, std::string>;

/// Returns `env.denylist`, or nullopt if it is unset. It replaces the default list of agent environment variables that
/// are hidden from tasks.
std::optional<std::vector<std::string>> denied_variables(const Options& options);
/// Returns true if `driver.allowlist` and `driver.denylist` permit the driver.
bool may_use_driver(const Options& options, std::string_view driver);
/// Returns true if `fingerprint.allowlist` and `fingerprint.denylist` permit the fingerprinter, such as "env_aws".
bool may_fingerprint(const Options& options, std::string_view name);
/// Returns false if `driver` is in `user.checked_drivers` and `user` is in `user.denylist`.
bool may_run_as(const Options& options, std::string_view driver, std::string_view user);
/// Returns `driver.raw_exec.private_folders`, which denies other users access to an allocation directory even if a task
/// runs as root.
bool has_private_folders(const Options& options);
/// True if the `env` of a `secret` block may pass this variable to a provider. This is restricted because providers run
/// as the agent's user. If `secrets.env.allowlist` is set, the name must match one of its patterns. Otherwise any
/// variable is allowed unless it controls which code, configuration files, certificates or proxies are used.
bool may_set_for_provider(const Options& options, std::string_view name);

}  // namespace core::client

// The switches of `client { options = {...} }` that restrict what tasks may do. Each is a list with commas.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::client {

using Options = std::map<std::string, std::string>;

/// `env.denylist`: the agent's variables that tasks do not get, in place of the usual ones. Nothing: it is not set.
std::optional<std::vector<std::string>> denied_variables(const Options& options);
/// `driver.allowlist` and `driver.denylist`.
bool may_use_driver(const Options& options, std::string_view driver);
/// `user.denylist`, for the drivers of `user.checked_drivers`.
bool may_run_as(const Options& options, std::string_view driver, std::string_view user);
/// `driver.raw_exec.private_folders`: other users stay out of an allocation's folder even if a task of root runs there.
bool has_private_folders(const Options& options);
/// Whether the `env` of a `secret` block may set this for a provider, which runs as the agent's user: a name of
/// `secrets.env.allowlist`, or without that option any that does not choose code, configuration files or proxies.
bool may_set_for_provider(const Options& options, std::string_view name);

}  // namespace core::client

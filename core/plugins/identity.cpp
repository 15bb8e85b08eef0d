#include "core/plugins/identity.hpp"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/check.hpp"
#include "core/plugins/untrusted_text.hpp"
#include "core/scheduler/version.hpp"

namespace core::plugins {
namespace {

constexpr std::size_t max_identity_bytes = 128;  // of a name or a version

std::optional<scheduler::Version> version_of(std::string_view text) {
  if (text.size() > max_identity_bytes) return std::nullopt;
  return scheduler::parse_version(text, scheduler::VersionRules::version);
}

bool is_supported_api(const std::string& text) {
  const auto version = version_of(text);
  const auto ours = version_of(wire::plugin::api_version);
  return version && ours && scheduler::compare_versions(*version, *ours) == 0;
}

}  // namespace

std::expected<Identity, std::string> identity_of(const wire::plugin::PluginInfoResponse& info) {
  if (info.type != wire::plugin::driver_type && info.type != wire::plugin::device_type)
    return std::unexpected(fmt::format("the plugin is neither a task driver nor a device plugin (type {})", info.type));
  if (info.name.empty() || info.name.size() > max_identity_bytes ||
      std::ranges::any_of(info.name, [](unsigned char c) { return c < ' ' || c > '~'; }))
    return std::unexpected(
        fmt::format("the plugin's name must be 1 to {} printable ASCII characters", max_identity_bytes));
  if (!version_of(info.plugin_version))
    return std::unexpected(fmt::format("the plugin's version \"{}\" is not a version number",
                                       shortened(info.plugin_version, max_identity_bytes)));
  const auto api = std::ranges::find_if(info.plugin_api_versions, is_supported_api);
  if (api == info.plugin_api_versions.end())
    return std::unexpected(
        fmt::format("the plugin supports the API versions [{}], but the agent requires {}",
                    shortened(fmt::format("{}", fmt::join(info.plugin_api_versions, " ")), max_identity_bytes),
                    wire::plugin::api_version));
  return Identity{info.name, info.plugin_version, info.type == wire::plugin::driver_type ? Kind::driver : Kind::device,
                  *api};
}

bool is_older(std::string_view version, std::string_view other) {
  const auto first = version_of(version);
  const auto second = version_of(other);
  check(first && second, "only valid plugin versions are compared");
  return first && second && scheduler::compare_versions(*first, *second) < 0;
}

}  // namespace core::plugins

#include "core/drivers/engine/capabilities.hpp"

#include <cctype>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace core::drivers::engine {
namespace {

std::string capability_name(std::string_view capability) {
  std::string name;
  for (const char c : capability)
    if (std::isspace(static_cast<unsigned char>(c)) == 0)
      name += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name.starts_with("cap_") ? name.substr(4) : name;
}

std::set<std::string> capability_names(const Words& words) {
  std::set<std::string> names;
  for (const std::string& word : words) names.insert(capability_name(word));
  names.erase("");
  return names;
}

Words capability_list(const std::set<std::string>& names) {
  return names.contains("all") ? Words{"all"} : Words(names.begin(), names.end());
}

}  // namespace

Words usual_capabilities() {
  return {"audit_write",      "chown",   "dac_override", "fowner",  "fsetid", "kill",      "mknod",
          "net_bind_service", "setfcap", "setgid",       "setpcap", "setuid", "sys_chroot"};
}

std::expected<Capabilities, std::string> capabilities_of(const Words& add, const Words& drop, const Words& allowed) {
  const std::set<std::string> allowed_names = capability_names(allowed);
  const auto is_allowed = [&](const std::string& name) {
    return allowed_names.contains("all") || allowed_names.contains(name);
  };
  const std::set<std::string> added = capability_names(add);
  std::set<std::string> missing;
  for (const std::string& name : added)
    if (!is_allowed(name)) missing.insert(name);
  if (!missing.empty())
    return std::unexpected(
        fmt::format("driver does not allow the following capabilities: {}", fmt::join(missing, ", ")));

  // Containers get the engine's default capabilities, so the disallowed ones must be dropped explicitly.
  std::set<std::string> dropped = capability_names(drop);
  Words given = usual_capabilities();
  given.emplace_back("net_raw");
  for (const std::string& name : given)
    if (!is_allowed(name)) dropped.insert(name);
  return Capabilities{capability_list(added), capability_list(dropped)};
}

}  // namespace core::drivers::engine

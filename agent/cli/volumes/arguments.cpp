#include "agent/cli/volumes/arguments.hpp"

#include <fmt/format.h>
#include <algorithm>

namespace agent::cli::volumes {

std::expected<std::string, std::string> find_id(Call& call, const Kind& kind, const std::string& prefix,
                                                std::string_view failing) {
  const auto list = call.api().get(kind.list, {{"type", kind.type}, {"prefix", prefix}});
  if (!list) return std::unexpected(fmt::format("{}: error querying {}: {}", failing, kind.plural, list.error().text));
  const auto found = items(*list);
  // An empty argument, such as an unset shell variable, must not match the only existing volume.
  if (found.empty() || (prefix.empty() && &kind != &csi_plugins))
    return std::unexpected(fmt::format("{}: no {} with prefix or ID {} found", failing, kind.plural, quoted(prefix)));
  const auto is_meant = [&](const Json& one) {
    return found.size() == 1 || text(one, "ID") == prefix || (&kind == &host_volumes && text(one, "Name") == prefix);
  };
  if (std::ranges::count_if(found, is_meant) != 1)
    return std::unexpected(
        fmt::format("Prefix matched multiple {}\n\n{}", kind.plural, kind.format_list(*list, call.style(true))));
  const Json& meant = *std::ranges::find_if(found, is_meant);
  if (has(meant, "Namespace")) call.api().options().name_space = text(meant, "Namespace");
  return text(meant, "ID");
}

bool Secrets::send(Call& call) const {
  for (const std::string& one : given_) {
    if (one.contains('=') && one.find_first_of(",\r\n") == std::string::npos) continue;
    call.error(one.contains('=') ? "A -secret value cannot contain a comma or a line break"
                                 : "Secret must be in the format: -secret key=value");
    return false;
  }
  call.api().options().csi_secrets = join(given_, ",");
  return true;
}

}  // namespace agent::cli::volumes

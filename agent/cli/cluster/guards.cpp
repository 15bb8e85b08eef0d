#include "agent/cli/cluster/guards.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "agent/cli/files.hpp"

namespace agent::cli::cluster {
namespace {

constexpr std::string_view packaged_guards =
#include "guards.inc"
    ;

}  // namespace

Done install_guards(Call& call, const config::AgentConfig& config, const std::string& config_dir) {
  const std::string path = config_dir + "/guards.hcl";
  // The package has written the file if it was safe to. If it is missing, the operator has deleted it.
  // Only our package installs this unit.
  const bool has_package = config_dir == "/etc/nomad.d" && file_exists({}, "/lib/systemd/system/nomad-client.service");
  if (has_package || file_exists({}, path)) return {};
  const bool overrides = std::ranges::any_of(config.client.options, [](const auto& option) {
    return packaged_guards.contains(fmt::format("\"{}\" =", option.first));
  });
  if (overrides ||
      file_exists({}, config.client.state_dir.empty() ? config.data_dir + "/client" : config.client.state_dir)) {
    call.output(
        fmt::format("Did not write {}, which denies tasks user = \"root\", because {}", path,
                    overrides ? "the configuration sets one of its options" : "this machine has been a client before"));
    return {};
  }
  if (const Done written = write_new_file({}, path, packaged_guards, 0644); !written)
    return std::unexpected(fmt::format("write {}: {}", path, written.error()));
  call.output(fmt::format("Wrote {} (tasks may not set user = \"root\")", path));
  return {};
}

}  // namespace agent::cli::cluster

// `nomad config validate` runs the configuration checks that an agent runs at startup.
#include <filesystem>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/config/agent_flags.hpp"
#include "agent/config/plugins.hpp"
#include "agent/config/tls.hpp"
#include "agent/config/validate.hpp"

namespace agent::cli {
namespace {

// Missing files cause only warnings, because the configuration may be meant for another machine.
void warn_of_missing_files(Call& call, const config::AgentConfig& settings) {
  const auto warn = [&](const std::string& why) {
    call.warn("WARNING: an agent would not start on this machine: " + why);
  };
  if (const auto tls = config::read_tls(settings.tls); !tls) warn(tls.error());
  if (const core::WallTime end = config::certificate_end(settings.tls); end.is_set() && end.unix_ns <= call.io().now())
    call.warn(
        fmt::format("WARNING: the certificate {} has expired, so other agents will reject it", settings.tls.cert_file));
  if (!settings.client.enabled) return;
  for (const auto& [name, volume] : settings.client.host_volume)
    if (std::error_code error; !std::filesystem::exists(volume.path, error) && !error)
      warn(fmt::format("the path of host_volume \"{}\" does not exist: {}", name, volume.path));
}

}  // namespace

int config_validate(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.empty()) return call.fail("Must specify at least one config file or directory");
  const auto setup = config::load_agent({.config_paths = call.args});
  if (!setup) return call.fail("Error loading configuration:\n" + setup.error().text());
  for (const std::string& warning : setup->warnings) call.warn(warning);
  const config::Problems problems = config::with_places(config::validate(setup->config), setup->places);
  for (const std::string& warning : problems.warnings) call.warn(warning);
  if (!setup->config.tls.http || !setup->config.tls.rpc)
    call.warn("WARNING: mTLS is not configured - Nomad is not secure without mTLS!");
  for (const std::string& error : problems.errors) call.error(error);
  if (!problems.ok()) return call.fail("Configuration is invalid");
  warn_of_missing_files(call, setup->config);
  for (const std::string& warning : config::plugin_warnings(setup->config, setup->places)) call.warn(warning);
  call.output("Configuration is valid!");
  return 0;
}

}  // namespace agent::cli

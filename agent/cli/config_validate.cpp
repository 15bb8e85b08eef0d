// config validate: what an agent would say of its configuration at its start.
#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/config/agent_flags.hpp"
#include "agent/config/validate.hpp"

namespace agent::cli {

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
  call.output("Configuration is valid!");
  return 0;
}

}  // namespace agent::cli

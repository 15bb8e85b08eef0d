// `nomad operator migrate check` reports whether a HashiCorp Nomad cluster can be migrated.
#include <chrono>
#include <string>

#include <fmt/format.h>

#include "agent/cli/call.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/migrate/from_api.hpp"
#include "agent/cli/migrate/from_archive.hpp"
#include "agent/cli/operator/key_service.hpp"
#include "agent/config/tzdata.hpp"

namespace agent::cli {
namespace {

constexpr core::Duration migrate_timeout = std::chrono::seconds(60);  // per request

core::cron::TimeZones zones_of_machine(const Streams& io) {
  const auto folder = io.environment.find("ZONEINFO");
  return config::read_tzdata(folder == io.environment.end() ? config::usual_tzdata_folder : folder->second,
                             core::Duration(io.now()) / std::chrono::seconds(1));
}

std::expected<migrate::Findings, std::string> findings_in(Call& call, const std::string& source,
                                                          const core::migration::KeyService& keys) {
  const core::cron::TimeZones zones = zones_of_machine(call.io());
  if (!source.contains("://")) {
    const auto bytes = open_packed_file(call.io(), source);
    if (bytes) return migrate::check_archive(*bytes, zones, keys);
    return std::unexpected(fmt::format("open {}: {}{}", source, bytes.error(),
                                       source.contains(':') ? " (an address begins with http:// or https://)" : ""));
  }
  ApiOptions& options = call.api().options();
  options.address = source;
  options.name_space.clear();
  options.patience = migrate_timeout;
  return migrate::check_cluster(call.api(), zones);
}

}  // namespace

int operator_migrate_check(Call& call) {
  call.formats();
  std::vector<std::string> keyring_paths;
  add_keyring_flag(call, keyring_paths);
  if (!call.parse_one("<address>|<archive>")) return call.exit();
  if (call.names_namespace()) return call.usage("This command checks all namespaces and does not accept -namespace");
  const auto keys = key_service_of(call, keyring_paths);
  if (!keys) return call.fail(keys.error());
  const auto findings = findings_in(call, call.args.front(), *keys);
  if (!findings) return call.fail("Error reading the cluster: " + findings.error());
  const int printed = call.print(migrate::findings_json(*findings), migrate::findings_text(*findings));
  return printed != 0 ? printed : migrate::exit_code_of(*findings);
}

}  // namespace agent::cli

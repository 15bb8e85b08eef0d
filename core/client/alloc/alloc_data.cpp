#include "core/client/alloc/alloc_data.hpp"

#include "core/client/node/local_node.hpp"
#include "core/model/acl.hpp"

namespace core::client {
namespace {

constexpr Duration longest_migration = 24h;
constexpr std::uint64_t error_bytes = 4096;

// The program finds out whether the API speaks TLS, which may have changed while it ran.
std::map<std::string, std::string> credentials(const model::Node& node, const world::ClientTls& tls) {
  std::map<std::string, std::string> out{{"NOMAD_TOKEN", model::secret_of_node(node.id, node.secret_id)}};
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) out.emplace(name, value);
  };
  add("NOMAD_CACERT", tls.ca_file);
  add("NOMAD_CLIENT_CERT", tls.cert_file);
  add("NOMAD_CLIENT_KEY", tls.key_file);
  return out;
}

}  // namespace

DataMigration::DataMigration(Turn& turn, const Facilities& facilities, const Placement& placement,
                             const std::string& from_alloc, Then then)
    : calls_(facilities.calls) {
  const Config& config = facilities.config;
  world::RunProgram copy{.argv = {world::own_program, world::migrate_argument, config.http_address, config.alloc_dir,
                                  from_alloc, placement.alloc.id},
                         .env = credentials(facilities.node.get(), config.api_tls),
                         .timeout = longest_migration,
                         .output_limit = error_bytes};
  for (const model::Task& task : placement.group->tasks) copy.argv.push_back(task.name);
  send<world::ProgramRan>(turn, calls_, std::move(copy), "the data of allocation " + from_alloc,
                          [then = std::move(then)](Turn& next, const world::ProgramRan& ran) {
                            if (ran.exit_code == 0 && ran.error.empty()) return then(next, std::nullopt);
                            then(next, ran.error.empty() ? ran.errors : ran.error);
                          });
}

}  // namespace core::client

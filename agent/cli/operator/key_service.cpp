#include "agent/cli/operator/key_service.hpp"

#include <string_view>
#include <utility>

#include "agent/cli/web_client.hpp"
#include "agent/config/keyring.hpp"
#include "agent/config/load.hpp"

namespace agent::cli {
namespace {

core::world::HttpAnswered send_to_vault(Streams& io, const core::world::CallHttp& wanted) {
  io_real::net::http::HttpCall call{.method = wanted.method, .url = wanted.url, .unix_socket = wanted.unix_socket};
  call.tls = wanted.tls;
  for (const auto& [name, values] : wanted.headers) call.headers[name] = values.front();
  call.body = wanted.body;
  call.timeout = wanted.timeout;
  auto answer = web_request(io, call);
  core::world::HttpAnswered out;
  if (answer) {
    out.status = answer->status;
    out.body = std::move(answer->body);
  } else {
    out.error = std::move(answer.error());
  }
  return out;
}

}  // namespace

void add_keyring_flag(Call& call, std::vector<std::string>& paths) {
  call.flags.add("keyring-config", "path",
                 "A server's configuration file or directory, whose `keyring` blocks are used if Vault's transit "
                 "engine wraps the root keys of a snapshot that is converted. Can be repeated.",
                 [&paths](std::string_view value) -> std::expected<void, std::string> {
                   paths.emplace_back(value);
                   return {};
                 });
}

std::expected<core::migration::KeyService, std::string> key_service_of(Call& call,
                                                                       const std::vector<std::string>& paths) {
  const auto loaded = config::load_paths(paths);
  if (!loaded) return std::unexpected(loaded.error().text());
  const auto settings = config::apply({}, loaded->fragment);
  if (!settings) return std::unexpected(settings.error());
  return key_service_of(call, *settings);
}

std::expected<core::migration::KeyService, std::string> key_service_of(Call& call, const config::AgentConfig& config) {
  Streams& io = call.io();
  auto providers = config::keyring_providers(config, [&io](const std::string& name) {
    const auto found = io.environment.find(name);
    return found != io.environment.end() ? found->second : "";
  });
  if (!providers) return std::unexpected(std::move(providers.error()));
  return core::migration::KeyService{std::move(*providers),
                                     [&io](const core::world::CallHttp& wanted) { return send_to_vault(io, wanted); }};
}

}  // namespace agent::cli

#include "agent/daemon/banner.hpp"

#include <unistd.h>

#include <cstdio>
#include <map>

#include <fmt/format.h>

#include "agent/config/version.hpp"
#include "io-real/clock/clock.hpp"
#include "io-real/loop/log_line.hpp"
#include "io-real/loop/log_sink.hpp"

namespace agent::daemon {
namespace {

// Ignores write errors, so that the agent keeps running if stdout is closed. fmt::print is not used because it throws
// on such errors.
void print_now(const std::string& text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fflush(stdout);
}

void print_as_json(const core::world::Logged& line) {
  print_now(io_real::loop::json_line(io_real::clock::wall_now(), line) + "\n");
}

}  // namespace

void announce(const config::AgentConfig& config, const std::string& text) {
  using enum core::world::LogLevel;
  const auto level = text.starts_with("WARNING") ? warn : info;
  if (io_real::loop::is_journal(STDOUT_FILENO)) print_now(std::string(io_real::loop::journal_priority(level)));
  if (config.log_json) return print_as_json({level, "agent", text, {}});
  print_now("==> " + text + "\n");
}

void print_banner(const config::AgentConfig& config, const config::Addresses& addresses) {
  const bool server = config.server.enabled;
  const auto list = [&](const core::Address& http, const core::Address& rpc, const core::Address& serf) {
    return server ? fmt::format("HTTP: {}; RPC: {}; Serf: {}", http.text(), rpc.text(), serf.text())
                  : fmt::format("HTTP: {}", http.text());
  };
  std::map<std::string, std::string> rows{
      {"Advertise Addrs", list(addresses.advertise_http, addresses.advertise_rpc, addresses.advertise_serf)},
      {"Bind Addrs", list(addresses.bind_http.front(), addresses.bind_rpc, addresses.bind_serf)},
      {"Client", config.client.enabled ? "true" : "false"},
      {"Log Level", config.log_level},
      {"Region", fmt::format("{} (DC: {})", config.region, config.datacenter)},
      {"Server", server ? "true" : "false"},
      {"Revision", config::own_revision},
      {"Version", config::api_version}};
  if (config.log_json) {
    core::world::Logged line{
        core::world::LogLevel::info, "agent", "Nomad agent started! Log data will stream in below:", {}};
    for (const auto& [key, value] : rows) line.fields.push_back({key, value});
    return print_as_json(line);
  }
  std::string text = "==> Nomad agent configuration:\n\n";
  for (const auto& [key, value] : rows) text += fmt::format("{:>18}: {}\n", key, value);
  print_now(text + "\n==> Nomad agent started! Log data will stream in below:\n\n");
}

}  // namespace agent::daemon

// nomad-sim load: runs simulated clients against real servers.
#include "simulator/tools/load/load.hpp"

#include <cctype>

#include <fmt/format.h>

#include "simulator/options.hpp"
#include "simulator/tools/commands/commands.hpp"
#include "simulator/tools/commands/interrupt.hpp"

namespace simulator::commands {
namespace {

constexpr std::uint64_t max_load_clients = 100'000;

void declare(Options& options, load::LoadSettings& settings) {
  const core::Duration shortest = std::chrono::milliseconds(1);
  options.number("--clients", settings.clients, "N", "number of clients", 1, max_load_clients);
  options.custom("--server", "ADDRESS", "RPC address of a server as HOST[:PORT] (default port: 4647); may be repeated",
                 [&settings](const std::string& text) {
                   settings.servers.push_back(text);
                   return std::string(text.empty() ? "expects an address" : "");
                 });
  options.duration("--time", settings.time, "T", "duration of the load test (default: 1m)", shortest);
  options.number("--rate", settings.starts_per_second, "N", "clients to start per second (default: 500)", 1,
                 max_load_clients);
  options.text("--node-pool", settings.node_pool, "NAME", "node pool of the clients (default: load)");
  options.text("--region", settings.region, "NAME", "the servers' region (default: global)");
  options.text("--datacenter", settings.datacenter, "NAME", "datacenter of the clients (default: dc1)");
  options.text("--name", settings.name, "NAME", "node name prefix: NAME-1, NAME-2, ... (default: load)");
  options.number("--cpu", settings.cpu_mhz, "MHZ", "CPU per node (default: 4000)", 4, 1'000'000);
  options.number("--memory", settings.memory_mb, "MB", "memory per node (default: 8192)", 1, 100'000'000);
  options.duration("--every", settings.report_interval, "T", "print progress at this interval (default: 10s)",
                   shortest);
  options.flag("--light", settings.light,
               "only report on allocations instead of running them, which saves memory and time");
  options.flag("--json", settings.json, "print one JSON object per line; the last is the summary");
}

// Accepts options with a single dash, as the `nomad` CLI does.
std::vector<std::string> with_two_dashes(std::vector<std::string> arguments) {
  for (std::string& word : arguments)
    if (word.size() > 2 && word[0] == '-' && std::isalpha(static_cast<unsigned char>(word[1])) != 0)
      word.insert(word.begin(), '-');
  return arguments;
}

}  // namespace

int generate_load(const Invocation& invocation) {
  load::LoadSettings settings;
  Options options("load --clients N --server ADDRESS [options]",
                  "Run N clients against real servers, over TCP without TLS, and print their heartbeat latency.\nThe "
                  "clients register and run the jobs of their node pool on simulated hosts, so no program is\nstarted. "
                  "A task runs until it is stopped, or for the duration in its LOAD_RUN_FOR variable.\nThe servers "
                  "need limits { rpc_max_conns_per_client = 0 }. Options take one or two dashes.\n\nExit codes: 0 all "
                  "clients registered; 2 the test could not run; 5 it ended before all had registered.");
  declare(options, settings);
  const auto others = options.parse(with_two_dashes(invocation.arguments));
  if (!others) return refuse("load", others.error());
  if (options.help_asked()) {
    fmt::print("{}", options.help());
    return exit_held;
  }
  if (!others->empty()) return refuse("load", fmt::format("unexpected argument \"{}\"", others->front()));
  for (const char* const required : {"--clients", "--server"})
    if (!options.given(required)) return refuse("load", fmt::format("{} is required", required));
  const Interrupt interrupt;
  const auto all_registered = load::run(settings, interrupt.flag());
  if (!all_registered) return refuse("load", all_registered.error());
  return *all_registered ? exit_held : exit_time_over;
}

}  // namespace simulator::commands

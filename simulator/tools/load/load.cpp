#include "simulator/tools/load/load.hpp"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <random>
#include <utility>

#include <fmt/format.h>

#include "agent/config/core_config.hpp"
#include "agent/config/validate.hpp"
#include "core/describe/text.hpp"
#include "simulator/tools/load/networked_client.hpp"

namespace simulator::load {
namespace {

using namespace std::chrono_literals;

// Reserve one extra file descriptor for every four clients, because a client that switches servers keeps its old
// connection open.
constexpr std::uint64_t clients_per_spare_file = 4;
constexpr std::uint64_t files_of_the_process = 32;
constexpr int steps_between_polls = 1024;
constexpr core::Duration longest_poll = 100ms;
constexpr core::Duration first_registration_within = 15s;  // long enough for a failed registration to log its error
constexpr const char* run_time_variable = "LOAD_RUN_FOR";

/// Returns an address in 198.18.0.0/15, which is reserved for benchmarks (RFC 2544).
std::string ip_of_client(std::uint64_t number) {
  return fmt::format("198.{}.{}.{}", 18 + (number >> 16), (number >> 8) & 0xff, number & 0xff);
}

io_sim::TaskLife life_of_task(io_sim::NodeId /*node*/, const io_sim::Launch& launch) {
  io_sim::TaskLife life;
  if (const auto found = launch.env.find(run_time_variable); found != launch.env.end()) {
    life.runs = core::describe::parse_duration(found->second);
    life.fails_to_start = !life.runs;
  }
  return life;
}

std::expected<agent::config::AgentConfig, std::string> client_config(const LoadSettings& settings) {
  agent::config::AgentConfig config;
  config.name = settings.name;
  config.region = settings.region;
  config.datacenter = settings.datacenter;
  config.data_dir = "/var/lib/nomad";
  config.log_level = "WARN";
  config.plugin["raw_exec"].config = boost::json::object{{"enabled", true}};
  config.client.enabled = true;
  config.client.node_pool = settings.node_pool;
  for (const std::string& server : settings.servers) {
    const auto addresses = resolve(server, io_sim::World::rpc_port);
    if (!addresses) return std::unexpected("--server " + addresses.error());
    for (const core::Address& address : *addresses) config.client.servers.push_back(address.text());
  }
  if (const auto problems = agent::config::validate(config); !problems.ok())
    return std::unexpected("invalid client configuration: " + problems.errors.front());
  return config;
}

class Load final : io_sim::Watcher {
 public:
  Load(const LoadSettings& settings, agent::config::AgentConfig config)
      : settings_(settings), config_(std::move(config)) {
    around_.tally.clients = settings.clients;
    if (settings.light) around_.light_groups.emplace();
    around_.world.script_task = life_of_task;
    around_.world.watch(this);
    around_.world.at({}, [this] { start_client(1); });
  }

  std::expected<bool, std::string> run(const std::atomic<bool>& stop) {
    Tally& tally = around_.tally;
    while (elapsed() < settings_.time && !stop) {
      const bool is_caught_up = advance_world();
      around_.sockets.poll(is_caught_up ? std::min(around_.world.next() - now(), longest_poll) : 0s);
      report_progress();
      if (std::string why = around_.limits.verdict(wall_clock()); !why.empty()) return std::unexpected(std::move(why));
      if (tally.registered == 0 && (elapsed() > first_registration_within || all_were_rejected())) break;
    }
    if (tally.registered == 0 && !tally.problems.empty())
      return std::unexpected("no client could register: " + tally.commonest_problem());
    print(summary(tally, elapsed(), settings_.json));
    return tally.registered == tally.clients;
  }

 private:
  core::Duration elapsed() const { return std::chrono::steady_clock::now() - began_; }
  io_sim::TrueTime now() const { return io_sim::TrueTime{} + elapsed(); }

  // Returns true if, after the first two seconds, the clients have logged as many problems as there are client-server
  // pairs. Every server has then probably rejected every client, so waiting for a retry is pointless.
  bool all_were_rejected() const {
    std::uint64_t logged = 0;
    for (const auto& [text, count] : around_.tally.problems) logged += count;
    return elapsed() > 2s && logged >= settings_.clients * config_.client.servers.size();
  }

  void start_client(std::uint64_t number) {
    io_sim::World& world = around_.world;
    io_sim::Machinery machinery;
    machinery.cpu_mhz = settings_.cpu_mhz;
    machinery.memory_mb = settings_.memory_mb;
    const auto node = static_cast<io_sim::NodeId>(world.node_count());
    // Ignore the world's seed: it is the same in every run, and a second run must not reuse the first run's node IDs.
    world.add_node(fmt::format("{}-{}", settings_.name, number), ip_of_client(number), machinery,
                   [this, node](std::uint64_t /*seed*/) {
                     return std::make_unique<NetworkedClient>(around_, node, config_of(node),
                                                              io_sim::mixed(seed_, node));
                   });
    world.clock(node).step_wall(began_on_wall_ - core::WallTime{io_sim::world_began_unix_ns});
    world.start(node);
    if (number == settings_.clients) return;
    const auto next = core::Duration(1s) * number / settings_.starts_per_second;
    world.at(io_sim::TrueTime{} + core::Duration(next), [this, number] { start_client(number + 1); });
  }

  core::agent::Config config_of(io_sim::NodeId node) {
    config_.name = around_.world.name(node);
    agent::config::Addresses addresses;
    addresses.advertise_http = around_.world.address(node, io_sim::World::http_port);
    addresses.advertise_rpc = around_.world.address(node, io_sim::World::rpc_port);
    core::agent::Config out = agent::config::core_config(config_, addresses, "/var/lib/nomad/alloc");
    out.client->state_dir.clear();  // the client never restarts, so it needs no stored state
    return out;
  }

  /// Advances the simulation to the current real time. Returns false if it stopped early so that the sockets can be
  /// polled.
  bool advance_world() {
    io_sim::World& world = around_.world;
    const io_sim::TrueTime until = now();
    for (int step = 0; step < steps_between_polls && world.next() <= until; ++step) world.step();
    if (world.next() > until) world.run_until(until);
    around_.tally.longest_lag = std::max(around_.tally.longest_lag, now() - world.now());
    return world.next() > until;
  }

  void report_progress() {
    if (elapsed() < next_report_) return;
    next_report_ = elapsed() + settings_.report_interval;
    const std::size_t first = std::exchange(heartbeats_reported_, around_.tally.heartbeats.size());
    print(progress_line(around_.tally, elapsed(), first, settings_.json));
  }

  static void print(const std::string& text) {
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
  }

  void handled(io_sim::NodeId /*node*/, io_sim::TrueTime /*at*/, const core::world::Event& event,
               const core::world::Effects& /*effects*/) override {
    if (core::base::holds_alternative<core::world::TaskStarted>(event)) ++around_.tally.tasks_started;
    if (core::base::holds_alternative<core::world::TaskExited>(event)) ++around_.tally.tasks_ended;
  }

  const LoadSettings& settings_;
  agent::config::AgentConfig config_;
  std::uint64_t seed_ = io_sim::mixed(std::random_device()(), std::random_device()());
  std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  core::WallTime began_on_wall_ = wall_clock();
  core::Duration next_report_ = settings_.report_interval;
  std::size_t heartbeats_reported_ = 0;
  Surroundings around_;
};

}  // namespace

std::expected<bool, std::string> run(const LoadSettings& settings, const std::atomic<bool>& stop) {
  auto config = client_config(settings);
  if (!config) return std::unexpected(std::move(config.error()));
  const std::uint64_t needed = settings.clients + settings.clients / clients_per_spare_file + files_of_the_process;
  if (const std::uint64_t limit = raise_file_limit(); limit < needed)
    return std::unexpected(fmt::format(
        "{} clients need {} open files, but the hard limit is {}: raise it (ulimit -Hn), or run fewer clients",
        settings.clients, needed, limit));
  return Load(settings, std::move(*config)).run(stop);
}

}  // namespace simulator::load

#include "core/client/node/external_plugins.hpp"
#include "core/client/dns/task_resolver.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

namespace core::client {
namespace {

constexpr Duration plugin_load_timeout = 5s;
constexpr Duration driver_abilities_timeout = 2s;
constexpr Duration plugin_stop_timeout = 4s;  // a driver's Shutdown call, and the host's two seconds before it kills
// Nomad's defaults. Plugins use these ports only on Windows.
constexpr std::uint32_t plugin_min_port = 14000;
constexpr std::uint32_t plugin_max_port = 14512;

// The host is described as one NUMA node with equal cores. Drivers use it only to convert CPU time to MHz.
wire::plugin::NomadConfig config_for_plugins(const Config& config, const world::HostFingerprinted& host) {
  constexpr std::uint32_t local_distance = 10;
  wire::plugin::ClientTopology topology{
      .node_ids = {0},
      .distances = {1, {local_distance}},
      .override_total_compute = static_cast<std::uint64_t>(std::max(config.cpu_total_compute_mhz, 0)),
      .override_withheld_compute = static_cast<std::uint64_t>(std::max(config.reserved_cpu_mhz, 0))};
  const std::uint32_t cores = std::max<std::uint32_t>(host.cpu_cores, 1);
  for (std::uint32_t i = 0; i < cores; ++i) {
    const std::uint32_t id = host.usable_cores.size() == cores ? host.usable_cores[i] : i;
    topology.cores.push_back({id, std::ranges::count(config.placement.reserved_cores, id) > 0, host.cpu_mhz / cores});
  }
  return {{plugin_max_port, plugin_min_port, std::move(topology)}};
}

}  // namespace

void ExternalPlugins::on(Turn& turn, const HostKnown& known) {
  if (config_.external.programs.empty()) return;
  const wire::plugin::NomadConfig agent = config_for_plugins(config_, *known.host);
  const auto& attributes = node_.get().attributes;
  const auto dns = attributes.find(dns_address_attribute);
  for (plugins::Program program : config_.external.programs) {
    if (dns != attributes.end() && config_.dns.port == standard_dns_port && passes_resolver_to_tasks(program.label))
      program.name_servers = {dns->second, dns->second, group_dns_ip};  // a group network may have no route to the host
    entries_.try_emplace(program.label, program, agent);
  }
  phase_ = Phase::loading;
  phase_ends_ = turn.now.instant + plugin_load_timeout;
  startup_.hold();
}

void ExternalPlugins::on(Turn& turn, const LookAtHostAgain&) {
  for (auto& [label, entry] : entries_) entry.supervisor.skip_delay(turn.now.instant);
}

void ExternalPlugins::on(Turn& turn, const world::PluginStarted& event) {
  with_each(turn, [&](plugins::Supervisor& one, plugins::Supervisor::Step& step) { one.handle(step, event); });
}

void ExternalPlugins::on(Turn& turn, const world::PluginEnded& event) {
  with_each(turn, [&](plugins::Supervisor& one, plugins::Supervisor::Step& step) { one.handle(step, event); });
}

void ExternalPlugins::on(Turn& turn, const world::PluginLogged& event) {
  with_each(turn, [&](plugins::Supervisor& one, plugins::Supervisor::Step& step) { one.handle(step, event); });
}

void ExternalPlugins::on(Turn& turn, const world::PluginAnswered& event) {
  with_each(turn, [&](plugins::Supervisor& one, plugins::Supervisor::Step& step) { one.handle(step, event); });
}

void ExternalPlugins::wake(Turn& turn) {
  if (entries_.empty()) return;
  with_each(turn, [](plugins::Supervisor& one, plugins::Supervisor::Step& step) {
    if (one.deadline() <= step.now) one.wake(step);
  });
  advance_startup(turn);
}

Instant ExternalPlugins::deadline() const {
  Instant next = phase_ends_;
  for (const auto& [label, entry] : entries_) next = std::min(next, entry.supervisor.deadline());
  return next;
}

void ExternalPlugins::with_each(Turn& turn, Act act) {
  plugins::Supervisor::Step step{turn.now.instant, turn.rng, turn.out, last_id_};
  for (auto& [label, entry] : entries_) act(entry.supervisor, step);
  for (const plugins::Supervisor::News& news : step.news)
    std::visit([&](const auto& one) { on_news(turn, one); }, news);
}

void ExternalPlugins::on_news(Turn& turn, const plugins::Supervisor::Ready& ready) {
  Entry& entry = entries_.at(ready.label);
  if (std::exchange(entry.has_failed, false))
    node_.add_event(turn, "Plugin", fmt::format("Plugin {} is running", ready.label), {{"plugin", ready.label}});
  if (const auto plugin = entry.supervisor.plugin(); plugin && phase_ != Phase::loading) offer(turn, *plugin);
}

void ExternalPlugins::on_news(Turn& turn, const plugins::Supervisor::Failed& failed) {
  entries_.at(failed.label).has_failed = true;
  node_.add_event(turn, "Plugin", fmt::format("Plugin {} failed: {}", failed.label, failed.error),
                  {{"plugin", failed.label}});
}

void ExternalPlugins::advance_startup(Turn& turn) {
  const bool is_late = phase_ends_ <= turn.now.instant;
  const auto is_pending = [](const auto& entry) {
    return !entry.second.has_failed && !entry.second.supervisor.plugin();
  };
  if (phase_ == Phase::loading && (is_late || std::ranges::none_of(entries_, is_pending))) {
    for (const auto& entry : entries_)
      if (is_pending(entry))
        turn.log(world::LogLevel::warn, "starting the client without waiting longer for a plugin",
                 {{"plugin", entry.first}}, "client.plugin");
    phase_ = Phase::asking_drivers;
    phase_ends_ = turn.now.instant + driver_abilities_timeout;
    offer_all(turn);
  } else if (phase_ == Phase::asking_drivers && (is_late || !drivers_.lacks_abilities())) {
    phase_ = Phase::running;
    phase_ends_ = Instant::never();
    startup_.release();
  }
}

// Of several plugins with one name the newest is offered first, and so is used.
void ExternalPlugins::offer_all(Turn& turn) {
  std::vector<plugins::Plugin> ready;
  for (const auto& [label, entry] : entries_)
    if (auto plugin = entry.supervisor.plugin()) ready.push_back(std::move(*plugin));
  std::ranges::stable_sort(ready, [](const plugins::Plugin& one, const plugins::Plugin& other) {
    return plugins::is_older(other.version, one.version);
  });
  for (const plugins::Plugin& plugin : ready) offer(turn, plugin);
}

void ExternalPlugins::offer(Turn& turn, const plugins::Plugin& plugin) {
  Entry& entry = entries_.at(plugin.label);
  const std::string refusal = entry.use == Use::undecided ? refusal_of(plugin) : "";
  if (refusal.empty()) {
    if (entry.use == Use::undecided && plugin.kind == plugins::Kind::driver) drivers_.add_external(turn, plugin.name);
    entry.use = Use::used;
    used_.insert_or_assign({plugin.kind, plugin.name}, plugin);
    turn.tell(PluginReady{plugin});
  } else {
    entry.use = Use::refused;
    turn.log(world::LogLevel::warn, "not using plugin", {{"plugin", plugin.label}, {"reason", refusal}},
             "client.plugin");
    node_.add_event(turn, "Plugin", fmt::format("Plugin {} is not used: {}", plugin.label, refusal),
                    {{"plugin", plugin.label}});
    plugins::Supervisor::Step step{turn.now.instant, turn.rng, turn.out, last_id_};
    entry.supervisor.stop(step);
  }
  if (std::ranges::none_of(entries_, [](const auto& one) { return one.second.use == Use::undecided; }))
    drivers_.all_plugins_named(turn);
}

std::string ExternalPlugins::refusal_of(const plugins::Plugin& plugin) const {
  if (const auto other = used_.find({plugin.kind, plugin.name}); other != used_.end())
    return fmt::format("plugin {} (version {}) already provides \"{}\"", other->second.label, other->second.version,
                       plugin.name);
  return plugin.kind == plugins::Kind::driver ? drivers_.refusal_of(plugin) : "";
}

void ExternalPlugins::stop(Turn& turn) {
  phase_ = Phase::stopping;
  phase_ends_ = turn.now.instant + plugin_stop_timeout;
  with_each(turn, [](plugins::Supervisor& one, plugins::Supervisor::Step& step) { one.stop(step); });
}

bool ExternalPlugins::have_stopped(Instant now) const {
  return phase_ends_ <= now ||
         std::ranges::all_of(entries_, [](const auto& entry) { return entry.second.supervisor.is_stopped(); });
}

}  // namespace core::client

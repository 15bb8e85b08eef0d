#include "core/client/node/drivers.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/backoff.hpp"
#include "core/client/node/node.hpp"
#include "core/client/options.hpp"
#include "core/client/store.hpp"
#include "core/drivers/external/external.hpp"
#include "core/plugins/identity.hpp"

namespace core::client {
namespace {

// The I/O layer enforces only an idle timeout, so an active stream or upload can last indefinitely.
parts::Wait wait_for_engine(const world::CallEngine& call) {
  std::string what = fmt::format("the container engine to respond to {} {}", call.method,
                                 call.target.substr(0, call.target.find('?')));
  if (call.in_pieces || call.both_ways || call.when_there || call.patience <= Duration{})
    return parts::Wait::without_limit(std::move(what));
  if (!call.body_file.empty()) return parts::Wait::until_answered(std::move(what), call.patience);
  return {std::move(what), call.patience + timeout_margin};
}

}  // namespace

Drivers::Drivers(const Config& config, Calls& calls, LocalNode& node)
    : config_(config), node_(node), table_(calls), calls_(calls), awaits_plugins_(!config.external.programs.empty()) {
  for (const drivers::Row& row : drivers::rows()) {
    const std::string name(row.name);
    if (!may_use_driver(config.options, name)) continue;
    auto plugin = config.plugins.find(name);
    if (plugin == config.plugins.end() && !row.plugin_name.empty()) {
      plugin = config.plugins.find(std::string(row.plugin_name));
      if (plugin == config.plugins.end()) continue;
    }
    const bool has_block = plugin != config.plugins.end();
    Entry entry{name, row.make(setup_of(has_block ? plugin->second : boost::json::value())), Calls::Owner(calls)};
    entry.is_on_standby =
        has_block && std::ranges::count(config.external.programs, plugin->first, &plugins::Program::label) > 0;
    drivers_.emplace(name, std::move(entry));
  }
  find_deadline();
}

drivers::Setup Drivers::setup_of(boost::json::value plugin) const {
  return {.plugin = std::move(plugin),
          .options = config_.options,
          .chroot_env = config_.chroot_env,
          .alloc_dir = config_.alloc_dir,
          .node_name = config_.node_name,
          .alloc_mounts_dir = config_.external.alloc_mounts_dir};
}

// Notes for each built-in driver whether it or a plugin of its name has started the tasks that may still run.
void Drivers::note_stored_tasks(const StoredState& stored) {
  for (const auto& [id, kept] : stored.allocs) {
    const auto tasks = stored.tasks.find(id);
    const model::TaskGroup* const group = kept.alloc.job ? kept.alloc.job->find_group(kept.alloc.task_group) : nullptr;
    if (tasks == stored.tasks.end() || group == nullptr) continue;
    for (const auto& [name, task] : tasks->second.tasks) {
      const model::Task* const spec = group->find_task(name);
      const auto found = spec == nullptr ? drivers_.end() : drivers_.find(spec->driver);
      if (found == drivers_.end() || task.run == StoredRun::none) continue;
      (task.handle.plugin_state.empty() ? found->second.has_had_tasks : found->second.is_on_standby) = true;
    }
  }
  for (auto& [name, entry] : drivers_) entry.is_on_standby = entry.is_on_standby && !entry.has_had_tasks;
}

void Drivers::on(Turn& turn, const HostKnown& known) {
  if (awaits_plugins_) host_ = known.host;
  if (awaits_plugins_ && known.stored) note_stored_tasks(*known.stored);
  for (auto& [name, entry] : drivers_)
    if (entry.driver->probes().empty())
      use(turn, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.begin(turn.now, *known.host, out); });
}

// Run the drivers' version probes after startup, so that a slow probe does not delay drivers that need no probe.
void Drivers::on(Turn& turn, const ClientStarted&) { probe(turn); }

// A driver whose probe has timed out begins again after the next one. A container driver detects its engine by itself.
void Drivers::probe(Turn& turn) {
  static constexpr base::Backoff backoff{5s, 10min};
  probe_at_ = Instant::never();
  world::FingerprintHost fingerprint;
  for (const auto& [name, entry] : drivers_)
    for (world::Probe& one : entry.driver->probes())
      if (!entry.is_probed) fingerprint.probes.push_back(std::move(one));
  if (fingerprint.probes.empty()) return;
  send<world::HostFingerprinted>(
      turn, calls_, std::move(fingerprint), "the driver version probes",
      [this](Turn& next, const world::HostFingerprinted& host) {
        const bool is_first = std::exchange(probe_pause_, backoff.next(probe_pause_)) == Duration{};
        for (auto& [name, entry] : drivers_) {
          if (entry.is_probed || entry.driver->probes().empty()) continue;
          entry.is_probed =
              drivers::find_row(name)->abilities.files == drivers::Files::image ||
              std::ranges::none_of(entry.driver->probes(), [&](const world::Probe& one) {
                return host.probes.contains(one.name) && host.probes.at(one.name).code == world::ErrorCode::timed_out;
              });
          use(next, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.begin(next.now, host, out); });
          if (entry.is_probed) continue;
          probe_at_ = next.now.instant + probe_pause_;
          if (is_first) next.log(world::LogLevel::warn, "detecting a driver timed out, retrying", {{"driver", name}});
        }
      });
}

void Drivers::on(Turn& turn, const drivers::Found& found) {
  Entry& entry = drivers_.at(found.driver);
  if (entry.is_on_standby) {
    entry.withheld = found;
    return;
  }
  const auto before = node_.get().drivers.find(found.driver);
  if (entry.is_external && before != node_.get().drivers.end() && before->second.healthy != found.healthy)
    node_.add_event(
        turn, "Driver",
        found.health_description.empty() ? (found.healthy ? "Healthy" : "Unhealthy") : found.health_description,
        {{"driver", found.driver}});
  if (found.detected || before != node_.get().drivers.end())
    node_.change(turn, [&](model::Node& node) { set_driver(node, found, turn.now.wall); });
  entry.is_detected = true;
  turn.tell(DriverDetected{});
}

std::string Drivers::refusal_of(const plugins::Plugin& plugin) const {
  if (!may_use_driver(config_.options, plugin.name))
    return fmt::format("driver.allowlist or driver.denylist excludes the driver \"{}\"", plugin.name);
  for (const auto& [name, entry] : drivers_)
    if (name.starts_with(plugin.name + '.') || plugin.name.starts_with(name + '.'))
      return fmt::format("the attributes of its driver \"{}\" would overlap with those of \"{}\"", plugin.name, name);
  const auto built_in = drivers_.find(plugin.name);
  if (built_in == drivers_.end()) return "";
  if (built_in->second.has_had_tasks)
    return fmt::format("the built-in driver \"{}\" has tasks; drain the node and restart the agent to replace it",
                       plugin.name);
  if (plugins::is_older(plugin.version, plugins::built_in_version) && !built_in->second.is_on_standby)
    return fmt::format("its version {} is older than the built-in driver \"{}\" ({})", plugin.version, plugin.name,
                       plugins::built_in_version);
  return "";
}

void Drivers::add_external(Turn& turn, const std::string& name) {
  if (drivers_.erase(name) > 0) {
    turn.log(world::LogLevel::info, "a plugin replaces the built-in driver", {{"driver", name}}, "client.plugin");
    node_.change(turn, [&](model::Node& node) { set_driver(node, {.driver = name}, turn.now.wall); });
  }
  Entry entry{name, drivers::external::make(setup_of({}), name), Calls::Owner(table_), true};
  use(turn, drivers_.emplace(name, std::move(entry)).first->second,
      [&](drivers::Driver& driver, drivers::Out& out) { driver.begin(turn.now, *host_, out); });
}

void Drivers::all_plugins_named(Turn& turn) {
  are_plugins_named_ = true;
  stop_awaiting_if_possible(turn);
}

bool Drivers::lacks_abilities() const {
  return std::ranges::any_of(drivers_,
                             [](const auto& entry) { return entry.second.is_external && !entry.second.has_abilities; });
}

void Drivers::stop_awaiting_if_possible(Turn& turn) {
  if (!awaits_plugins_ || !are_plugins_named_ || lacks_abilities()) return;
  awaits_plugins_ = false;
  for (auto& [name, entry] : drivers_)
    if (std::exchange(entry.is_on_standby, false) && entry.withheld) turn.tell(std::move(*entry.withheld));
  turn.tell(DriverDetected{});
}

void Drivers::on(Turn& turn, const PluginReady& ready) {
  if (ready.plugin.kind != plugins::Kind::driver) return;
  use(turn, drivers_.at(ready.plugin.name), [&](drivers::Driver& driver, drivers::Out& out) {
    driver.handle(turn.now, world::PluginStarted{ready.plugin.id}, out);
  });
}

void Drivers::on(Turn& turn, const world::PluginEnded& event) {
  use_externals(turn, [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(turn.now, event, out); });
}

void Drivers::on(Turn& turn, const world::PluginAnswered& event) {
  use_externals(turn, [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(turn.now, event, out); });
}

void Drivers::on(Turn& turn, const world::PluginTaskPrepared& event) {
  use_externals(turn, [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(turn.now, event, out); });
}

void Drivers::on(Turn& turn, const world::PluginTaskReleased& event) {
  use_externals(turn, [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(turn.now, event, out); });
}

void Drivers::use_externals(Turn& turn, Use what) {
  for (auto& [name, entry] : drivers_)
    if (entry.is_external) use(turn, entry, what);
}

void Drivers::wake(Turn& turn) {
  if (probe_at_ <= turn.now.instant) probe(turn);
  if (deadline_ > turn.now.instant) return;
  for (auto& [name, entry] : drivers_)
    if (entry.driver->deadline() <= turn.now.instant)
      use(turn, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.wake(turn.now, out); });
}

void Drivers::find_deadline() {
  deadline_ = Instant::never();
  for (const auto& [name, entry] : drivers_) deadline_ = std::min(deadline_, entry.driver->deadline());
}

bool Drivers::are_all_detected() const {
  return std::ranges::all_of(drivers_, [](const auto& entry) { return entry.second.is_detected; });
}

bool Drivers::is_detected(const std::string& name) const {
  const auto found = drivers_.find(name);
  return found == drivers_.end() ? !awaits_plugins_ : found->second.is_detected;
}

bool Drivers::is_away(const model::Task& task) const {
  const auto found = drivers_.find(task.driver);
  return found != drivers_.end() && found->second.driver->is_away(task.config);
}

bool Drivers::use(Turn& turn, const std::string& name, Use what) {
  const auto found = drivers_.find(name);
  if (found == drivers_.end()) return false;
  if (!found->second.is_on_standby) found->second.has_had_tasks = true;
  use(turn, found->second, what);
  return true;
}

void Drivers::use(Turn& turn, Entry& entry, Use what) {
  world::Effects effects;
  std::vector<drivers::News> news;
  drivers::Out out{effects, news};
  what(*entry.driver, out);
  find_deadline();
  if (const auto abilities = entry.driver->abilities()) {
    if (!std::exchange(entry.has_abilities, true)) turn.tell(DriverDetected{});  // its tasks can be recovered now
    rows_.set(entry.name, *abilities);
    stop_awaiting_if_possible(turn);
  }
  for (world::Effect& effect : effects) pass_on(turn, entry, std::move(effect));
  for (drivers::News& one : news) base::visit([&](auto& told) { turn.tell(std::move(told)); }, one);
}

void Drivers::pass_on(Turn& turn, Entry& entry, world::Effect effect) {
  if (auto* const call = base::get_if<world::CallEngine>(&effect)) {
    open_engine_call(turn, entry, call->call, wait_for_engine(*call));
  } else if (auto* const logs = base::get_if<world::CollectContainerLogs>(&effect)) {
    open_engine_call(turn, entry, logs->call,
                     parts::Wait::without_limit("the end of the log stream of container " + logs->container));
  } else if (auto* const bytes = base::get_if<world::SendToEngine>(&effect)) {
    const auto open = entry.engine_calls.find(bytes->call);
    if (open == entry.engine_calls.end()) return;
    bytes->call = {open->second.value};
  } else if (const auto* const end = base::get_if<world::EndEngineCall>(&effect)) {
    if (const auto open = entry.engine_calls.extract(end->call)) entry.calls.cancel(open.mapped());
    return;
  } else if (auto* const program = base::get_if<world::RunProgram>(&effect); program != nullptr && !program->inside) {
    // Only programs that the driver itself runs need a new ticket. For a program that runs inside a task, the caller
    // has already assigned one.
    return run_program(turn, entry, std::move(*program));
  }
  turn.out.push_back(std::move(effect));
}

void Drivers::open_engine_call(Turn& turn, Entry& entry, world::EngineCallId& call, parts::Wait wait) {
  const parts::Ticket ticket = entry.calls.open<EngineAnswer>(
      turn.now.instant, std::move(wait), [this, &entry, own = call](Turn& next, EngineAnswer& came) {
        came.answer.call = own;
        if (!came.answer.more) entry.engine_calls.erase(own);
        use(next, entry,
            [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(next.now, came.answer, out); });
      });
  entry.engine_calls.emplace(call, ticket);
  call = {ticket.value};
}

void Drivers::run_program(Turn& turn, Entry& entry, world::RunProgram program) {
  std::string what = "the program " + program.argv.front();
  const world::WorkToken own = program.token;
  send<world::ProgramRan>(
      turn, entry.calls, std::move(program), std::move(what), [this, &entry, own](Turn& next, world::ProgramRan ran) {
        ran.token = own;
        use(next, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(next.now, ran, out); });
      });
}

std::vector<world::TaskKey> Drivers::being_removed() const {
  std::vector<world::TaskKey> out;
  for (const auto& [name, entry] : drivers_)
    for (world::TaskKey& key : entry.driver->being_removed()) out.push_back(std::move(key));
  return out;
}

}  // namespace core::client

#include "core/client/node/drivers.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/client/node/node.hpp"
#include "core/client/options.hpp"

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

Drivers::Drivers(const Config& config, Calls& calls, LocalNode& node) : node_(node), calls_(calls) {
  for (const drivers::Row& row : drivers::rows()) {
    const std::string name(row.name);
    if (!may_use_driver(config.options, name)) continue;
    auto plugin = config.plugins.find(name);
    if (plugin == config.plugins.end() && !row.plugin_name.empty()) {
      plugin = config.plugins.find(std::string(row.plugin_name));
      if (plugin == config.plugins.end()) continue;
    }
    drivers_[name].driver = row.make({.plugin = plugin == config.plugins.end() ? boost::json::value() : plugin->second,
                                      .options = config.options,
                                      .chroot_env = config.chroot_env,
                                      .alloc_dir = config.alloc_dir,
                                      .node_name = config.node_name});
  }
  find_deadline();
}

void Drivers::on(Turn& turn, const HostKnown& known) {
  for (auto& [name, entry] : drivers_)
    if (entry.driver->probes().empty())
      use(turn, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.begin(turn.now, *known.host, out); });
}

// Run the drivers' version probes after startup, so that a slow probe does not delay drivers that need no probe.
void Drivers::on(Turn& turn, const ClientStarted&) {
  world::FingerprintHost fingerprint;
  for (const auto& [name, entry] : drivers_)
    for (world::Probe& probe : entry.driver->probes()) fingerprint.probes.push_back(std::move(probe));
  if (fingerprint.probes.empty()) return;
  send<world::HostFingerprinted>(
      turn, calls_, std::move(fingerprint), "the driver version probes",
      [this](Turn& next, const world::HostFingerprinted& host) {
        for (auto& [name, entry] : drivers_)
          if (!entry.driver->probes().empty())
            use(next, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.begin(next.now, host, out); });
      });
}

void Drivers::on(Turn& turn, const drivers::Found& found) {
  node_.change(turn, [&](model::Node& node) { set_driver(node, found, turn.now.wall); });
  drivers_.at(found.driver).is_detected = true;
  turn.tell(DriverDetected{});
}

void Drivers::wake(Turn& turn) {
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
  return found == drivers_.end() || found->second.is_detected;
}

bool Drivers::is_away(const model::Task& task) const {
  const auto found = drivers_.find(task.driver);
  return found != drivers_.end() && found->second.driver->is_away(task.config);
}

bool Drivers::use(Turn& turn, const std::string& name, Use what) {
  const auto found = drivers_.find(name);
  if (found != drivers_.end()) use(turn, found->second, what);
  return found != drivers_.end();
}

void Drivers::use(Turn& turn, Entry& entry, Use what) {
  world::Effects effects;
  std::vector<drivers::News> news;
  drivers::Out out{effects, news};
  what(*entry.driver, out);
  find_deadline();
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
    if (const auto open = entry.engine_calls.extract(end->call)) calls_.cancel(open.mapped());
    return;
  } else if (auto* const program = base::get_if<world::RunProgram>(&effect); program != nullptr && !program->inside) {
    // Only programs that the driver itself runs need a new ticket. For a program that runs inside a task, the caller
    // has already assigned one.
    return run_program(turn, entry, std::move(*program));
  }
  turn.out.push_back(std::move(effect));
}

void Drivers::open_engine_call(Turn& turn, Entry& entry, world::EngineCallId& call, parts::Wait wait) {
  const parts::Ticket ticket = calls_.open<EngineAnswer>(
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
      turn, calls_, std::move(program), std::move(what), [this, &entry, own](Turn& next, world::ProgramRan ran) {
        ran.token = own;
        use(next, entry, [&](drivers::Driver& driver, drivers::Out& out) { driver.handle(next.now, ran, out); });
      });
}

}  // namespace core::client

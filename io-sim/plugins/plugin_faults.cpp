// Injects the faults of faults.hpp into the processes and calls of a PluginHost.
#include <algorithm>
#include <chrono>
#include <utility>

#include "io-sim/plugins/plugin_host.hpp"
#include "io-sim/world.hpp"

namespace io_sim::plugins {

namespace world = core::world;

namespace {

// These affect calls while they last. The others are events, which can wait for a call.
bool affects_calls(FaultKind kind) { return kind == FaultKind::refuse || kind == FaultKind::lie; }

}  // namespace

Stream& PluginHost::chance() {
  World& all = link_.world();
  if (!chance_) chance_ = std::make_unique<Stream>(all.choices().stream("plugins", all.name(link_.node())));
  return *chance_;
}

PluginHost::FaultId PluginHost::begin_fault(Fault fault) {
  core::check(plugins_.contains(fault.plugin), "a fault names a plugin of its machine");
  const bool begins_now = fault.during.empty() || affects_calls(fault.kind);
  const FaultId id = ++last_number_;
  faults_.emplace(id, LastingFault{std::move(fault)});
  if (begins_now) strike(id);
  return id;
}

void PluginHost::end_fault(FaultId id) {
  const auto ended = faults_.extract(id);
  if (ended.empty()) return;
  Plugin& plugin = plugins_.at(ended.mapped().fault.plugin);
  if (!plugin.process) return;
  // Some lies cannot be taken back, such as the end of a stream. So an operator restarts the repaired plugin.
  if (ended.mapped().fault.kind == FaultKind::lie && plugin.record.lies > 0) return exit(plugin, "signal: terminated");
  if (plugin.process->hung_by != id) return;
  plugin.process->hung_by.reset();
  for (auto& go_on : std::exchange(plugin.process->while_hung, {})) in_process(plugin, {}, std::move(go_on));
}

void PluginHost::heal() {
  while (!faults_.empty()) end_fault(faults_.begin()->first);
  for (const auto& [vendor, devices] : vendors_) devices->mend_device("");
}

bool PluginHost::has_fault(const Plugin& plugin, FaultKind kind, const std::string& method) const {
  return std::ranges::any_of(faults_, [&](const auto& entry) {
    const Fault& fault = entry.second.fault;
    return entry.second.has_begun && fault.kind == kind && fault.plugin == plugin.name &&
           (!affects_calls(kind) || fault.during.empty() || fault.during == method);
  });
}

void PluginHost::strike(FaultId id) {
  LastingFault& lasting = faults_.at(id);
  lasting.has_begun = true;
  Plugin& plugin = plugins_.at(lasting.fault.plugin);
  ++plugin.record.faults;
  const FaultKind kind = lasting.fault.kind;
  if (kind == FaultKind::flood) return keep_flooding(id);
  if (!plugin.process || kind == FaultKind::refuse) return;
  if (kind == FaultKind::lie) return plugin.program->flood(1);
  if (kind == FaultKind::hang) {
    plugin.process->hung_by = id;
    return;
  }
  ++plugin.record.crashes;
  if (lasting.fault.during == "StartTask") ++plugin.record.unanswered_starts;
  if (plugin.process->has_agent) link_.tell(world::PluginLogged{plugin.process->id, {"panic: simulated crash"}});
  exit(plugin, "exit status 2");
}

void PluginHost::strike_after(Plugin& plugin, const std::string& method) {
  for (const auto& [id, lasting] : faults_)
    if (!lasting.has_begun && lasting.fault.plugin == plugin.name && lasting.fault.during == method) return strike(id);
}

// The I/O layer batches messages and drops log lines, so this is how a flood reaches core.
void PluginHost::keep_flooding(FaultId id) {
  constexpr std::size_t batch = 32;
  constexpr std::uint64_t dropped_lines = 10'000;
  const auto lasting = faults_.find(id);
  if (lasting == faults_.end()) return;
  Plugin& plugin = plugins_.at(lasting->second.fault.plugin);
  if (plugin.process && plugin.process->has_agent && !plugin.process->hung_by) {
    const std::string line = R"({"@level":"debug","@message":"still working"})";
    link_.tell(world::PluginLogged{plugin.process->id, std::vector(batch, line), dropped_lines});
    plugin.program->flood(batch);
  }
  link_.after(std::chrono::milliseconds(250), [this, id] { keep_flooding(id); });
}

bool PluginHost::intercept(Plugin& plugin, const Call& call) {
  const bool has_forgotten = call.method == "RecoverTask" && has_fault(plugin, FaultKind::forget);
  if (has_forgotten || has_fault(plugin, FaultKind::refuse, call.method)) {
    ++plugin.record.faults;
    call.respond(Response::failure(has_forgotten ? "failed to decode the task's state" : "simulated failure"));
    return true;
  }
  // It claims to have done what it has not, or that a running task has exited.
  if (!call.method.ends_with("Task") || !has_fault(plugin, FaultKind::lie, call.method) || !chance().chance(0.25))
    return false;
  ++plugin.record.faults;
  ++plugin.record.lies;
  call.respond({.messages = {plugin.program->untrue_message(call.method, chance())}});
  return true;
}

void PluginHost::distort(Plugin& plugin, const std::string& method, Response& response) {
  if (!has_fault(plugin, FaultKind::lie, method) || !chance().chance(1.0 / 3)) return;
  ++plugin.record.faults;
  ++plugin.record.lies;
  const std::uint64_t kind = chance().below(4);
  if (kind == 0) response.messages = {"\x0a\xff\xff\xff\xff\x0f"};  // a field that is longer than its message
  if (kind == 1) response = {};                                     // success without a message
  if (kind == 2) response = {.status = static_cast<Status>(99), .error = std::string(5000, '\xff')};
  if (kind == 3 && method == "Fingerprint") response.messages = {plugin.program->untrue_message(method, chance())};
  if (kind == 3 && method != "Fingerprint" && !response.messages.empty())
    response.messages.push_back(std::string(response.messages.front()));
}

}  // namespace io_sim::plugins

#include "io-sim/plugins/plugin_host.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <utility>

#include "io-sim/plugins/driver_plugin.hpp"
#include "io-sim/world.hpp"

namespace io_sim::plugins {

namespace world = core::world;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view base_service = "hashicorp.nomad.plugins.base.proto.BasePlugin";
constexpr core::Duration socket_time = 100us;

std::string driver_file(const std::string& name) { return "nomad-driver-" + name; }
std::string device_file(const std::string& vendor) { return "nomad-device-" + vendor; }

// A google.rpc.Status with RecoverableError{recoverable: true}.
std::string recoverable_details(const Response& response) {
  const Message any = Message()
                          .text(1, "type.googleapis.com/hashicorp.nomad.plugins.shared.structs.RecoverableError")
                          .part(2, Message().number(1, 1));
  return Message().number(1, std::to_underlying(response.status)).text(2, response.error).part(3, any).bytes();
}

}  // namespace

std::vector<std::string> plugin_files(const Machinery& machinery) {
  std::set<std::string> files;
  for (const std::string& name : machinery.drivers) files.insert(driver_file(name));
  for (const core::model::NodeDeviceGroup& group : machinery.devices) files.insert(device_file(group.vendor));
  return {files.begin(), files.end()};
}

PluginHost::PluginHost(AgentLink& link, const Machinery& machinery, Tasks& tasks) : link_(link), cgroups_(link, tasks) {
  for (const std::string& name : machinery.drivers) {
    auto driver = std::make_unique<DriverPlugin>(name, link, tasks, cgroups_);
    drivers_.push_back(driver.get());
    core::check(plugins_.emplace(name, Plugin{name, driver_file(name), std::move(driver)}).second,
                "a machine's drivers have different names");
  }
  for (const core::model::NodeDeviceGroup& group : machinery.devices) {
    if (!vendors_.contains(group.vendor)) {
      auto devices = std::make_unique<DevicePlugin>(link);
      vendors_[group.vendor] = devices.get();
      core::check(
          plugins_.emplace(group.vendor, Plugin{group.vendor, device_file(group.vendor), std::move(devices)}).second,
          "no vendor of devices has the name of a driver");
    }
    vendors_.at(group.vendor)->add(group);
  }
  tasks.on_external_end = [this](const world::TaskExited& exited) {
    for (DriverPlugin* const driver : drivers_) driver->task_ended(exited);
  };
}

PluginHost::~PluginHost() = default;

std::vector<std::string> PluginHost::names() const {
  std::vector<std::string> out;
  for (const auto& [name, plugin] : plugins_) out.push_back(name);
  return out;
}

DevicePlugin* PluginHost::devices_of(const std::string& vendor) const {
  const auto found = vendors_.find(vendor);
  return found == vendors_.end() ? nullptr : found->second;
}

const PluginRecord* PluginHost::record(const std::string& name) const {
  const auto found = plugins_.find(name);
  return found == plugins_.end() ? nullptr : &found->second.record;
}

bool PluginHost::has_had_faults() const {
  return std::ranges::any_of(plugins_, [](const auto& one) { return one.second.record.faults > 0; }) ||
         std::ranges::any_of(vendors_, [](const auto& one) { return one.second->has_had_faults(); });
}

PluginHost::Plugin* PluginHost::running(world::PluginId id) {
  for (auto& [name, plugin] : plugins_)
    if (plugin.process && plugin.process->has_agent && plugin.process->id == id) return &plugin;
  return nullptr;
}

void PluginHost::in_process(Plugin& plugin, core::Duration delay, std::function<void()> what) {
  link_.after(delay, [&plugin, number = plugin.process->number, what = std::move(what)] {
    if (!plugin.process || plugin.process->number != number) return;
    if (plugin.process->hung_by) return plugin.process->while_hung.push_back(what);
    what();
  });
}

void PluginHost::on(const world::StartPlugin& start) {
  const auto found = std::ranges::find(plugins_, start.name, [](const auto& one) { return one.second.file; });
  core::Duration takes = link_.program_time();
  if (found == plugins_.end())
    return link_.tell(world::PluginEnded{start.plugin, "exec " + start.path + ": No such file or directory"}, takes);
  Plugin& plugin = found->second;
  exit(plugin, "signal: killed");
  plugin.process = Process{start.plugin, ++last_number_};
  if (has_fault(plugin, FaultKind::slow_start)) takes += chance().between({}, 90s);
  in_process(plugin, takes, [this, &plugin] {
    if (has_fault(plugin, FaultKind::no_start)) return exit(plugin, "exit status 1");
    if (plugin.process->has_agent)
      link_.tell(world::PluginStarted{plugin.process->id, static_cast<std::int64_t>(100'000 + plugin.process->number)});
  });
}

void PluginHost::on(const world::StopPlugin& stop) {
  Plugin* const plugin = running(stop.plugin);
  if (plugin == nullptr) return;
  const bool is_hung = plugin->process->hung_by.has_value();
  if (is_hung && !std::exchange(plugin->process->is_stopping, true)) ++plugin->record.kills_while_hung;
  if (stop.kill) return exit(*plugin, "signal: killed");
  link_.after(is_hung ? 2s : socket_time, [this, plugin, is_hung, number = plugin->process->number] {
    if (plugin->process && plugin->process->number == number) exit(*plugin, is_hung ? "signal: killed" : "");
  });
}

void PluginHost::exit(Plugin& plugin, std::string error) {
  const std::optional<Process> process = std::exchange(plugin.process, std::nullopt);
  if (!process) return;
  plugin.program->process_ended();
  if (process->has_agent) link_.tell(world::PluginEnded{process->id, std::move(error)});
}

void PluginHost::agent_ended() {
  for (auto& [name, plugin] : plugins_) {
    if (!plugin.process) continue;
    plugin.process->has_agent = false;
    plugin.process->calls.clear();
  }
}

void PluginHost::lose_power() {
  agent_ended();
  cgroups_.lose_power();
  for (auto& [name, plugin] : plugins_) {
    exit(plugin, "");
    plugin.program->lose_power();
  }
}

Call PluginHost::call_of(Plugin& plugin, world::PluginCallId call, const OpenCall& open) {
  const auto is_open = [&plugin, call, id = open.id] {
    return plugin.process && plugin.process->calls.contains(call) && plugin.process->calls.at(call).id == id;
  };
  const auto respond = [this, &plugin, call, is_open, delay = socket_time + open.fate.after](const Response& response) {
    if (!is_open()) return;
    in_process(plugin, delay + response.after, [this, &plugin, call, is_open, response] {
      if (is_open()) send(plugin, call, response);
    });
  };
  return {open.id, open.method, respond, is_open};
}

void PluginHost::on(const world::CallPlugin& request) {
  Plugin* const plugin = running(request.plugin);
  if (plugin == nullptr) return;
  const std::size_t slash = request.method.rfind('/');
  const Fate fate = link_.draw_fate("plugins");
  if (fate.trouble != 0) ++plugin->record.faults;
  const auto [open, is_new] =
      plugin->process->calls.emplace(request.call, OpenCall{++last_number_, request.method.substr(slash + 1), fate});
  core::check(is_new, "an agent gives each call to a plugin a new ID");
  const Call call = call_of(*plugin, request.call, open->second);
  if (fate.kind == Fate::Kind::fails)
    return call.respond({.status = Status::unavailable, .error = "simulated failure"});
  auto go_on = [this, plugin, call, service = request.method.substr(1, slash - 1), message = request.message,
                number = plugin->process->number, delay = fate.before] {
    if (plugin->process && plugin->process->number == number)
      in_process(*plugin, delay, [this, plugin, call, service, message] { arrive(*plugin, call, service, message); });
  };
  if (fate.kind == Fate::Kind::hangs) return link_.world().troubles().when_over(fate.trouble, std::move(go_on));
  go_on();
}

void PluginHost::arrive(Plugin& plugin, const Call& call, const std::string& service, const std::string& request) {
  if (intercept(plugin, call)) return;
  if (service == base_service)
    serve_base(plugin, call);
  else if (service == plugin.program->service())
    plugin.program->serve(call, Fields(request));
  else
    call.respond({.status = Status::unimplemented, .error = "unknown service " + service});
  strike_after(plugin, call.method);
}

void PluginHost::serve_base(const Plugin& plugin, const Call& call) {
  Message out;
  if (call.method == "PluginInfo")
    out.number(1, plugin.program->type()).text(2, "v0.1.0").text(3, "1.0.0").text(4, plugin.name);
  if (call.method == "ConfigSchema") out.part(1, Message().part(1, Message()));  // an object without attributes
  call.respond(Response::of(out));
}

// The agent's acknowledgements are ignored, because no simulated command has much output.
void PluginHost::on(const world::SendToPlugin& send) {
  Plugin* const plugin = running(send.plugin);
  if (plugin == nullptr || send.message.empty() || !plugin->process->calls.contains(send.call)) return;
  link_.tell(world::PluginAnswered{send.plugin, send.call, {""}});  // the request has been written
  const OpenCall& open = plugin->process->calls.at(send.call);
  in_process(*plugin, open.fate.before,
             [plugin, id = open.id, message = send.message] { plugin->program->receive(id, Fields(message)); });
}

void PluginHost::on(const world::EndPluginCall& end) {
  if (Plugin* const plugin = running(end.plugin)) plugin->process->calls.erase(end.call);
}

void PluginHost::send(Plugin& plugin, world::PluginCallId call, Response response) {
  const OpenCall open = plugin.process->calls.at(call);
  if (open.fate.kind == Fate::Kind::loses_answer)
    response = {.status = Status::internal, .error = "stream terminated by RST_STREAM"};
  distort(plugin, open.method, response);
  const bool has_failed = response.status != Status::ok;
  if (open.method == "RecoverTask") ++(has_failed ? plugin.record.failed_recoveries : plugin.record.recoveries);
  if (open.method == "Reserve" && has_failed) ++plugin.record.failed_reservations;
  if (response.done) plugin.process->calls.erase(call);
  std::string details = response.recoverable ? recoverable_details(response) : "";
  link_.tell(world::PluginAnswered{plugin.process->id, call, std::move(response.messages), response.done,
                                   std::to_underlying(response.status), std::move(response.error), std::move(details)});
}

}  // namespace io_sim::plugins

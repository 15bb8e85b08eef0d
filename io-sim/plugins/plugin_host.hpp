// The plugin processes of a simulated host: their life, their calls, and the faults of both.
//
// A process outlives its agent until the next agent replaces it, and carries out a call even if the call was cancelled.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/world/plugin.hpp"
#include "io-sim/host/machinery.hpp"
#include "io-sim/plugins/cgroups.hpp"
#include "io-sim/plugins/device_plugin.hpp"
#include "io-sim/plugins/faults.hpp"

namespace io_sim::plugins {

class DriverPlugin;

/// The names of a machine's plugin files, which are the labels of the agent's `plugin` blocks.
std::vector<std::string> plugin_files(const Machinery& machinery);

/// What has happened to one plugin since the run began.
struct PluginRecord {
  std::uint64_t faults = 0;  // that were injected and have begun, or have struck a call
  std::uint64_t lies = 0;
  std::uint64_t crashes = 0;
  std::uint64_t unanswered_starts = 0;  // crashes between starting a task and responding
  std::uint64_t recoveries = 0;
  std::uint64_t failed_recoveries = 0;
  std::uint64_t failed_reservations = 0;
  std::uint64_t kills_while_hung = 0;
};

class PluginHost {
 public:
  using FaultId = std::uint64_t;

  PluginHost(AgentLink& link, const Machinery& machinery, Tasks& tasks);
  PluginHost(const PluginHost&) = delete;
  PluginHost& operator=(const PluginHost&) = delete;
  ~PluginHost();

  void on(const core::world::StartPlugin& start);
  void on(const core::world::StopPlugin& stop);
  void on(const core::world::CallPlugin& call);
  void on(const core::world::SendToPlugin& send);
  void on(const core::world::EndPluginCall& end);
  void agent_ended();
  void lose_power();
  Cgroups& cgroups() { return cgroups_; }

  /// The names of the drivers, and the vendors of the devices.
  std::vector<std::string> names() const;
  /// Null if the machine has no devices of this vendor.
  DevicePlugin* devices_of(const std::string& vendor) const;
  /// Null if the machine has no such plugin.
  const PluginRecord* record(const std::string& name) const;
  bool has_faults() const { return !faults_.empty(); }
  /// Whether any of its plugins or devices has had a fault since the run began.
  bool has_had_faults() const;

  /// The machine must have the plugin.
  FaultId begin_fault(Fault fault);
  /// Does nothing if the fault has already ended.
  void end_fault(FaultId id);
  /// Ends all faults of plugins and devices.
  void heal();

 private:
  struct OpenCall {
    std::uint64_t id = 0;
    std::string method;
    Fate fate{};
  };
  struct Process {
    core::world::PluginId id;
    std::uint64_t number = 0;  // unique on the host
    bool has_agent = true;
    bool is_stopping = false;
    std::optional<FaultId> hung_by{};
    std::vector<std::function<void()>> while_hung{};
    std::map<core::world::PluginCallId, OpenCall> calls{};
  };
  struct Plugin {
    std::string name;
    std::string file;
    std::unique_ptr<Program> program;
    std::optional<Process> process{};
    PluginRecord record{};
  };
  struct LastingFault {
    Fault fault;
    bool has_begun = false;
  };

  // plugin_host.cpp
  Plugin* running(core::world::PluginId id);
  /// Calls `what` after `delay` and after any hang, unless the process has exited by then.
  void in_process(Plugin& plugin, core::Duration delay, std::function<void()> what);
  void exit(Plugin& plugin, std::string error);
  Call call_of(Plugin& plugin, core::world::PluginCallId call, const OpenCall& open);
  void arrive(Plugin& plugin, const Call& call, const std::string& service, const std::string& request);
  static void serve_base(const Plugin& plugin, const Call& call);
  void send(Plugin& plugin, core::world::PluginCallId call, Response response);
  // plugin_faults.cpp
  bool has_fault(const Plugin& plugin, FaultKind kind, const std::string& method = {}) const;
  void strike(FaultId id);
  void strike_after(Plugin& plugin, const std::string& method);
  void keep_flooding(FaultId id);
  /// Responds in the program's place if a fault demands it, and returns whether the program must not get the call.
  bool intercept(Plugin& plugin, const Call& call);
  void distort(Plugin& plugin, const std::string& method, Response& response);
  Stream& chance();

  AgentLink& link_;
  Cgroups cgroups_;
  std::map<std::string, Plugin> plugins_;  // by name
  std::vector<DriverPlugin*> drivers_;
  std::map<std::string, DevicePlugin*> vendors_;
  std::map<FaultId, LastingFault> faults_;
  std::uint64_t last_number_ = 0;  // of processes, calls and faults
  std::unique_ptr<Stream> chance_;
};

}  // namespace io_sim::plugins

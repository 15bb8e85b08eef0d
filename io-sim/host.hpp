// A host in memory, made of the parts in host/. Each effect goes to the parts that have an `on` for it; one that no
// part takes does not compile.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/world/world.hpp"
#include "io-sim/host/agent_link.hpp"
#include "io-sim/host/artifacts.hpp"
#include "io-sim/host/dns_sockets.hpp"
#include "io-sim/host/engine_socket.hpp"
#include "io-sim/host/files.hpp"
#include "io-sim/host/instruments.hpp"
#include "io-sim/host/machinery.hpp"
#include "io-sim/host/networks.hpp"
#include "io-sim/host/packet_filter.hpp"
#include "io-sim/host/plugin_effects.hpp"
#include "io-sim/host/programs.hpp"
#include "io-sim/host/sessions.hpp"
#include "io-sim/host/task_life.hpp"
#include "io-sim/host/tasks.hpp"
#include "io-sim/host/volumes.hpp"

namespace io_sim {

/// The tasks that have a socket to the agent's API, and the sockets that lead elsewhere.
struct TaskSockets {
  void on(const core::world::OpenTaskSocket& socket) { open.insert(socket.key); }
  void on(const core::world::CloseTaskSocket& socket) { open.erase(socket.key); }
  void on(const core::world::OpenRelaySocket& socket) { relays[{socket.key.alloc_id, socket.path}] = socket.address; }
  void on(const core::world::CloseRelaySocket& socket) { relays.erase({socket.key.alloc_id, socket.path}); }
  std::set<core::world::TaskKey> open;
  std::map<AllocFiles::FileName, std::string> relays;  // to their addresses
};

template <class Part, class Effect>
concept PlaysEffect = requires(Part& part, const Effect& effect) { part.on(effect); };
template <class Effect, class... Parts>
inline constexpr bool host_takes = (PlaysEffect<Parts, Effect> || ...);

class Host {
 public:
  using FileName = AllocFiles::FileName;
  using Task = HostTask;
  using Network = AllocNetwork;

  Host(World& world, NodeId node, Machinery machinery);
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host() = default;

  template <class Effect>
  static constexpr bool plays =
      host_takes<Effect, AgentLink, Tasks, AllocFiles, Artifacts, Networks, Sessions, Programs, EngineSocket,
                 Instruments, TaskSockets, DnsSockets, PluginEffects, PacketFilter>;
  template <class Effect>
    requires plays<Effect>
  void on(const Effect& effect) {
    const auto tell = [&]<class... Parts>(Parts&... parts) { (tell_part(parts, effect), ...); };
    // Tasks write their logs before files are read.
    tell(link_, tasks_, files_, artifacts_, networks_, sessions_, programs_, engine_, instruments_, sockets_, dns_,
         plugins_, packet_filter_);
  }

  /// Processes and containers, those that have ended too.
  const std::map<core::world::TaskKey, Task>& tasks() const { return tasks_.all(); }
  std::size_t running() const;
  /// A task that is not in tasks() has not run since this time.
  TrueTime task_removed_at() const { return tasks_.removed_at(); }
  const std::map<FileName, std::string>& files() const { return files_.contents(); }
  /// By allocation: its tasks.
  const std::map<std::string, std::vector<std::string>>& folders() const { return files_.folders(); }
  const std::map<std::string, Network>& networks() const { return networks_.all(); }
  const PacketFilter& packet_filter() const { return packet_filter_; }
  const std::set<std::string>& volume_mounts() const { return volumes_.mounts(); }
  std::size_t staged_artifacts() const { return artifacts_.staged(); }
  const std::set<core::world::TaskKey>& sockets() const { return sockets_.open; }
  const std::map<FileName, std::string>& relays() const { return sockets_.relays; }
  std::uint64_t metric_packets() const { return instruments_.metric_packets(); }
  std::string boot_id() const { return tasks_.boot_id(); }
  const Machinery& machinery() const { return machinery_; }
  AgentLink& link() { return link_; }
  DnsSockets& dns() { return dns_; }
  const DnsSockets& dns() const { return dns_; }
  EngineSocket& engine() { return engine_; }
  const EngineSocket& engine() const { return engine_; }
  /// Null if the machine has no plugins.
  plugins::PluginHost* plugins() const { return plugins_.host(); }

  /// The kernel kills a running task for want of memory.
  void kill_for_memory(const core::world::TaskKey& key);
  /// The allocation's running tasks fail their checks until recover_checks() or their restart. If `flaps_every` is not
  /// zero, the checks fail and pass in turn.
  void fail_checks(const std::string& alloc_id, core::Duration flaps_every = {});
  /// Ends fail_checks(). An empty ID stands for all allocations.
  void recover_checks(const std::string& alloc_id = {});
  /// See Instruments. The caller cuts the machine off meanwhile.
  void set_network_up(bool is_up) { instruments_.set_network_up(is_up); }
  /// What goes with the agent's process.
  void agent_ended();
  /// The agent's data folder is gone, with the folders of its allocations.
  void lose_data();
  /// The machine goes off: tasks, networks, mounts and what lay in memory are gone.
  void lose_power(Engine::Ending containers = Engine::Ending::power_loss);
  /// Another machine of the same make: it remembers nothing.
  void replace();

 private:
  template <class Part, class Effect>
  static void tell_part(Part& part, const Effect& effect) {
    if constexpr (host_takes<Effect, Part>) part.on(effect);
  }

  void set_check_failure(Task& task, CheckFailure failure);

  Machinery machinery_;
  AgentLink link_;
  AllocFiles files_{link_, machinery_};
  Artifacts artifacts_{link_, files_};
  Networks networks_{link_, machinery_};
  Volumes volumes_{link_};
  Tasks tasks_{link_, files_};
  Sessions sessions_{link_, tasks_};
  Programs programs_{link_, machinery_, tasks_, networks_, volumes_};
  EngineSocket engine_{link_, tasks_};
  Instruments instruments_{link_, machinery_, tasks_, networks_};
  TaskSockets sockets_;
  PacketFilter packet_filter_{link_};
  DnsSockets dns_{link_, packet_filter_};
  PluginEffects plugins_{link_, machinery_, tasks_};
};

}  // namespace io_sim

// What a timeline or a nemesis does: one struct an action. simulator/drive/faults carries them out, a file a family.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "simulator/scenario/outside.hpp"
#include "simulator/scenario/selector.hpp"
#include "simulator/scenario/settings.hpp"
#include "simulator/scenario/values.hpp"

namespace core::model {
struct Job;
}

namespace simulator {

// --- jobs and operators ---
struct RunJob {
  Place place;
  std::string file;  // beside the scenario, resolved
  std::optional<Count> count;
  std::string id;  // in place of the file's; may end in "*": a number takes its place, a new one each time
  std::optional<Count> memory_mb;
  std::string region;  // empty: the cluster's first
  std::map<std::string, std::string> vars{};
  TextList var_files{};  // relative to `folder`
  std::map<std::string, std::string> env{};
  std::string name_space{};
  bool json = false;
  std::string folder{};                           // stands for the working directory of `nomad job run`
  std::string written{};                          // `file` as the scenario has it
  std::shared_ptr<const core::model::Job> job{};  // as read with the scenario, without defaults
  bool is_self_contained = true;                  // the text of the file is enough for a server to parse it
};
struct StopJob {
  Place place;
  std::string id;
  bool purge = false;
  std::string region;  // empty: the cluster's first
};
/// A command of the real CLI, by its real words, asked of a server.
struct OperatorCommand {
  Place place;
  std::string words;
  std::string folder;         // where its job files are looked for
  Selectors on;               // empty: some server of the first region that is up
  std::optional<Count> exit;  // what it must exit with; without it: 0, unless faults came in its way
  bool may_fail = false;
  std::string says;  // what it must print, if it succeeds
  bool show = false;
  std::shared_ptr<const core::model::Job> job{};  // the job that it registers, if that is known before the run
  TextList also_says{};
  TextList omits{};
  TextList matches{};  // regular expressions
  std::string keep{};  // the name under which later commands find its output
  std::string input{};
};

/// An operator has the clients' work moved away, and gives them new work later.
struct Drain {
  Selectors who;
  Span deadline{Duration{3'600'000'000'000}, Duration{3'600'000'000'000}};
};

/// An operator starts a rebalance, and cancels it after "for".
struct RebalanceJobs {
  std::string job;  // "all": every job
};

// --- processes and machines ---
struct Crash {
  Selectors who;
};
struct PowerLoss {
  Selectors who;
};
struct Start {
  Selectors who;
};
/// The Consul beside each of them ends, and comes back with what it knew or without.
struct ConsulAway {
  Selectors who;
};
/// A key of Consul's is set or deleted.
struct ConsulKey {
  std::string key;
  std::string value;  // empty: one that it has not had before
  bool deleted = false;
};
/// Vault does not answer, is sealed, or takes long.
struct VaultTrouble {
  std::string what;  // away, sealed, slow
};
/// The process is killed and starts again.
struct Restart {
  Selectors who;
};
/// The agent is stopped on purpose, without leaving. Its tasks keep running.
struct StopAgent {
  Selectors who;
};
/// Power is lost, the disk is wiped, and the machine starts again under its old name.
struct Reformat {
  Selectors who;
};
/// The agents are killed and their data folders removed, by hand or by a script; the tasks that they ran go on.
struct RemoveData {
  Selectors who;
  bool server_only = false;  // only the folder `server`
};
/// A copy of the disk is made. After "for" the machine is switched off, and the copy is put back.
struct Backup {
  Selectors who;
  bool moves = false;  // the copy starts at once, at a new address
};
/// The machine starts again with a copy of another one's disk.
struct Clone {
  Selectors who;
  Selectors onto;
  bool same_machine_id = false;
};
/// The machine is gone for good, and a spare joins in its stead.
struct Replace {
  Selectors who;
};
struct Pause {
  Selectors who;
};
struct Resume {
  Selectors who;
};
/// Everything these machines do takes longer.
struct Slow {
  Selectors who;
  Span by;
};
/// The process is stopped and starts again with other settings, one node after the other.
struct Upgrade {
  Selectors who;
  Settings config;
  std::optional<std::uint64_t> level;  // of the release that they are from now on; 0: today's
  Span each{Duration{5'000'000'000}, Duration{5'000'000'000}};
};
/// The agent reads its configuration again, as on SIGHUP.
struct Reload {
  Selectors who;
  Settings config;
};

// --- hosts, and what they call ---

/// The machine is shut down in good order, and starts again.
struct Reboot {
  Selectors who;
};
struct EngineRestart {
  Selectors who;
  std::optional<bool> live_restore;
};
struct EngineHang {
  Selectors who;
};
/// The kernel kills one task.
struct OutOfMemory {
  Selectors who;
};
/// Serving instances of a job start to fail their checks.
struct FailChecks {
  Place place;
  std::string job;
  Selectors on;  // empty: all clients
  Count instances{1, 1};
  Span flaps_every;
};
/// A user asks a server for the instances of a service, with and without `?serving=true`.
struct LookUpService {
  std::string service;
  Selectors on;  // empty: a server that is up
};
struct ServiceTrouble : CallPlan {
  std::string service;
  Selectors on;  // empty: everybody
};

/// A driver or device plugin misbehaves (io-sim/plugins/faults.hpp).
struct PluginFault {
  Place place;
  Selectors who;
  TextList how;        // one is drawn; empty: all kinds
  std::string plugin;  // a driver or a vendor; empty: one is drawn
  TextList during;     // one is drawn
};
/// Devices turn unhealthy or vanish.
struct DeviceFault {
  Place place;
  Selectors who;
  bool vanishes = false;
  std::string device;  // as in a job's `device` block; empty: all devices
  Count instances{1, 1};
};

// --- membership ---
struct Leave {
  Selectors who;
};
struct ForceLeave {
  Selectors who;
};
struct Join {
  Selectors who;
};

// --- the commands of a managed cluster ---
struct ClusterLeave {
  Selectors who;
};
struct ClusterRecover {
  Selectors who;
};
struct ClusterRestore {
  Selectors who;
  bool reinstalled = false;  // the machine gets an empty disk first
  bool new_cluster = false;
};

// --- the network ---
struct Partition {
  Sides sides;
};
struct Heal {
  std::string what;
};
struct Loss {
  Share share;
};
/// Links that are worse than the others, both ways.
struct Flaky {
  Sides sides;
  std::optional<Share> loss;
  std::optional<Share> duplication;
  std::optional<Share> reordering;
  std::optional<io_sim::Distribution> latency;
  std::optional<Bandwidth> bandwidth;
  std::optional<std::uint32_t> mtu;
  std::optional<std::uint32_t> largest_packet{};
};
/// A firewall in front of these machines loses its state.
struct ForgetConnections {
  Selectors who;
};
/// The machine gets another address, and its agent is restarted.
struct NewAddress {
  Selectors who;
  std::optional<Span> late{};
};

// --- clocks ---
struct ClockChange {
  Selectors who;
  std::optional<Shift> step;    // the wall clock jumps by this
  std::optional<Shift> offset;  // the wall clock is off by this from now on, whatever it was before
  std::optional<Drift> drift;   // both clocks gain this from now on
};

// --- disks ---
struct DiskFull {
  Selectors who;
};
struct DiskReadOnly {
  Selectors who;
};
struct DiskHang {
  Selectors who;
};
/// The agent can open neither files nor sockets.
struct NoDescriptors {
  Selectors who;
};
struct DiskSlow {
  Selectors who;
  Span by;
};
/// Bits turn in what lies on the disk.
struct DiskCorrupt {
  Selectors who;
  Count sectors{1, 1};
};
/// The power goes while a write is half done.
struct DiskTorn {
  Selectors who;
};
/// Each sync fails.
struct SyncError {
  Selectors who;
};
/// Folders cannot be read whole: agents do so when they start.
struct ReadError {
  Selectors who;
  Share share{1, 1};
  std::optional<Count> times;
};

/// A stranger connects to their RPC ports, and says what only agents may.
struct Intrude {
  Selectors who;
};

/// A user sends them requests that take long to compute.
struct ExpensiveRequest {
  Selectors who;
  std::optional<Duration> answered_within;
};

using Action =
    std::variant<RunJob, StopJob, OperatorCommand, Crash, PowerLoss, Start, Restart, Reformat, Replace, Pause, Resume,
                 Slow, Upgrade, Leave, ForceLeave, Join, Partition, Heal, Loss, Flaky, ClockChange, DiskFull, DiskSlow,
                 DiskCorrupt, DiskTorn, SyncError, ReadError, Clone, RemoveData, ConsulAway, Drain, Intrude,
                 VaultTrouble, ExpensiveRequest, Reboot, EngineRestart, EngineHang, OutOfMemory, Backup, ServiceTrouble,
                 ConsulKey, FailChecks, LookUpService, RebalanceJobs, PluginFault, DeviceFault, DiskReadOnly, DiskHang,
                 NoDescriptors, ForgetConnections, NewAddress, StopAgent, ClusterLeave, ClusterRecover, ClusterRestore,
                 Reload>;

/// Calls `each(Selector&)` with everyone the action names.
template <class Act, class Each>
void each_selector(Act& action, Each each) {
  core::base::visit(
      [&](auto& one) {
        if constexpr (requires { one.who; })
          for (auto& selector : one.who) each(selector);
        if constexpr (requires { one.onto; })
          for (auto& selector : one.onto) each(selector);
        if constexpr (requires { one.on; })
          for (auto& selector : one.on) each(selector);
        if constexpr (requires { one.sides; })
          for (auto& side : one.sides.sides)
            for (auto& selector : side) each(selector);
      },
      action);
}

}  // namespace simulator

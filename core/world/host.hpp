// The host as core sees it: what it is made of, and the tasks that run on it.
//
// A task is named by its allocation and its task name. The shell keeps no plans of its own: it starts,
// signals and kills what it is told to, and says what happened.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/strong.hpp"
#include "core/base/text_map.hpp"
#include "core/base/time.hpp"
#include "core/world/error_code.hpp"

namespace core::world {

using HostToken = base::Strong<struct HostTokenTag>;

/// A program whose words tell what the host can do ("java -version"). It is looked up in the agent's PATH.
struct Probe {
  std::string name;
  std::vector<std::string> argv;
};
/// What it said, standard output and errors together; `error` says why it could not run.
struct ProbeResult {
  std::int32_t exit_code = 0;
  std::string output;
  std::string error;
  std::string path;  // of the program's file, links followed
  ErrorCode code{};  // of `error`
};
/// Effect: look at the machine. Answered by HostFingerprinted.
struct FingerprintHost {
  HostToken token;
  std::vector<Probe> probes;
  std::vector<std::string> folders;  // whose files are wanted, too
};
/// One interface with the addresses it carries.
struct NetworkInterface {
  std::string device;
  std::string mac_address;
  std::uint32_t speed_mbits = 0;       // 0: the interface does not tell
  std::vector<std::string> addresses;  // "10.0.0.7/24"
  std::uint32_t index = 0;             // the kernel's number
  std::string flags{};                 // "up|broadcast|multicast|running"; empty: not known
};
/// Event: what the machine is (client-internals.md §2).
struct HostFingerprinted {
  HostToken token;
  std::string hostname;
  base::TextMap attributes;   // "cpu.arch", "kernel.name", ...
  std::uint64_t cpu_mhz = 0;  // all cores together
  std::uint32_t cpu_cores = 0;
  std::uint64_t memory_mb = 0;
  std::uint64_t disk_mb = 0;  // size of the disk where allocations live
  std::vector<NetworkInterface> interfaces;
  std::string default_interface;
  bool is_root = false;                            // the agent may do what only root may
  std::map<std::string, std::string> environment;  // of the agent, without what tasks must not see
  std::map<std::string, ProbeResult> probes;       // by name
  std::map<std::string, std::string> files;        // of the folders asked for, by path; small ones only
  std::vector<std::string> network_namespaces;     // allocations that have one
  std::vector<std::uint16_t> usable_cores{};       // the numbers of the cores that the agent may run on
  std::string boot_id{};                           // another one after each start of the machine
  bool has_systemd = false;
};
/// Event: the host has gained or lost an address that is not link-local, or its default route has another interface.
struct NetworkChanged {
  std::vector<NetworkInterface> interfaces;
  std::string default_interface;
  /// The IP address that the agent would advertise if it started now, if that is not the one it has.
  std::string new_address{};
};

struct TaskKey {
  std::string alloc_id;
  std::string task;
  friend auto operator<=>(const TaskKey&, const TaskKey&) = default;
};
/// What finds a running task again after the agent restarted: the process, told apart from a later one
/// with the same number by its start time (clock ticks since boot) and the boot's id.
struct TaskHandle {
  std::int64_t pid = 0;
  std::uint64_t start_ticks = 0;
  std::string boot_id;
  std::string container;  // the engine's id of it; such a task has no process that the host started
  // Where the engine has put the container. Empty: it shares the network of the host, or of its allocation.
  std::string address{};
  std::string address_ipv6{};
  bool in_named_network = false;  // one that an operator has made, not the engine's default bridge
  bool reports_shutdown = false;  // its supervisor sets TaskExited::interrupted; those of release 0.3.0 do not
  std::string plugin_state{};     // what an external driver needs to recover the task; opaque outside that driver
  std::map<std::string, std::int32_t> port_map{};  // by label, the ports at `address` that an external driver reports
  std::string network_namespace{};                 // the path of the one that has `address`, if the engine tells it
  friend bool operator==(const TaskHandle&, const TaskHandle&) = default;
};
/// A task's `secrets`, which lies in memory where the agent may mount that.
struct SecretsFolder {
  std::int32_t size_mb = 1;
  bool for_any_user = false;  // the task runs as a user of its image, whom nobody here knows
};
/// Who on the host may enter an allocation's folder, beside root and the agent's user. StartTask adds the user of a
/// task without isolation, and CallEngine that of a rootless engine.
struct FolderAccess {
  std::vector<std::string> users{};  // names that the host does not know are skipped
  bool any_user = false;             // if the agent is root
  bool nosuid = false;               // setuid bits have no effect, where the agent may mount; not with Mode::restore
};
/// Effect: make the allocation's directories (client-internals.md §8). Answered by AllocDirMade.
struct MakeAllocDir {
  enum class Mode {
    create,   // no task has used them
    restore,  // tasks may be using them: only what is missing is made or mounted
    reboot,   // the same after a start of the machine: no task runs, and no old secret is kept
  };
  BOOST_DESCRIBE_NESTED_ENUM(Mode, create, restore, reboot)

  std::string alloc_id;
  std::vector<std::string> tasks;
  std::string data_from;  // an ended allocation of this host, whose `alloc/data` and `local` folders move here
  std::map<std::string, SecretsFolder> secrets{};  // of tasks for which it is not the usual one
  Mode mode = Mode::create;
  FolderAccess access{};
  std::vector<std::string> linked_tasks{};  // TASK/alloc becomes a link to the shared folder, unless that name exists
};
struct AllocDirMade {
  std::string alloc_id;
  std::string error;
  bool was_missing = false;  // the allocation's directory itself was not there
};
/// Effect: remove them again, with everything in them.
struct RemoveAllocDir {
  std::string alloc_id;
};
/// A file or folder of the host that the task finds at `target`.
struct TaskMount {
  std::string source;
  std::string target;
  bool read_only = false;
  std::string propagation = "private";  // host-to-task, bidirectional
};
/// A device node of the host that the task finds at `target`.
struct TaskDevice {
  std::string source;
  std::string target;
  std::string permissions = "rwm";  // as in a cgroup's device rule
};
/// What the task may use. Zero and empty: as much as there is.
struct TaskLimits {
  std::int64_t cpu_mhz = 0;        // its share beside the others
  std::string cores;               // "3-4": it runs nowhere else
  std::int64_t memory_mb = 0;      // what is reserved for it
  std::int64_t memory_max_mb = 0;  // past it the kernel ends the task; 0: past memory_mb
  std::int32_t oom_score_adj = 0;
  std::string shared_cores{};  // where it runs if `cores` is empty: those that nobody has reserved
};
/// How a task is asked to end when the machine shuts down.
struct TaskStop {
  std::string signal{};  // "SIGINT". Empty: the usual one of its image
  Duration timeout{};    // after which it is killed
};
/// A root folder and namespaces of the task's own.
struct TaskIsolation {
  std::map<std::string, std::string> root;  // path on the host -> where the task finds it
  std::vector<std::string> capabilities;    // "chown": all it may have
  bool host_pid = false;                    // it sees the host's processes
  bool host_ipc = false;
};
/// Effect: start a task. Its files go to the allocation's directory; `${NOMAD_*_DIR}` in `command`, `args`
/// and `env` have been replaced by core. Answered by TaskStarted or TaskStartFailed.
struct StartTask {
  TaskKey key;
  std::string driver;
  std::string command;
  std::vector<std::string> args;
  std::map<std::string, std::string> env;
  std::string user;
  bool logs_disabled = false;
  std::uint32_t log_max_files = 10;
  std::uint64_t log_max_file_bytes = 10 * 1024 * 1024;
  std::string work_dir;  // empty: the task's folder
  TaskLimits limits;
  std::vector<TaskMount> mounts;
  std::optional<TaskIsolation> isolation;  // nothing: it runs as any process of the host
  std::string network_namespace;           // a path (network.hpp); empty: the host's network
  std::string hostname;                    // empty: the host's
  // It is not started as a user with such an id: "0,1000-1999".
  std::string denied_uids;
  std::string denied_gids;
  TaskStop stop{};
  std::vector<TaskDevice> devices{};  // only with `isolation`
};
struct TaskStarted {
  TaskKey key;
  TaskHandle handle;
  std::vector<std::string> warnings;  // what the host could not do for it: a limit that is not enforced
};
struct TaskStartFailed {
  TaskKey key;
  std::string error;
  bool recoverable = false;
};
/// Effect: take up a task that an earlier life of this agent started. Answered by TaskStarted when it still
/// runs, by TaskExited when its end was recorded, or by TaskLost.
struct RecoverTask {
  TaskKey key;
  TaskHandle handle;
  std::uint32_t log_max_files = 10;
  std::uint64_t log_max_file_bytes = 10 * 1024 * 1024;
};
/// Effect: make a running task's limits these, whatever they are now. Answered by TaskAdjusted.
struct AdjustTask {
  TaskKey key;
  TaskLimits limits;
  /// For a task whose supervisor does nothing at a shutdown (TaskHandle::reports_shutdown): how it is stopped then.
  std::optional<TaskStop> stop{};
};
struct TaskAdjusted {
  TaskKey key;
  std::vector<std::string> warnings;  // as in TaskStarted
};
/// Event: the task is gone and nobody knows how it ended.
struct TaskLost {
  TaskKey key;
  std::string error;
};
/// Event: the task's process ended. `signal` is 0 when it exited by itself.
struct TaskExited {
  TaskKey key;
  std::int32_t exit_code = 0;
  std::int32_t signal = 0;
  bool oom_killed = false;
  bool interrupted = false;  // a shutdown of the machine or of its engine may have caused it, so it is no result
};
/// Effect: send `signal` ("SIGINT") to the task's main process. Where its folder holds a `socket` that somebody listens
/// at, `message` is written there instead: so a virtual machine is told to shut down.
struct SignalTask {
  TaskKey key;
  std::string signal;
  std::string socket;
  std::string message;
};
/// Effect: end all of the task's processes at once (SIGKILL).
struct KillTask {
  TaskKey key;
};
/// The most that one ReadAllocFile gives. An answer of this size can pass between agents.
inline constexpr std::uint64_t max_alloc_file_read = 32 * 1024 * 1024;
/// Effect: read from a file of an allocation, `path` relative to its directory. At most `limit` bytes come back.
struct ReadAllocFile {
  HostToken token;
  std::string alloc_id;
  std::string path;
  std::uint64_t offset = 0;
  std::uint64_t limit = 0;
};
struct AllocFileRead {
  HostToken token;
  std::string bytes;
  std::uint64_t file_size = 0;
  std::string error;
  ErrorCode code{};
};
struct ListAllocDir {
  HostToken token;
  std::string alloc_id;
  std::string path;
};
struct AllocFile {
  std::string name;
  bool is_dir = false;
  std::uint64_t size = 0;
  std::string file_mode;  // "-rw-r--r--"
  WallTime mod_time;
  std::uint32_t uid = 0;
  std::uint32_t gid = 0;
  std::string link;  // where a symbolic link leads
};
struct AllocDirListed {
  HostToken token;
  std::vector<AllocFile> files;
  std::string error;
  ErrorCode code{};
};
BOOST_DESCRIBE_STRUCT(Probe, (), (name, argv))
BOOST_DESCRIBE_STRUCT(ProbeResult, (), (exit_code, output, error, path, code))
BOOST_DESCRIBE_STRUCT(FingerprintHost, (), (token, probes, folders))
BOOST_DESCRIBE_STRUCT(NetworkInterface, (), (device, mac_address, speed_mbits, addresses, index, flags))
BOOST_DESCRIBE_STRUCT(HostFingerprinted, (),
                      (token, hostname, attributes, cpu_mhz, cpu_cores, memory_mb, disk_mb, interfaces,
                       default_interface, is_root, environment, probes, files, network_namespaces, usable_cores,
                       boot_id, has_systemd))
BOOST_DESCRIBE_STRUCT(NetworkChanged, (), (interfaces, default_interface, new_address))
BOOST_DESCRIBE_STRUCT(TaskKey, (), (alloc_id, task))
BOOST_DESCRIBE_STRUCT(TaskHandle, (),
                      (pid, start_ticks, boot_id, container, address, address_ipv6, in_named_network, reports_shutdown,
                       plugin_state, port_map, network_namespace))
BOOST_DESCRIBE_STRUCT(SecretsFolder, (), (size_mb, for_any_user))
BOOST_DESCRIBE_STRUCT(FolderAccess, (), (users, any_user, nosuid))
BOOST_DESCRIBE_STRUCT(MakeAllocDir, (), (alloc_id, tasks, data_from, secrets, mode, access, linked_tasks))
BOOST_DESCRIBE_STRUCT(AllocDirMade, (), (alloc_id, error, was_missing))
BOOST_DESCRIBE_STRUCT(RemoveAllocDir, (), (alloc_id))
BOOST_DESCRIBE_STRUCT(TaskMount, (), (source, target, read_only, propagation))
BOOST_DESCRIBE_STRUCT(TaskDevice, (), (source, target, permissions))
BOOST_DESCRIBE_STRUCT(TaskLimits, (), (cpu_mhz, cores, memory_mb, memory_max_mb, oom_score_adj, shared_cores))
BOOST_DESCRIBE_STRUCT(TaskStop, (), (signal, timeout))
BOOST_DESCRIBE_STRUCT(TaskIsolation, (), (root, capabilities, host_pid, host_ipc))
BOOST_DESCRIBE_STRUCT(StartTask, (),
                      (key, driver, command, args, env, user, logs_disabled, log_max_files, log_max_file_bytes,
                       work_dir, limits, mounts, isolation, network_namespace, hostname, denied_uids, denied_gids, stop,
                       devices))
BOOST_DESCRIBE_STRUCT(TaskStarted, (), (key, handle, warnings))
BOOST_DESCRIBE_STRUCT(TaskStartFailed, (), (key, error, recoverable))
BOOST_DESCRIBE_STRUCT(RecoverTask, (), (key, handle, log_max_files, log_max_file_bytes))
BOOST_DESCRIBE_STRUCT(TaskLost, (), (key, error))
BOOST_DESCRIBE_STRUCT(TaskExited, (), (key, exit_code, signal, oom_killed, interrupted))
BOOST_DESCRIBE_STRUCT(AdjustTask, (), (key, limits, stop))
BOOST_DESCRIBE_STRUCT(TaskAdjusted, (), (key, warnings))
BOOST_DESCRIBE_STRUCT(SignalTask, (), (key, signal, socket, message))
BOOST_DESCRIBE_STRUCT(KillTask, (), (key))
BOOST_DESCRIBE_STRUCT(ReadAllocFile, (), (token, alloc_id, path, offset, limit))
BOOST_DESCRIBE_STRUCT(AllocFileRead, (), (token, bytes, file_size, error, code))
BOOST_DESCRIBE_STRUCT(ListAllocDir, (), (token, alloc_id, path))
BOOST_DESCRIBE_STRUCT(AllocFile, (), (name, is_dir, size, file_mode, mod_time, uid, gid, link))
BOOST_DESCRIBE_STRUCT(AllocDirListed, (), (token, files, error, code))

}  // namespace core::world

// The task driver interface. Each driver has its own directory and a Row.
//
// Drivers do no I/O. They fingerprint the host, validate a task's `config`, and emit the effects that start, recover
// and stop tasks. Drivers that run host processes derive from ProcessDriver and implement two functions. Drivers that
// use a container engine keep their own state.
//
// To add a driver, create a directory with its class and the described types of its task and plugin configuration, and
// add a row in drivers.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/describe/type.hpp"
#include "core/model/allocation.hpp"
#include "core/world/world.hpp"

namespace core::drivers {

/// A driver's filesystem isolation. It determines the paths at which tasks see their directories.
enum class Files {
  host,    // no isolation; task directories have their host paths
  root,    // a chroot built from host directories, with /alloc, /local and /secrets
  image,   // a container image, with /alloc, /local and /secrets; the agent's environment is not inherited
  unveil,  // the host's files, of which the driver hides some; task directories are bound below `alloc_mounts_dir`
};

struct Abilities {
  Files files = Files::host;
  bool mounts = false;  // volumes can be mounted into a task
  /// True if the driver's tasks can join only a container's network. The driver then owns the group's network
  /// namespace, and creates `bridge` networks itself if the host has no CNI plugins.
  bool group_networks = false;
  /// True if the driver chooses the stop signal of a task without `kill_signal`. signal() then receives an empty name.
  bool own_stop_signal = false;
  /// The user for tasks without `user`. If empty, the agent's user or the image's default applies.
  std::string_view default_user{};
  bool limits_memory = true;
  /// True if the driver runs arbitrary host programs, so a task that starts as root may switch to another user.
  bool changes_user = false;
  /// True for a plugin. It receives the hostname and DNS settings and writes its tasks' name files itself.
  bool is_external = false;
  /// True if the driver owns the group's network namespace, but needs the CNI plugins to connect it.
  bool holds_networks = false;
  /// True if a task without `user` runs as a user of its own (dynamic_user_name()).
  bool dynamic_users = false;

  /// True if the client cannot know which user a task runs as, so that any user must be able to read its secrets.
  bool hides_user() const { return files == Files::image || (is_external && files == Files::root && !dynamic_users); }
};

/// The name by which drivers know a user ID that is not in the host's user database.
inline std::string dynamic_user_name(std::int32_t id) { return "nomad-" + std::to_string(id); }

/// The hostname, DNS and address settings in a task's `config`. The client handles them the same way for all drivers.
struct NetworkOptions {
  bool leaves_group_network = false;  // the task uses a driver-specific network
  std::string hostname{};
  std::vector<std::string> extra_hosts{};  // "name:address"
  model::DnsConfig dns{};
  std::map<std::string, std::int32_t> port_map{};  // the port inside the task, by label
  bool advertises_ipv6 = false;
  std::vector<std::string> names_of_host{};  // aliases that the engine would add to /etc/hosts for the host
  std::string network_mode{};                // as the job names it; empty for the default
};

/// The agent configuration that is passed to each driver.
struct Setup {
  boost::json::value plugin;                      // `plugin "NAME" { config { ... } }`, or null if absent
  std::map<std::string, std::string> options;     // the client's `options`: "driver.raw_exec.enable", ...
  std::map<std::string, std::string> chroot_env;  // empty to use the driver's default
  std::string alloc_dir;                          // the parent of all allocation directories
  std::string node_name;
  std::string alloc_mounts_dir{};  // see Files::unveil
};

struct LogLimits {
  bool disabled = false;
  std::uint32_t max_files = 10;
  std::uint64_t max_file_bytes = 10 * 1024 * 1024;
};

/// A request to start a task. The references are valid only during the call.
struct TaskOrder {
  world::TaskKey key;
  const model::Allocation& alloc;
  const model::TaskGroup& group;
  const model::Task& task;
  boost::json::value config;  // the task's driver configuration, interpolated
  std::map<std::string, std::string> env;
  std::string alloc_dir;  // the allocation directory on the host
  std::vector<world::TaskMount> mounts;
  std::map<std::string, std::string> selinux_labels{};  // "z" or "Z", keyed by mount target
  world::TaskLimits limits;
  LogLimits logs;
  std::string network_namespace;  // namespace path; empty for host networking
  std::string hostname;
  model::DnsConfig dns{};  // for a task that does not read /etc/resolv.conf, such as a virtual machine
  world::TaskStop stop{};
  /// The client's DNS server, for a container whose resolv.conf the engine writes. Empty to keep the engine's choice.
  std::string name_server{};
  std::vector<world::TaskDevice> devices{};  // as device plugins have reserved them; their mounts are in `mounts`
  std::map<std::string, std::string> device_env{};  // the part of `env` that device plugins have set
  std::string user{};                               // the task's `user`, or its dynamic user
  world::TaskHandle planned{};                      // from Driver::plan(), and already on disk
  std::int64_t node_cpu_mhz = 0;                    // what all tasks on the node may use
  std::size_t name_server_count = 1;                // how often to list `name_server`
  std::vector<std::string> name_searches{};         // with `name_server`: the search list, unless the engine's will do
};

/// What is known about a task's next run when the client stores its intent to start it.
struct RunPlan {
  world::TaskKey key;
  std::string user;
};

/// Asks the driver to create an allocation's network namespace and keep it alive.
struct NetworkOrder {
  const model::Allocation& alloc;
  std::string hostname;
  std::string alloc_dir;  // the allocation directory on the host
};
struct NetworkHeld {
  std::string alloc_id;
  std::int64_t pid = 0;  // a process in the namespace
  bool is_new = false;   // the namespace was just created and is empty
  std::string error;     // set if the namespace could not be created or was lost
  std::string path{};    // of the namespace; replaces `pid`
};

/// The reason why a task could not start.
struct Refused {
  std::string error;
  bool recoverable = false;  // a retry may succeed
  bool invalid = false;      // the task's configuration is invalid
  bool postponed = false;    // not a failure: the task is prepared and started again when the driver is back
};
struct NotStarted {
  world::TaskKey key;
  Refused why;
};
/// The result of Driver::prefetch().
struct Prefetched {
  world::TaskKey key;
  Refused why{};  // `why.error` is empty on success
};
/// A message for the task's events, such as "Downloading image".
struct Said {
  world::TaskKey key;
  std::string message;
  std::map<std::string, std::string> details;
};
/// The driver's fingerprint. Emitted at startup and whenever it changes.
struct Found {
  std::string driver;
  bool detected = false;  // false if the driver is not available on this host
  bool healthy = false;
  std::string health_description;
  std::map<std::string, std::string> attributes;  // node attributes, such as "driver.docker.version"
};
/// Events that a driver reports to the client, in addition to those that come directly from the host.
struct NewsKinds : base::Alternatives<Found, Said, NotStarted, world::TaskStarted, world::TaskExited, world::TaskLost,
                                      world::ProgramRan, NetworkHeld, world::SessionOutput, world::SessionEnded,
                                      world::TaskMeasured, Prefetched> {};
using News = base::Variant<NewsKinds, base::Copies::yes>;

/// An input to an open exec session.
using SessionWord = std::variant<world::SendToSession, world::ResizeSession, world::CloseSession>;

struct Out {
  world::Effects& world;
  std::vector<News>& news;
};

class Driver {
 public:
  virtual ~Driver() = default;

  /// Returns the commands whose output the driver needs to fingerprint the host.
  virtual std::vector<world::Probe> probes() const { return {}; }
  /// Called once with the host fingerprint, before any task. The driver emits Found, either now or later.
  virtual void begin(Now now, const world::HostFingerprinted& host, Out& out) = 0;

  /// What an external driver's plugin has reported, or nullopt until then. A built-in driver's are in its Row.
  virtual std::optional<Abilities> abilities() const { return std::nullopt; }

  /// True if a task with this `config` cannot start because its container engine or plugin is unreachable. The driver
  /// emits Found when it is reachable again.
  virtual bool is_away(const boost::json::value& /*config*/) const { return false; }
  /// Pulls the image of a task that has not started, and keeps it until forget(). The task has no directory yet.
  /// Results in Prefetched, unless start() or forget() is called first.
  virtual void prefetch(Now /*now*/, const TaskOrder& order, Out& out) { out.news.emplace_back(Prefetched{order.key}); }
  /// Returns the handle to store before start(), for a driver that cannot look a task up by name.
  virtual world::TaskHandle plan(const RunPlan& /*run*/, Rng& /*rng*/) const { return {}; }
  /// Starts a task, resulting in TaskStarted or NotStarted. Never called while the task is starting or running.
  virtual void start(Now now, TaskOrder order, Out& out) = 0;
  /// Recovers a task after an agent restart, resulting in TaskStarted, TaskExited or TaskLost. If the agent stopped
  /// before saving the handle, `handle` is the one from plan(). If that is empty, the task is looked up by name.
  virtual void recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
                       Out& out) = 0;
  /// An empty `signal` selects the task's default stop signal, which an image may define.
  virtual void signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) = 0;
  /// Asks the task to exit. kill() follows after `how.timeout`.
  virtual void stop(Now now, const world::TaskKey& key, const world::TaskStop& how, Out& out) {
    signal(now, key, how.signal, out);
  }
  /// Kills all of the task's processes immediately. Results in TaskExited, or in NotStarted if the task is still
  /// starting.
  virtual void kill(Now now, const world::TaskKey& key, Out& out) = 0;
  /// Applies limits to a running task. Limits that cannot be applied are reported as task events.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): drivers move it on
  virtual void adjust(Now /*now*/, world::AdjustTask /*wanted*/, Out& /*out*/) {}
  /// Runs a program with the filesystem, user and namespaces of the task `program.inside`. Results in ProgramRan.
  virtual void run(Now /*now*/, world::RunProgram program, Out& out) {
    out.news.emplace_back(
        world::ProgramRan{.token = program.token, .error = "the driver does not support running programs in tasks"});
  }
  /// Starts an interactive command inside the task. Results in SessionEnded, unless the session is closed first.
  virtual void open_session(Now /*now*/, const world::OpenSession& session, Out& out) {
    out.news.emplace_back(world::SessionEnded{session.session, 0, "the driver does not support exec"});
  }
  virtual void tell_session(Now /*now*/, const SessionWord& /*word*/, Out& /*out*/) {}
  /// Measures the task's resource usage. Results in TaskMeasured.
  virtual void measure(Now /*now*/, const world::MeasureTask& what, Out& out) {
    out.news.emplace_back(
        world::TaskMeasured{.token = what.token, .error = "the driver does not report resource usage"});
  }
  /// Called once the end of a run is on disk, so that no later agent will ask the driver how it ended.
  virtual void exit_stored(Now /*now*/, const world::TaskKey& /*key*/, Out& /*out*/) {}
  /// The tasks that have been reported as exited, but whose processes may remain until the driver has removed them.
  virtual std::vector<world::TaskKey> being_removed() const { return {}; }
  /// Cleans up after a task that will not run again or whose allocation is being removed.
  virtual void forget(Now /*now*/, const world::TaskKey& /*key*/, Out& /*out*/) {}

  /// Creates an empty network namespace, or recovers an existing one, for tasks of any driver. Results in NetworkHeld,
  /// which may be emitted again if the namespace is lost.
  virtual void hold_network(Now /*now*/, const NetworkOrder& /*order*/, Out& /*out*/) {}
  virtual void release_network(Now /*now*/, const std::string& /*alloc_id*/, Out& /*out*/) {}

  /// These handle responses to the driver's own requests. Each response carries the ID that the driver assigned; IDs
  /// need only be unique within one driver.
  virtual void handle(Now /*now*/, const world::EngineAnswered& /*event*/, Out& /*out*/) {}
  virtual void handle(Now /*now*/, const world::ProgramRan& /*event*/, Out& /*out*/) {}
  /// For an external driver. PluginStarted comes after SetConfig, at each start of its plugin. The other events may
  /// belong to other plugins and their tasks.
  virtual void handle(Now /*now*/, const world::PluginStarted& /*event*/, Out& /*out*/) {}
  virtual void handle(Now /*now*/, const world::PluginEnded& /*event*/, Out& /*out*/) {}
  virtual void handle(Now /*now*/, const world::PluginAnswered& /*event*/, Out& /*out*/) {}
  virtual void handle(Now /*now*/, const world::PluginTaskPrepared& /*event*/, Out& /*out*/) {}
  virtual void handle(Now /*now*/, const world::PluginTaskReleased& /*event*/, Out& /*out*/) {}
  virtual void wake(Now /*now*/, Out& /*out*/) {}
  virtual Instant deadline() const { return Instant::never(); }

  /// Finds out whether a running task listens on `port` in its own network. Results in a Said with the finding
  /// `closed_port`, unless the driver cannot tell.
  virtual void test_port(Now /*now*/, const world::TaskKey& /*key*/, std::int32_t /*port*/, Out& /*out*/) {}
};

struct Row {
  std::string_view name;
  Abilities abilities;
  const describe::Type& (*task_config)();    // the schema of a task's `config`
  const describe::Type& (*plugin_config)();  // the schema of `plugin "NAME" { config { } }`
  std::unique_ptr<Driver> (*make)(const Setup& setup);
  /// Reads the NetworkOptions from a task's interpolated `config`. Null if the driver has no network options.
  NetworkOptions (*network_options)(const boost::json::value& config) = nullptr;
  /// The name of the equivalent external Nomad plugin, also accepted as the `plugin` block's label. A driver with this
  /// name set is disabled unless the agent configuration has its block.
  std::string_view plugin_name{};
};

/// Returns all built-in drivers, sorted by name.
std::span<const Row> rows();
const Row* find_row(std::string_view driver);
/// Returns the driver that `plugin "LABEL"` configures, or null if there is none.
const Row* find_row_of_plugin(std::string_view label);

/// The drivers that one client knows: the built-in ones, and the external ones that have reported their abilities.
class Rows {
 public:
  /// An external driver hides a built-in one of the same name. Its Row has only a name and abilities.
  const Row* find(std::string_view driver) const;
  /// Adds or updates an external driver. Pointers from find() stay valid.
  void set(const std::string& driver, const Abilities& abilities);

 private:
  std::map<std::string, Row, std::less<>> external_;
};

}  // namespace core::drivers

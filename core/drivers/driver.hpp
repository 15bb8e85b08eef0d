// What runs tasks: a folder and a row here for each driver.
//
// A driver judges and decides, all of it pure: what the host can do, what a job's `config` may hold, what the host is
// to be asked to start a task, to find it again, to stop it. Those whose tasks are processes of the host derive from
// ProcessDriver and answer two questions; one that speaks to an engine of its own keeps its own state.
//
// To add one: its folder with the described types of its two configurations, a class, and its row in drivers.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/time.hpp"
#include "core/base/variant.hpp"
#include "core/describe/type.hpp"
#include "core/model/allocation.hpp"
#include "core/world/world.hpp"

namespace core::drivers {

/// What the tasks of a driver see of the host's files. It decides which paths they are told of their own folders.
enum class Files {
  host,   // all: their folders have the host's paths
  root,   // a root of their own made of the host's folders: /alloc, /local, /secrets
  image,  // an image's: the same paths, and nothing of the agent's environment
};

struct Abilities {
  Files files = Files::host;
  bool mounts = false;  // volumes can be mounted into a task
  /// Its tasks can only join the network of a container: it holds the namespaces that they share with others, and where
  /// nobody else can make networks of mode `bridge` for them, it makes those, too.
  bool group_networks = false;
  /// Without `kill_signal` it asks tasks to end in its own way: signal() is given no name.
  bool own_stop_signal = false;
  /// Who a task without `user` runs as. Empty: the agent's user, or the image's.
  std::string_view default_user{};
  bool limits_memory = true;
  /// Its tasks are any programs of the host, so one of root may go on as another user.
  bool changes_user = false;
};

/// What a task's `config` says of names and addresses. The client acts on these in one way for all drivers.
struct NetworkOptions {
  bool leaves_group_network = false;  // it names a network of the driver's own
  std::string hostname{};
  std::vector<std::string> extra_hosts{};  // "name:address"
  model::DnsConfig dns{};
  std::map<std::string, std::int32_t> port_map{};  // by label: the port inside the task
  bool advertises_ipv6 = false;
  std::vector<std::string> names_of_host{};  // that its engine would write into /etc/hosts for the host
};

/// What the agent's configuration says to all drivers.
struct Setup {
  boost::json::value plugin;                      // `plugin "NAME" { config { ... } }`; null: nothing is said
  std::map<std::string, std::string> options;     // the client's `options`: "driver.raw_exec.enable", ...
  std::map<std::string, std::string> chroot_env;  // empty: the driver's own
  std::string alloc_dir;                          // of all allocations
  std::string node_name;
};

struct LogLimits {
  bool disabled = false;
  std::uint32_t max_files = 10;
  std::uint64_t max_file_bytes = 10 * 1024 * 1024;
};

/// A task that is to start. The references hold during the call.
struct TaskOrder {
  world::TaskKey key;
  const model::Allocation& alloc;
  const model::TaskGroup& group;
  const model::Task& task;
  boost::json::value config;  // the job's words for the driver, with each `${...}` replaced
  std::map<std::string, std::string> env;
  std::string alloc_dir;  // this allocation's, on the host
  std::vector<world::TaskMount> mounts;
  std::map<std::string, std::string> selinux_labels{};  // "z" or "Z", by the target of one of `mounts`
  world::TaskLimits limits;
  LogLimits logs;
  std::string network_namespace;  // a path; empty: the host's network
  std::string hostname;
  model::DnsConfig dns{};  // for a task that does not read /etc/resolv.conf, such as a virtual machine
  world::TaskStop stop{};
};

/// A network namespace that is to be held for an allocation.
struct NetworkOrder {
  const model::Allocation& alloc;
  std::string hostname;
  std::string alloc_dir;  // this allocation's, on the host
};
struct NetworkHeld {
  std::string alloc_id;
  std::int64_t pid = 0;  // a process that is in it
  bool is_new = false;   // it holds nothing yet
  std::string error;     // it could not be made, or is gone
};

/// Why a task does not start.
struct Refused {
  std::string error;
  bool recoverable = false;  // another try may succeed
  bool invalid = false;      // the job's fault: its configuration is not what the driver wants
};
struct NotStarted {
  world::TaskKey key;
  Refused why;
};
/// Something to be told among the task's events: "Downloading image".
struct Said {
  world::TaskKey key;
  std::string message;
  std::map<std::string, std::string> details;
};
/// What the driver can do on this host. Told at the start and whenever it changes.
struct Found {
  std::string driver;
  bool detected = false;  // false: it is not there at all
  bool healthy = false;
  std::string health_description;
  std::map<std::string, std::string> attributes;  // "driver.docker.version"
};
/// What a driver tells the client, beside what the host tells it directly.
struct NewsKinds : base::Alternatives<Found, Said, NotStarted, world::TaskStarted, world::TaskExited, world::TaskLost,
                                      world::ProgramRan, NetworkHeld, world::SessionOutput, world::SessionEnded,
                                      world::TaskMeasured> {};
using News = base::Variant<NewsKinds, base::Copies::yes>;

/// To a session that is open.
using SessionWord = std::variant<world::SendToSession, world::ResizeSession, world::CloseSession>;

struct Out {
  world::Effects& world;
  std::vector<News>& news;
};

class Driver {
 public:
  virtual ~Driver() = default;

  /// Programs whose words it wants to judge the host by.
  virtual std::vector<world::Probe> probes() const { return {}; }
  /// The host is known. Once, before any task; Found is told now or when the driver knows.
  virtual void begin(Now now, const world::HostFingerprinted& host, Out& out) = 0;

  /// Whether a task with this `config` cannot start now, but may later: its engine does not answer. Found is told when
  /// that changes.
  virtual bool is_away(const boost::json::value& /*config*/) const { return false; }
  /// Ends in TaskStarted or NotStarted. Of one task at most one start is under way, and none while it runs.
  virtual void start(Now now, TaskOrder order, Out& out) = 0;
  /// An earlier life of the agent started it, or was about to. Ends in TaskStarted, TaskExited or TaskLost. `handle` is
  /// empty when that life ended before it knew it: whatever runs under the task's name is meant.
  virtual void recover(Now now, const world::TaskKey& key, const world::TaskHandle& handle, const LogLimits& logs,
                       Out& out) = 0;
  /// Without a name the task is asked to end in the way that is usual for it: an image may say which signal that is.
  virtual void signal(Now now, const world::TaskKey& key, const std::string& signal, Out& out) = 0;
  /// At once, and all of it. Ends in TaskExited, or in NotStarted where a start is under way.
  virtual void kill(Now now, const world::TaskKey& key, Out& out) = 0;
  /// A running task gets these limits. What cannot be had is told among the task's events.
  // NOLINTNEXTLINE(performance-unnecessary-value-param): drivers move it on
  virtual void adjust(Now /*now*/, world::AdjustTask /*wanted*/, Out& /*out*/) {}
  /// Runs a program in what `program.inside` runs in: its files, user and namespaces. Ends in ProgramRan.
  virtual void run(Now /*now*/, world::RunProgram program, Out& out) {
    out.news.emplace_back(world::ProgramRan{.token = program.token, .error = "the driver runs no programs in tasks"});
  }
  /// A command in what the task runs in, that an operator talks to. Ends in SessionEnded, unless it is closed.
  virtual void open_session(Now /*now*/, const world::OpenSession& session, Out& out) {
    out.news.emplace_back(world::SessionEnded{session.session, 0, "the driver runs no commands in tasks"});
  }
  virtual void tell_session(Now /*now*/, const SessionWord& /*word*/, Out& /*out*/) {}
  /// Ends in TaskMeasured.
  virtual void measure(Now /*now*/, const world::MeasureTask& what, Out& out) {
    out.news.emplace_back(world::TaskMeasured{.token = what.token, .error = "the driver does not tell"});
  }
  /// The task has ended and will not run again, or its allocation goes: what is left of it may be removed.
  virtual void forget(Now /*now*/, const world::TaskKey& /*key*/, Out& /*out*/) {}

  /// Makes a network namespace with nothing in it, or finds it again, for tasks of its own and of other drivers. Ends
  /// in NetworkHeld, which may come again when the namespace is gone.
  virtual void hold_network(Now /*now*/, const NetworkOrder& /*order*/, Out& /*out*/) {}
  virtual void release_network(Now /*now*/, const std::string& /*alloc_id*/, Out& /*out*/) {}

  /// Answers to what it asked of the world itself, under its own numbers: the client keeps those of drivers apart.
  virtual void handle(Now /*now*/, const world::EngineAnswered& /*event*/, Out& /*out*/) {}
  virtual void handle(Now /*now*/, const world::ProgramRan& /*event*/, Out& /*out*/) {}
  virtual void wake(Now /*now*/, Out& /*out*/) {}
  virtual Instant deadline() const { return Instant::never(); }
};

struct Row {
  std::string_view name;
  Abilities abilities;
  const describe::Type& (*task_config)();    // what `config` of a task may hold
  const describe::Type& (*plugin_config)();  // what `plugin "NAME" { config { } }` may hold
  std::unique_ptr<Driver> (*make)(const Setup& setup);
  /// Of an interpolated `config`. Null: the driver has no such options.
  NetworkOptions (*network_options)(const boost::json::value& config) = nullptr;
  /// Its name as a plugin of HashiCorp's Nomad, which its `plugin` block may have in place of `name`. Such a driver is
  /// off unless the agent's configuration has its block.
  std::string_view plugin_name{};
};

/// All there are, by name.
std::span<const Row> rows();
const Row* find_row(std::string_view driver);
/// The driver that `plugin "LABEL"` configures.
const Row* find_row_of_plugin(std::string_view label);

}  // namespace core::drivers

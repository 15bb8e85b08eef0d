// The client half of an agent: it makes the host a node of the cluster and runs the allocations that the
// servers place on it.
//
// The owner passes every event to handle(), carries out the effects in order, and sends Woken at deadline(). The first
// event starts the client. After Effects::left or Effects::broken it does nothing more.
//
// It never speaks to a socket: what it wants said is a Call to one server; the answer comes back as Replied. An answer
// may come late, twice or never. A call that is safe to give up then times out; for any other the log says what the
// client is waiting for.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/retry.hpp"
#include "core/base/rng.hpp"
#include "core/base/variant.hpp"
#include "core/client/counts.hpp"
#include "core/client/dns/settings.hpp"
#include "core/client/volumes/settings.hpp"
#include "core/consul/config.hpp"
#include "core/describe/type.hpp"
#include "core/model/device_stats.hpp"
#include "core/model/node.hpp"
#include "core/parts/call_table.hpp"
#include "core/plugins/plugins.hpp"
#include "core/vault/config.hpp"
#include "core/wire/rpc/messages.hpp"
#include "core/world/world.hpp"

namespace core::client {

/// A name for addresses of this node: those in `cidr` (several, with commas) and of `interface`, where these are said.
struct HostNetwork {
  std::string cidr;
  std::string interface;
  std::string reserved_ports;  // "22,80,8500-8600"
};
BOOST_DESCRIBE_STRUCT(HostNetwork, (), (cidr, interface, reserved_ports))

/// The network of groups of mode `bridge`.
struct BridgeSettings {
  std::string name = "nomad";
  std::string subnet = "172.26.64.0/20";
  bool hairpin_mode = false;  // an allocation reaches its own ports by the host's address
  std::string subnet_ipv6{};  // empty: the bridge has IPv4 only
};
BOOST_DESCRIBE_STRUCT(BridgeSettings, (), (name, subnet, hairpin_mode, subnet_ipv6))

/// What the operator allows the `template` and `secret` blocks of tasks.
struct TemplateSettings {
  std::optional<std::vector<std::string>> denied_functions;  // nothing: templates::default_denylist
  bool reads_host_files = false;
  Duration min_wait = 5s;  // without a further change, before what has changed is rendered
  Duration max_wait = 4min;
  Duration least_wait{};  // these two bound what a job asks for; zero: no bound
  Duration most_wait{};
  /// Keys and salts that templates generate are derived from it. Empty is good enough for a simulation only.
  describe::Bytes secret{};
  std::string secret_provider_dir{};  // of external providers; empty: there are none
  base::Retry consul_retry{};
  base::Retry nomad_retry{};
  base::Retry vault_retry{.backoff = 1s, .max_backoff = 1min};
  Duration vault_default_lease = 5min;  // of secrets that have none
};
BOOST_DESCRIBE_STRUCT(TemplateSettings, (),
                      (denied_functions, reads_host_files, min_wait, max_wait, least_wait, most_wait, secret,
                       secret_provider_dir, consul_retry, nomad_retry, vault_retry, vault_default_lease))

/// What the operator lets schedulers place on this node.
struct PlacementSettings {
  std::vector<std::uint16_t> reservable_cores;  // empty: as fingerprinted
  std::vector<std::uint16_t> reserved_cores;    // that no task gets for itself
  std::string preferred_address_family;         // "ipv4", "ipv6"; empty: in the host's order
  bool default_ineligible = false;              // nothing is placed on a new node until an operator allows it
  std::int32_t max_allocs = 0;                  // 0: as many as fit
};
BOOST_DESCRIBE_STRUCT(PlacementSettings, (),
                      (reservable_cores, reserved_cores, preferred_address_family, default_ineligible, max_allocs))

/// How the node is drained when the agent leaves.
struct LeaveSettings {
  Duration deadline = 1min;
  bool force = true;  // all allocations stop at once, whatever their `migrate` blocks say
  bool ignore_system_jobs = false;
};
BOOST_DESCRIBE_STRUCT(LeaveSettings, (), (deadline, force, ignore_system_jobs))

/// The agent's `listen_on` setting.
enum class ListenOn { unset, all, advertised };
BOOST_DESCRIBE_ENUM(ListenOn, unset, all, advertised)

/// The network that joins the machines of a managed cluster.
struct ClusterNetwork {
  std::string ip{};  // this machine's advertised address; empty if the cluster is not managed
  ListenOn listen_on = ListenOn::unset;
};
BOOST_DESCRIBE_STRUCT(ClusterNetwork, (), (ip, listen_on))

struct Config {
  std::string region = "global";
  std::string datacenter = "dc1";
  std::string node_name;  // empty: the host's name
  std::string node_class;
  std::string node_pool = "default";
  std::string http_address;  // "127.0.0.1:4646", as told to the servers
  bool tls_enabled = false;  // that is HTTPS
  world::ClientTls api_tls;  // for those who call it from this host
  std::string version;       // nomad.version
  std::string revision;
  std::map<std::string, std::string> meta;
  std::string alloc_dir;             // absolute path of the host: what NOMAD_ALLOC_DIR and its like are made of
  std::string state_dir = "client";  // in the agent's data directory; empty: nothing is kept (-dev)
  bool dev = false;                  // registers and heartbeats at once, retries each second, kills tasks at the end
  Duration max_kill_timeout = 30s;
  LeaveSettings leave;
  std::int32_t gc_max_allocs = 50;       // so many allocations have folders, unless more run
  Duration gc_interval = 1min;           // between two looks at how full the disk is
  double gc_disk_usage_threshold = 80;   // percent, past which folders of ended allocations go
  double gc_inode_usage_threshold = 70;  // percent
  std::int32_t reserved_cpu_mhz = 0;
  std::int32_t reserved_memory_mb = 0;
  std::int32_t reserved_disk_mb = 0;
  std::int32_t cpu_total_compute_mhz = 0;  // 0: as fingerprinted
  std::int32_t memory_total_mb = 0;
  std::string network_interface;
  std::int32_t network_speed = 0;  // Mbit/s; 0: as fingerprinted
  std::int32_t disk_free_mb = 0;   // 0: as fingerprinted
  std::int32_t min_dynamic_port = 20000;
  std::int32_t max_dynamic_port = 32000;
  std::string reserved_ports;  // on all addresses
  std::map<std::string, HostNetwork> host_networks;
  bool in_process_server = false;  // the agent is a server too, which gets the calls until servers are known
  std::map<std::string, std::string> options;
  std::map<std::string, boost::json::value> plugins;  // what `plugin "NAME" { config { } }` says
  std::map<std::string, std::string> chroot_env;      // empty: the drivers' own
  std::string cgroup_parent = "nomad.slice";          // as tasks are told, whatever hierarchies the host has
  std::map<std::string, model::HostVolume> host_volumes;
  VolumeSettings volumes;
  std::string cni_path = "/opt/cni/bin";  // folders of plugins, with colons
  std::string cni_config_dir = "/opt/cni/config";
  BridgeSettings bridge;
  bool bind_wildcard_default_host_network = true;  // mapped ports are those of all the host's addresses
  bool remote_exec = true;                         // operators may run commands in tasks
  bool service_discovery = true;                   // jobs with services of the provider "nomad" may be placed here
  std::optional<consul::Config> consul;            // nothing: no Consul is asked
  std::map<std::string, vault::Config> vaults;     // by the name that jobs call their cluster
  std::string introduction;                        // the token that servers may ask of a node they do not know
  world::FetchLimits artifacts{.time = 30min, .bytes = 100'000'000'000, .files = 4096, .retries = 3};
  Duration artifact_git_timeout = 30min;  // in place of `artifacts.time`, for a repository
  TemplateSettings templates;
  PlacementSettings placement;
  DnsSettings dns{};
  world::MetadataService instance{};
  Duration artifact_s3_timeout = 30min;  // these three replace `artifacts.time` for their kind of source
  Duration artifact_gcs_timeout = 30min;
  Duration artifact_hg_timeout = 30min;
  core::plugins::Settings external{};  // plugins that are programs
  Duration device_stats_interval = 1s;
  /// How long the servers are to wait for this agent after it is stopped. If it is not set, the leader decides. With
  /// zero, the agent does not announce its stop.
  std::optional<Duration> stop_grace{};
  ClusterNetwork cluster_network{};
  /// The node belongs to a member of a managed cluster, so a copy of it must not register under new IDs.
  bool is_member = false;
  PrivateServices private_services{};
  /// The client does not register again when the servers have another version of its node. A rehearsal sets this,
  /// because it restores the record of a real machine.
  bool accepts_restored_node = false;
};
BOOST_DESCRIBE_STRUCT(Config, (),
                      (region, datacenter, node_name, node_class, node_pool, http_address, tls_enabled, api_tls,
                       version, revision, meta, alloc_dir, state_dir, dev, max_kill_timeout, leave, gc_max_allocs,
                       gc_interval, gc_disk_usage_threshold, gc_inode_usage_threshold, reserved_cpu_mhz,
                       reserved_memory_mb, reserved_disk_mb, cpu_total_compute_mhz, memory_total_mb, network_interface,
                       network_speed, disk_free_mb, min_dynamic_port, max_dynamic_port, reserved_ports, host_networks,
                       in_process_server, options, plugins, chroot_env, cgroup_parent, host_volumes, volumes, cni_path,
                       cni_config_dir, bridge, bind_wildcard_default_host_network, remote_exec, service_discovery,
                       consul, vaults, introduction, artifacts, templates, placement, artifact_git_timeout))
/// Boost.Describe supports at most 52 members, so this type describes the remaining members of Config.
struct MoreOfConfig : Config {};
BOOST_DESCRIBE_STRUCT(MoreOfConfig, (),
                      (dns, instance, artifact_s3_timeout, artifact_gcs_timeout, artifact_hg_timeout, external,
                       device_stats_interval, stop_grace, cluster_network, is_member, private_services))

struct CheckResult;

/// An answer to a Call: one of the reply bodies, or rpc::Failure (also when the connection broke).
struct Replied {
  wire::rpc::CallId call;
  wire::rpc::Body body;
};
/// The servers to talk to, from the configuration or from the operator.
struct ServersSet {
  std::vector<Address> servers;
};
/// The operator wants this node to leave: allocations are moved away, then Left is said.
struct LeaveRequested {};
/// The agent is about to exit without leaving; tasks keep running (in dev mode they are killed).
struct ShutdownRequested {
  bool machine_stops = false;  // the whole machine is shutting down
};

/// An operator wants tasks to start again, or to get a signal.
struct TasksTold {
  std::string alloc_id;
  std::string task;      // empty: all that run
  std::string signal;    // empty: start again
  bool in_turn = false;  // even those that have ended, in the order of their group
};

/// An operator wants the directories of ended allocations removed now. See Client::can_collect.
struct CollectionRequested {
  std::string alloc_id;  // empty: all
};

/// An operator wants the node's identity renewed, by the next heartbeat.
struct IdentityRenewalWanted {};

/// An operator changes the node's metadata; nothing takes a key away. MetadataKept follows once that is on the disk.
struct MetadataChanged {
  world::HostToken token;
  std::map<std::string, std::optional<std::string>> values;
};
struct MetadataKept {
  world::HostToken token;
  std::string error;  // of the disk: nothing was changed
};

/// A call of the leader about a volume (core/wire/rpc/volume_call.hpp). VolumeAnswered follows.
struct VolumeCalled {
  world::HostToken token;
  std::string body;
};
struct VolumeAnswered {
  world::HostToken token;
  std::expected<std::string, std::string> result;
};
/// After a reload: the operator may have changed hardware, addresses, or plugins of CNI and of host volumes.
struct LookAtHostAgain {};
/// Replaces the machine's warnings (core/model/machine_warnings.hpp), which the node reports as attributes.
struct WarningsChanged {
  std::map<std::string, std::string> warnings;
};

/// The process or its machine stood still for `time`, which Now::instant has not counted (core/agent/clock.hpp).
struct StoodStill {
  Duration time{};
};

/// The host's and disk's answers arrive as they are, in `world`; so do wishes of operators that concern a running task.
struct EventKinds
    : base::Alternatives<
          Replied, ServersSet, TasksTold, CollectionRequested, IdentityRenewalWanted, MetadataChanged, LeaveRequested,
          ShutdownRequested, world::Woken, world::DiskBatchDone, world::DirectoryRead, world::HostFingerprinted,
          world::AllocDirMade, world::TaskStarted, world::TaskStartFailed, world::TaskExited, world::TaskLost,
          world::ArtifactFetched, world::TaskFileWritten, world::TaskFileRead, world::ProgramRan, world::EngineAnswered,
          world::HttpAnswered, world::TcpConnected, world::NetworkNamespaceMade, world::NetworkNamespaceRemoved,
          world::OpenSession, world::SendToSession, world::ResizeSession, world::CloseSession, world::MeasureTask,
          world::HostMeasured, world::TaskSocketFailed, VolumeCalled, LookAtHostAgain, world::Computed,
          world::TasksFound, world::TaskAdjusted, world::DnsListening, world::DnsQueried, world::DnsForwarded,
          world::PluginStarted, world::PluginEnded, world::PluginLogged, world::PluginAnswered,
          world::PluginTaskPrepared, world::PluginTaskReleased, WarningsChanged, StoodStill, world::NetworkChanged> {};
using Event = base::Variant<EventKinds>;

/// What a driver tells of such a wish. Of others the host tells the agent itself.
using TaskNews = std::variant<world::SessionOutput, world::SessionEnded, world::TaskMeasured>;

struct Call {
  wire::rpc::CallId call;
  Address to;
  wire::rpc::Body body;
};
/// Leaving, or shutting down, is finished.
struct Left {};

/// Everything the client wants done. `world` holds disk, host and log effects.
struct Effects {
  world::Effects& world;
  std::vector<Call>& calls;
  bool left = false;
  std::string broken{};  // why the client cannot begin; it does nothing more
  std::vector<TaskNews> of_tasks{};
  /// All servers that it knows failed it, one after the other: their addresses may have changed.
  bool no_server_answers = false;
  std::optional<MetadataKept> metadata_kept{};
  std::vector<VolumeAnswered> volume_answers{};
};

/// What the API and reports read.
struct Status {
  std::string node_id;
  bool registered = false;
  std::vector<std::string> servers;
  Duration heartbeat_ttl{};
  Instant last_heartbeat;
  std::size_t allocations = 0;
  bool eligible = true;  // as of the last heartbeat
};

class Metadata;

class Client {
 public:
  /// The tokens of its effects and calls are tickets of `calls`, or by default of a table of its own.
  Client(Config config, Rng rng, parts::CallSection calls = {});
  ~Client();
  Client(Client&&) noexcept;

  void handle(Now now, const Event& event, Effects& effects);
  Instant deadline() const;
  /// All that it is waiting for, the oldest first.
  std::vector<parts::Waiting> waits() const;
  /// The agent's own API has other certificates by now.
  void set_api_tls(world::ClientTls tls);
  /// The configuration has other metadata by now. What operators have set by the API still counts more.
  void set_configured_metadata(Now now, std::map<std::string, std::string> meta);

  /// It has read its state, and has taken up its allocations.
  bool has_started() const;
  /// Another agent runs with this node's IDs, and Config::is_member is set. The client stops its tasks and stays away.
  bool is_copy() const;
  Status status() const;
  const model::Node& node() const;
  /// What the servers have signed for this node; "" when they have not yet.
  const std::string& identity() const;
  /// By which this client shows that it is the node's: its identity, or its secret where it has none that counts.
  const std::string& credential() const;
  const Metadata& metadata() const;
  /// The allocation as this client knows it, or null.
  const model::Allocation* alloc(std::string_view id) const;
  /// Whether the allocation has ended, still has its directory, and no replacement may need its data.
  bool can_collect(const std::string& alloc_id) const;
  /// What the checks of the allocation's services have come to, by their ids.
  std::vector<CheckResult> check_results(const std::string& alloc_id) const;
  /// False for a driver without file system isolation, and for one whose plugin has not answered yet.
  bool isolates_tasks(const std::string& driver) const;
  /// Every allocation it holds, by id.
  std::vector<const model::Allocation*> allocs() const;
  /// For metrics; of an allocation that it holds.
  AllocCounts counts(const std::string& alloc_id) const;
  const StepCounts& step_counts() const;
  DnsCounts dns_counts() const;
  /// The latest statistics that device plugins have sent.
  std::vector<model::DeviceGroupStats> device_stats() const;

 private:
  class Machine;
  std::unique_ptr<Machine> machine_;
};

}  // namespace core::client

/// Config's field table merges both member lists.
template <>
core::describe::Type& core::describe::detail::make_type(core::client::Config*);

extern template class core::base::Variant<core::client::EventKinds>;

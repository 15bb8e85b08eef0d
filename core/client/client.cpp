// What the client is made of, in three lists: its parts, the steps of a task's start, and the sources of templates.
#include "core/client/client.hpp"

#include <algorithm>
#include <array>
#include <concepts>
#include <utility>

#include "core/client/alloc/allocations.hpp"
#include "core/client/alloc/outdated_tasks.hpp"
#include "core/client/calls.hpp"
#include "core/client/devices/devices.hpp"
#include "core/client/dns/server.hpp"
#include "core/client/network/cni_host.hpp"
#include "core/client/network/firewall_probe.hpp"
#include "core/client/network/port_guard.hpp"
#include "core/client/network/stray_networks.hpp"
#include "core/client/node/cloud_attributes.hpp"
#include "core/client/node/copied_node.hpp"
#include "core/client/node/disk_watch.hpp"
#include "core/client/node/drivers.hpp"
#include "core/client/node/external_plugins.hpp"
#include "core/client/node/folder_gc.hpp"
#include "core/client/node/hardware_reload.hpp"
#include "core/client/node/local_node.hpp"
#include "core/client/node/network_watch.hpp"
#include "core/client/node/node_identity.hpp"
#include "core/client/node/node_metadata.hpp"
#include "core/client/node/node_warnings.hpp"
#include "core/client/node/secret_providers.hpp"
#include "core/client/node/service_attributes.hpp"
#include "core/client/node/shutdown.hpp"
#include "core/client/node/startup.hpp"
#include "core/client/node/unrecorded_tasks.hpp"
#include "core/client/servers/alloc_reports.hpp"
#include "core/client/servers/alloc_watch.hpp"
#include "core/client/servers/disconnect.hpp"
#include "core/client/servers/heartbeat.hpp"
#include "core/client/servers/queries.hpp"
#include "core/client/servers/quick_heartbeats.hpp"
#include "core/client/servers/registration.hpp"
#include "core/client/servers/server_link.hpp"
#include "core/client/services/consul_link.hpp"
#include "core/client/services/consul_logins.hpp"
#include "core/client/services/consul_sockets.hpp"
#include "core/client/services/consul_sync.hpp"
#include "core/client/services/deregistrations.hpp"
#include "core/client/services/health_watch.hpp"
#include "core/client/services/vault_presence.hpp"
#include "core/client/store.hpp"
#include "core/client/task/steps/api_socket.hpp"
#include "core/client/task/steps/artifacts.hpp"
#include "core/client/task/steps/connect_native.hpp"
#include "core/client/task/steps/consul_token.hpp"
#include "core/client/task/steps/csi_plugin.hpp"
#include "core/client/task/steps/envoy_bootstrap.hpp"
#include "core/client/task/steps/identities.hpp"
#include "core/client/task/steps/name_files.hpp"
#include "core/client/task/steps/payload.hpp"
#include "core/client/task/steps/reserve_devices.hpp"
#include "core/client/task/steps/secrets.hpp"
#include "core/client/task/steps/step.hpp"
#include "core/client/task/steps/template_addresses.hpp"
#include "core/client/task/steps/template_consul.hpp"
#include "core/client/task/steps/template_files.hpp"
#include "core/client/task/steps/template_services.hpp"
#include "core/client/task/steps/template_variables.hpp"
#include "core/client/task/steps/template_vault.hpp"
#include "core/client/task/steps/templates.hpp"
#include "core/client/task/steps/vault_token.hpp"
#include "core/client/task/steps/volumes.hpp"
#include "core/client/task/task_sessions.hpp"
#include "core/client/volumes/volumes.hpp"
#include "core/describe/text.hpp"
#include "core/parts/parts.hpp"

namespace core::client {
namespace {

using parts::Wired;

// Each row names a part, and then all that it uses: only parts that come before it. They are constructed, told and
// woken in this order.
// clang-format off
using ClientParts = parts::Parts<
    // the node
    Wired<Store, Config>,
    Wired<LocalNode>,
    Wired<DiskWatch, Calls, Store, LocalNode>,
    Wired<NodeWarnings, LocalNode>,
    Wired<NodeMetadata, Config, Calls, Store, LocalNode>,
    Wired<ServiceAttributes, Config, Calls, Store, LocalNode>,
    Wired<HardwareReload, Config, Calls, LocalNode>,
    Wired<NetworkWatch, Config, LocalNode>,
    Wired<NodeIdentity, Calls, Store, LocalNode>,
    // what allocations use
    Wired<ServerLink, Config, LocalNode, NodeIdentity>,
    Wired<Queries, Config, Calls, ServerLink>,
    Wired<Drivers, Config, Calls, LocalNode>,
    Wired<CniHost, Config, Calls, LocalNode>,
    Wired<ConsulLink, Config, Calls, LocalNode>,
    Wired<Volumes, Config, Calls, Store, LocalNode, ServerLink>,
    Wired<Devices, Config, Calls, Store, LocalNode>,
    // what runs here
    Wired<Allocations, Config, Calls, Store, LocalNode, Queries, Drivers, CniHost, ConsulLink, Volumes, Devices>,
    Wired<OutdatedTasks, LocalNode, Allocations>,
    Wired<StrayNetworks, Calls, CniHost>,
    Wired<TaskSessions, Drivers, Allocations>,
    // services
    Wired<ConsulSync, Calls, ConsulLink, Drivers, Allocations>,
    Wired<ConsulLogins, Config, Calls, Store, ServerLink, ConsulLink, Allocations>,
    Wired<ConsulSockets, Config, LocalNode, Allocations>,
    Wired<HealthWatch, Config, Calls, Allocations, ConsulSync>,
    Wired<VaultPresence, Config, Calls, LocalNode>,
    // the servers
    Wired<Registration, Config, Calls, LocalNode, NodeIdentity, ServerLink, Drivers, ConsulLink, VaultPresence,
          Allocations, Devices>,
    Wired<Heartbeat, Config, Calls, NodeIdentity, ServerLink, Registration>,
    Wired<Disconnect, Calls, Store, Allocations, Heartbeat>,
    Wired<Origins, Calls, Store, Allocations>,
    Wired<AllocWatch, Calls, ServerLink, Registration, Allocations, Origins>,
    Wired<AllocReports, Config, Calls, ServerLink, Registration, AllocWatch, Allocations>,
    Wired<Deregistrations, Allocations, ConsulSync, AllocReports>,
    // DNS
    Wired<DnsListeners, Config, Calls, LocalNode, Allocations>,
    Wired<DnsAskers, Config, Allocations>,
    Wired<DnsReads, Config, Calls, ServerLink, Allocations>,
    Wired<DnsCatalog, Config, Calls, Store, Allocations, DnsReads>,
    Wired<DnsForwarder, Config, Calls, DnsListeners>,
    Wired<ServiceRoutes, Config, Calls, LocalNode, DnsAskers, DnsCatalog>,
    Wired<DnsServer, Config, DnsAskers, DnsCatalog, ServiceRoutes, DnsForwarder>,
    Wired<PortGuard, Config, Calls, LocalNode, CniHost, ServerLink, Allocations, DnsReads>,
    Wired<FirewallProbe, Config, Calls, LocalNode, Allocations, DnsListeners, DnsAskers>,
    Wired<QuickHeartbeats, Config, Queries, Allocations, Heartbeat, AllocWatch, AllocReports, DnsCatalog>,
    // cleaning up, starting and ending
    Wired<FolderGc, Config, Calls, Allocations, AllocReports>,
    Wired<CopiedNode, Config, Calls, Store, LocalNode>,
    Wired<Startup, Config, Calls, Store, LocalNode, CniHost>,
    Wired<UnrecordedTasks, Calls, Startup>,
    Wired<ExternalPlugins, Config, LocalNode, Drivers, Startup>,
    Wired<SecretProviders, Config, Calls, LocalNode, Startup>,
    Wired<CloudAttributes, Config, Calls, Store, LocalNode, Startup>,
    Wired<Shutdown, Config, Calls, ServerLink, Registration, Heartbeat, Allocations, AllocReports, ConsulLink>>;
// clang-format on

// What one part does may give work to one before it. Work that is left after so many rounds waits for the next event.
constexpr int max_rounds = 16;

// A HostToken is the caller's, except in the two answers that dispatch() names.
template <class Event>
concept HasTicket = requires(Event event) { event.token; } && !std::same_as<decltype(Event::token), world::HostToken>;

template <class Hook>
struct IsCalled : std::is_same<Hook, parts::Timer> {};
template <class Hook>
  requires base::AlternativeOf<Hook, EventKinds> || base::AlternativeOf<Hook, NoticeKinds>
struct IsCalled<Hook>
    : std::bool_constant<!HasTicket<Hook> && !parts::OneOf<Hook, world::HostFingerprinted, world::HostMeasured, Replied,
                                                           world::EngineAnswered, world::Woken>> {};
static_assert(ClientParts::has_valid_hooks<Turn, IsCalled>());

}  // namespace

std::span<const StepRow> step_rows() {
  static constexpr std::array rows{
      StepRow{"api", StepSpan::whole_run, [](const model::TaskGroup&, const model::Task&) { return true; },
              &make_api_socket_step},
      StepRow{"volumes", StepSpan::before_start,
              [](const model::TaskGroup& group, const model::Task& task) {
                return wants_volumes(group, task) && !wants_secrets(group, task);
              },
              &make_volumes_step},
      StepRow{"csi_plugin", StepSpan::whole_run,
              [](const model::TaskGroup&, const model::Task& task) { return task.csi_plugin_config.has_value(); },
              &make_csi_plugin_step},
      StepRow{"identities", StepSpan::whole_run, &wants_identities, &make_identities_step},
      StepRow{"consul", StepSpan::whole_run, &wants_consul_token, &make_consul_token_step},
      StepRow{"connect_native", StepSpan::whole_run, &wants_connect_native, &make_connect_native_step},
      // Before those who read secrets: they find its token in Prepared.
      StepRow{"vault", StepSpan::whole_run, &wants_vault_token, &make_vault_token_step},
      StepRow{"secrets", StepSpan::whole_run, &wants_secrets, &make_secrets_step},
      // The mounts of a task with secrets may name them.
      StepRow{"volumes", StepSpan::before_start,
              [](const model::TaskGroup& group, const model::Task& task) {
                return wants_volumes(group, task) && wants_secrets(group, task);
              },
              &make_volumes_step},
      // Before the templates, which may read its variables, also after an agent restart.
      StepRow{"devices", StepSpan::whole_run, &wants_devices, &make_devices_step},
      StepRow{"payload", StepSpan::before_start, &wants_payload, &make_payload_step},
      StepRow{"artifacts", StepSpan::before_start,
              [](const model::TaskGroup&, const model::Task& task) { return !task.artifacts.empty(); },
              &make_artifacts_step},
      StepRow{"templates", StepSpan::whole_run,
              [](const model::TaskGroup&, const model::Task& task) { return !task.templates.empty(); },
              &make_templates_step},
      // After the templates, whose variables `dns` and `extra_hosts` may name.
      StepRow{"names", StepSpan::before_start, &wants_name_files, &make_name_files_step,
              [](const Config& config) { return config.dns.enabled; }},
      StepRow{"envoy_bootstrap", StepSpan::whole_run, &wants_envoy_bootstrap, &make_envoy_bootstrap_step},
  };
  return rows;
}

std::span<const MakeTemplateSource> template_source_rows() {
  static constexpr std::array rows{&make_files_source,     &make_addresses_source, &make_services_source,
                                   &make_variables_source, &make_consul_source,    &make_vault_source};
  return rows;
}

/// The parts, and what drives them. It knows nothing of what they do.
class Client::Machine {
 public:
  Machine(Config settings, Rng rng, parts::CallSection calls)
      : config(std::move(settings)), rng_(rng), calls_(calls), parts_(*this) {}

  /// A part, the configuration or the table of calls.
  template <class T>
  T& get() {
    if constexpr (std::same_as<T, Config>)
      return config;
    else if constexpr (std::same_as<T, Calls>)
      return calls_;
    else
      return parts_.find<T>();
  }

  void handle(Now now, const Event& event, Effects& effects) {
    if (has_stopped_) return;
    Turn turn{now, rng_, effects};
    if (is_ending_) return end_plugins(turn, event);
    if (!std::exchange(has_begun_, true)) get<Startup>().begin(turn);
    base::visit([&](const auto& what) { dispatch(turn, what); }, event);
    // DNS queries are frequent and change only these deadlines, so they need not wake every part.
    if (base::holds_alternative<world::DnsQueried>(event)) {
      deadline_ = std::min({deadline_, get<DnsCatalog>().deadline(), get<ServiceRoutes>().deadline(),
                            get<DnsServer>().deadline(), calls_.deadline()});
      if (deadline_ > now.instant) return;
    }
    settle(turn);
  }

  // The caller takes no effects, so no part is woken.
  void reload_metadata(Now now) {
    world::Effects none;
    std::vector<Call> no_calls;
    Effects effects{none, no_calls};
    Turn turn{now, rng_, effects};
    get<NodeMetadata>().reload(turn);
    tell_notices(turn);
    check(none.empty() && no_calls.empty(), "reloading metadata has no effects");
    deadline_ = std::min(deadline_, std::max(parts_.deadline(), now.instant));
  }

  Instant deadline() const { return has_stopped_ ? Instant::never() : deadline_; }

  Config config;

 private:
  // An answer goes to the owner of its call, and anything else to the parts.
  template <class T>
  void dispatch(Turn& turn, const T& what) {
    if constexpr (HasTicket<T> || std::same_as<T, world::HostFingerprinted> || std::same_as<T, world::HostMeasured>)
      deliver(turn, calls_, what);
    else
      parts_.tell(turn, what);
  }
  void dispatch(Turn& turn, const Replied& reply) {
    calls_.deliver(turn, {reply.call.value}, ServerAnswer{&reply.body});
  }
  void dispatch(Turn& turn, const world::EngineAnswered& answer) {
    calls_.deliver(turn, {answer.call.value}, EngineAnswer{answer}, answer.more);
  }
  void dispatch(Turn&, const world::Woken&) {}

  bool tell_notices(Turn& turn) {
    const bool any = !turn.notices.empty();
    while (!turn.notices.empty())
      for (const Notice& notice : std::exchange(turn.notices, {}))
        base::visit([&](const auto& what) { dispatch(turn, what); }, notice);
    return any;
  }

  // Whatever has come due is done now, so that the deadline never lies in the past.
  void settle(Turn& turn) {
    const Instant now = turn.now.instant;
    const auto stops = [&] { return turn.effects.left || !turn.effects.broken.empty(); };
    tell_notices(turn);
    deadline_ = now;
    for (int round = 0; round < max_rounds && deadline_ <= now && !stops(); ++round) {
      calls_.wake(turn, now);
      tell_notices(turn);
      parts_.wake(turn);
      if (!tell_notices(turn)) deadline_ = std::max(std::min(parts_.deadline(), calls_.deadline()), now);
    }
    for (const parts::Waiting& overdue : calls_.take_overdue())
      turn.log(world::LogLevel::warn, "still waiting",
               {{"for", overdue.what}, {"waited", describe::duration_text(now - overdue.since)}});
    calls_.flush(turn);
    has_stopped_ = stops();
    if (!turn.effects.left || config.external.programs.empty()) return;
    is_ending_ = true;
    get<ExternalPlugins>().stop(turn);
    end_plugins(turn, world::Woken{});
  }

  // No other part learns that the plugins end, because it would report their drivers and devices as failed.
  void end_plugins(Turn& turn, const Event& event) {
    ExternalPlugins& external = get<ExternalPlugins>();
    base::visit(
        [&]<class T>(const T& what) {
          if constexpr (parts::Lists<ExternalPlugins, T>) external.on(turn, what);
        },
        event);
    external.wake(turn);
    deadline_ = external.deadline();
    has_stopped_ = turn.effects.left = external.have_stopped(turn.now.instant);
  }

  Rng rng_;
  Calls calls_;
  ClientParts parts_;
  Instant deadline_ = Instant::never();
  bool has_begun_ = false;
  bool is_ending_ = false;  // only the plugins are left to stop
  bool has_stopped_ = false;
};

Client::Client(Config config, Rng rng, parts::CallSection calls)
    : machine_(std::make_unique<Machine>(std::move(config), rng, calls)) {}
Client::~Client() = default;
Client::Client(Client&&) noexcept = default;

void Client::handle(Now now, const Event& event, Effects& effects) { machine_->handle(now, event, effects); }
Instant Client::deadline() const { return machine_->deadline(); }
std::vector<parts::Waiting> Client::waits() const { return machine_->get<Calls>().waits(); }

void Client::set_api_tls(world::ClientTls tls) { machine_->config.api_tls = std::move(tls); }

void Client::set_configured_metadata(Now now, std::map<std::string, std::string> meta) {
  if (meta == machine_->config.meta) return;
  machine_->config.meta = std::move(meta);
  machine_->reload_metadata(now);
}

Status Client::status() const {
  const Heartbeat& heartbeat = machine_->get<Heartbeat>();
  Status out;
  out.node_id = node().id;
  out.registered = machine_->get<Registration>().has_ever_registered();
  for (const Address& server : machine_->get<ServerLink>().servers()) out.servers.push_back(server.text());
  out.heartbeat_ttl = heartbeat.ttl();
  out.last_heartbeat = heartbeat.last_answer().value_or(Instant{});
  out.allocations = machine_->get<Allocations>().all().size();
  out.eligible = heartbeat.is_eligible();
  return out;
}

bool Client::is_copy() const { return machine_->get<CopiedNode>().is_refused(); }
bool Client::has_started() const { return machine_->get<Startup>().is_done(); }
const model::Node& Client::node() const { return machine_->get<LocalNode>().get(); }
const std::string& Client::identity() const { return machine_->get<NodeIdentity>().token(); }
const std::string& Client::credential() const { return machine_->get<NodeIdentity>().credential(); }
const Metadata& Client::metadata() const { return machine_->get<NodeMetadata>().get(); }
const StepCounts& Client::step_counts() const { return machine_->get<Allocations>().step_counts(); }
DnsCounts Client::dns_counts() const { return machine_->get<DnsServer>().counts(); }
std::vector<model::DeviceGroupStats> Client::device_stats() const { return machine_->get<Devices>().stats(); }

AllocCounts Client::counts(const std::string& alloc_id) const {
  return machine_->get<Allocations>().all().at(alloc_id)->counts();
}

const model::Allocation* Client::alloc(std::string_view id) const {
  const AllocRunner* const runner = machine_->get<Allocations>().find(std::string(id));
  return runner == nullptr ? nullptr : &runner->alloc();
}

std::vector<const model::Allocation*> Client::allocs() const {
  std::vector<const model::Allocation*> out;
  for (const auto& [id, runner] : machine_->get<Allocations>().all()) out.push_back(&runner->alloc());
  return out;
}

bool Client::can_collect(const std::string& alloc_id) const {
  const AllocRunner* const runner = machine_->get<Allocations>().find(alloc_id);
  return runner != nullptr && runner->may_remove_folder();
}

bool Client::isolates_tasks(const std::string& driver) const {
  const drivers::Row* const row = machine_->get<Drivers>().rows().find(driver);
  return row != nullptr && row->abilities.files != drivers::Files::host;
}

std::vector<CheckResult> Client::check_results(const std::string& alloc_id) const {
  return machine_->get<HealthWatch>().results(alloc_id);
}

}  // namespace core::client

template <>
core::describe::Type& core::describe::detail::make_type(core::client::Config*) {
  using boost::describe::describe_members;
  using boost::describe::mod_public;
  using Members = boost::mp11::mp_append<describe_members<client::Config, mod_public>,
                                         describe_members<client::MoreOfConfig, mod_public>>;
  return make_structure<client::Config>(static_cast<Members*>(nullptr));
}

template class core::base::Variant<core::client::EventKinds>;

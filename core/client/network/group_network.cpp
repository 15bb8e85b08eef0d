#include "core/client/network/group_network.hpp"

#include <algorithm>

#include "core/client/network/cni_host.hpp"
#include "core/client/network/names.hpp"
#include "core/client/network/transparent_proxy.hpp"
#include "core/client/node/drivers.hpp"

namespace core::client {
namespace {

// True if the drivers of all tasks can create a network without CNI plugins.
bool have_own_networks(const model::TaskGroup& group, const drivers::Rows& rows) {
  return std::ranges::all_of(group.tasks, [&](const model::Task& task) {
    const drivers::Row* const row = rows.find(task.driver);
    return row != nullptr && row->abilities.group_networks;
  });
}

// Maps both TCP and UDP, because jobs do not specify the protocol.
boost::json::array port_mappings(const model::AllocatedResources& had, bool by_address) {
  boost::json::array out;
  for (const model::AllocatedPort& port : had.shared.ports)
    for (const char* const protocol : {"tcp", "udp"}) {
      boost::json::object mapping{
          {"hostPort", port.value}, {"containerPort", port.to > 0 ? port.to : port.value}, {"protocol", protocol}};
      if (by_address) mapping["hostIP"] = port.host_ip;
      out.push_back(std::move(mapping));
    }
  return out;
}

// Builds the CNI arguments. CNI_ARGS has no escaping, so a NOMAD_* variable is omitted if its value contains a
// separator.
Variables plugin_arguments(const model::NetworkResource& network, const TaskEnv& env) {
  Variables out;
  if (network.cni)
    for (const auto& [name, value] : network.cni->args) out[name] = env.interpolate(std::string_view(value));
  for (const char* const name :
       {"NOMAD_REGION", "NOMAD_NAMESPACE", "NOMAD_JOB_ID", "NOMAD_GROUP_NAME", "NOMAD_ALLOC_ID"})
    if (const std::string& value = env.variables().at(name); value.find_first_of(";=") == std::string::npos)
      out[name] = value;
  return out;
}

}  // namespace

GroupNetwork::GroupNetwork(Turn& turn, const Facilities& facilities, Placement& placement,
                           const std::optional<StoredNetwork>& stored)
    : facilities_(facilities), placement_(placement) {
  if (placement_.group == nullptr) return;
  if (!stored && (wanted() == nullptr || have_own_networks(*placement_.group, facilities.drivers.rows()))) return;
  create(stored);
  is_restored_ = network_->is_up();
  if (network_->is_up()) placement_.alloc.network_status = network_->status();
  pass_on_requests(turn);
}

void GroupNetwork::create(const std::optional<StoredNetwork>& stored) {
  network_ = std::make_unique<AllocNetwork>(facilities_.calls, facilities_.cni, placement_.alloc.id, stored);
}

const model::NetworkResource* GroupNetwork::wanted() const { return own_network(*placement_.group); }

bool GroupNetwork::has_holding_driver(const model::Task& task) const {
  const drivers::Row* const row = facilities_.drivers.rows().find(task.driver);
  return row != nullptr && (row->abilities.group_networks || row->abilities.holds_networks);
}

// Returns the first task, by name, whose driver must own the namespace, or null.
const model::Task* GroupNetwork::holder() const {
  const model::Task* first = nullptr;
  for (const model::Task& task : placement_.group->tasks)
    if (has_holding_driver(task) && (first == nullptr || task.name < first->name)) first = &task;
  return first;
}

// The requests stay pending while a driver that may be the holder is still unknown.
void GroupNetwork::pass_on_requests(Turn& turn) {
  const auto is_unknown = [&](const model::Task& task) {
    return facilities_.drivers.rows().find(task.driver) == nullptr;
  };
  if (facilities_.drivers.awaits_plugins() && std::ranges::any_of(placement_.group->tasks, is_unknown)) return;
  tell_holder(turn, network_->take_hold(), network_->take_release());
}

bool GroupNetwork::admits_tasks() const {
  if (!is_ready()) return false;
  if (!is_restored_) return true;
  const bool is_held = std::ranges::any_of(placement_.group->tasks, [&](const model::Task& task) {
    return has_holding_driver(task) && facilities_.drivers.has(task.driver);
  });
  return check_ && check_->has_passed() && !(is_held && network_->awaits_holder());
}

bool GroupNetwork::waits_for_plugins() const {
  if (wanted() == nullptr) return false;
  const bool is_up = network_ && network_->is_up();
  return !facilities_.cni.judged() || (!is_up && waits_for_consul_dns(*placement_.group, facilities_.node.get()));
}

std::optional<std::string> GroupNetwork::advance(Turn& turn, Demand demand) {
  const bool makes = demand == Demand::make && wanted() != nullptr && !waits_for_plugins();
  if (!network_ && makes && facilities_.cni.offers(wanted()->mode)) create(std::nullopt);
  if (!network_) return std::nullopt;
  advance_check(turn);
  std::optional<std::string> failure = network_->take_failure();
  if (demand == Demand::remove)
    network_->remove(turn);
  else if (makes && !network_->is_up() && !failure)
    failure = make(turn);
  pass_on_requests(turn);
  if (network_->is_up()) placement_.alloc.network_status = network_->status();
  return failure;
}

void GroupNetwork::advance_check(Turn& turn) {
  if (network_->is_up()) is_broken_ = false;
  is_restored_ = is_restored_ && network_->is_up() && wanted() != nullptr;
  if (!is_restored_) return check_.reset();
  if (check_ && check_->fault()) {
    network_->lose(turn, *check_->fault());
    is_broken_ = true;
    is_restored_ = false;
  }
  if (check_ || !facilities_.cni.judged()) return;
  const StoredNetwork made = *network_->stored();
  AllocNetwork::Plan plan = plan_for(made.config);
  check_ = std::make_unique<NetworkCheck>(
      turn, facilities_.calls, facilities_.cni, parse_cni_network(made.config).value_or(CniNetwork{}),
      CniAttachment{placement_.alloc.id, made.path, std::move(plan.port_mappings), std::move(plan.args), made.result});
}

AllocNetwork::Plan GroupNetwork::plan_for(std::string config) const {
  const CniHost& cni = facilities_.cni;
  const model::NetworkResource& network = *wanted();
  const auto& tasks = placement_.group->tasks;
  AllocNetwork::Plan plan;
  plan.config = std::move(config);
  plan.port_mappings = port_mappings(placement_.alloc.allocated_resources, cni.maps_by_address());
  plan.args = plugin_arguments(network, TaskEnv(group_place(place_of(facilities_, placement_, tasks.front()))));
  plan.is_held = holder() != nullptr;
  if (network.mode == "bridge") {
    plan.bridge = cni.bridge().name;
    plan.subnet = cni.bridge().subnet;
    plan.subnet_ipv6 = cni.bridge().subnet_ipv6;
  }
  return plan;
}

std::optional<std::string> GroupNetwork::make(Turn& turn) {
  const auto config = facilities_.cni.network(wanted()->mode);
  if (!config) return "no CNI network config found for \"" + wanted()->mode + '"';
  for (const model::Task& task : placement_.group->tasks)
    if (has_holding_driver(task) && task.driver != holder()->driver)
      return "tasks " + holder()->name + " and " + task.name +
             " want to initiate networking but only one driver can do so";
  AllocNetwork::Plan plan = plan_for(*config);
  add_transparent_proxy(place_of(facilities_, placement_, placement_.group->tasks.front()), plan);
  network_->make(turn, plan);
  return std::nullopt;
}

void GroupNetwork::release_driver(Turn& turn) {
  if (wanted() != nullptr) tell_holder(turn, false, true);
}

void GroupNetwork::tell_holder(Turn& turn, bool holds, bool releases) {
  const model::Task* const holder = this->holder();
  if (holder == nullptr || (!holds && !releases)) return;
  facilities_.drivers.use(turn, holder->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    if (releases) driver.release_network(turn.now, placement_.alloc.id, out);
    if (holds)
      driver.hold_network(turn.now,
                          {.alloc = placement_.alloc,
                           .hostname = hostname_of(place_of(facilities_, placement_, *holder)),
                           .alloc_dir = facilities_.config.alloc_dir + '/' + placement_.alloc.id},
                          out);
  });
}

void GroupNetwork::held(Turn& turn, const drivers::NetworkHeld& held) {
  if (network_) network_->held(turn, held);
}

void GroupNetwork::wake(Turn& turn) {
  if (network_) network_->wake(turn);
}

void GroupNetwork::mark_saved() {
  if (network_) network_->mark_saved();
}

void GroupNetwork::persisted(Turn& turn) {
  if (network_ && !network_->has_changes()) network_->persisted(turn);
}

}  // namespace core::client

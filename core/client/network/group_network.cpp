#include "core/client/network/group_network.hpp"

#include <algorithm>

#include "core/client/network/cni_host.hpp"
#include "core/client/node/drivers.hpp"

namespace core::client {
namespace {

bool is_own_mode(std::string_view mode) { return mode == "bridge" || mode == "none" || mode.starts_with("cni/"); }

// Its driver holds the group's namespace, and can make a network where the host cannot.
bool has_holding_driver(const model::Task& task) {
  const drivers::Row* const row = drivers::find_row(task.driver);
  return row != nullptr && row->abilities.group_networks;
}

// TCP and UDP both: a job does not say which it is.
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

}  // namespace

GroupNetwork::GroupNetwork(Turn& turn, const Facilities& facilities, Placement& placement,
                           const std::optional<StoredNetwork>& stored)
    : facilities_(facilities), placement_(placement) {
  if (placement_.group == nullptr) return;
  if (!stored && (wanted() == nullptr || std::ranges::all_of(placement_.group->tasks, has_holding_driver))) return;
  create(stored);
  if (network_->is_up()) placement_.alloc.network_status = network_->status();
  tell_holder(turn, network_->take_hold(), network_->take_release());
}

void GroupNetwork::create(const std::optional<StoredNetwork>& stored) {
  network_ = std::make_unique<AllocNetwork>(facilities_.calls, facilities_.cni, placement_.alloc.id, stored);
}

const model::NetworkResource* GroupNetwork::wanted() const {
  const auto& networks = placement_.group->networks;
  return !networks.empty() && is_own_mode(networks.front().mode) ? &networks.front() : nullptr;
}

bool GroupNetwork::waits_for_plugins() const { return wanted() != nullptr && !facilities_.cni.judged(); }

std::string GroupNetwork::hostname(const TaskEnv& env) const {
  return wanted() == nullptr ? "" : env.interpolate(wanted()->hostname);
}

std::optional<std::string> GroupNetwork::advance(Turn& turn, Demand demand) {
  const bool makes = demand == Demand::make && wanted() != nullptr && facilities_.cni.judged();
  if (!network_ && makes && facilities_.cni.offers(wanted()->mode)) create(std::nullopt);
  if (!network_) return std::nullopt;
  std::optional<std::string> failure = network_->take_failure();
  if (demand == Demand::remove)
    network_->remove(turn);
  else if (makes && !network_->is_up() && !failure)
    failure = make(turn);
  tell_holder(turn, network_->take_hold(), network_->take_release());
  if (network_->is_up()) placement_.alloc.network_status = network_->status();
  return failure;
}

std::optional<std::string> GroupNetwork::make(Turn& turn) {
  const CniHost& cni = facilities_.cni;
  const model::NetworkResource& network = *wanted();
  const auto& tasks = placement_.group->tasks;
  const auto config = cni.network(network.mode);
  if (!config) return "no CNI network config found for \"" + network.mode + '"';
  AllocNetwork::Plan plan{.config = *config,
                          .bridge = {},
                          .subnet = {},
                          .port_mappings = port_mappings(placement_.alloc.allocated_resources, cni.maps_by_address()),
                          .args = {},
                          .is_held = std::ranges::any_of(tasks, has_holding_driver)};
  if (network.mode == "bridge") {
    plan.bridge = cni.bridge().name;
    plan.subnet = cni.bridge().subnet;
  }
  if (network.cni) {
    const TaskEnv env(place_of(facilities_, placement_, *std::ranges::min_element(tasks, {}, &model::Task::name)));
    for (const auto& [name, value] : network.cni->args) plan.args[name] = env.interpolate(value);
  }
  network_->make(turn, plan);
  return std::nullopt;
}

void GroupNetwork::release_driver(Turn& turn) {
  if (wanted() != nullptr) tell_holder(turn, false, true);
}

void GroupNetwork::tell_holder(Turn& turn, bool holds, bool releases) {
  const model::Task* holder = nullptr;  // the first by name
  for (const model::Task& task : placement_.group->tasks)
    if (has_holding_driver(task) && (holder == nullptr || task.name < holder->name)) holder = &task;
  if (holder == nullptr || (!holds && !releases)) return;
  facilities_.drivers.use(turn, holder->driver, [&](drivers::Driver& driver, drivers::Out& out) {
    if (releases) driver.release_network(turn.now, placement_.alloc.id, out);
    if (holds)
      driver.hold_network(turn.now,
                          {.alloc = placement_.alloc,
                           .hostname = hostname(TaskEnv(place_of(facilities_, placement_, *holder))),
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

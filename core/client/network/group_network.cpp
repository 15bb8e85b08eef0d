// When an allocation has a network of its own, what it is made of, and what its tasks know of it.
#include <algorithm>

#include "core/client/alloc/alloc_runner.hpp"

namespace core::client {
namespace {

bool is_own_mode(std::string_view mode) { return mode == "bridge" || mode == "none" || mode.starts_with("cni/"); }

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

const model::NetworkResource* AllocRunner::own_network() const {
  const bool is_own = group_ != nullptr && !group_->networks.empty() && is_own_mode(group_->networks.front().mode);
  return is_own ? &group_->networks.front() : nullptr;
}

// Others can have a network made by their driver.
bool AllocRunner::has_task_of_host() const {
  return std::ranges::any_of(group_->tasks, [](const model::Task& task) {
    const drivers::Row* const row = drivers::find_row(task.driver);
    return row == nullptr || !row->abilities.group_networks;
  });
}

bool AllocRunner::none_runs() const {
  return std::ranges::all_of(tasks_, [](const auto& entry) {
    const Task& task = entry.second;
    return task.runner.dead() || task.runner.waiting() || task.runner.rests() || task.waits_for_network;
  });
}

void AllocRunner::find_network(Turn& turn, const StoredTasks* stored) {
  const bool was_made = stored != nullptr && stored->network;
  if (!was_made && (own_network() == nullptr || !has_task_of_host())) return;
  network_ = std::make_unique<AllocNetwork>(alloc_.id);
  if (was_made) network_->restore(*stored->network);
  if (network_->is_up()) alloc_.network_status = network_->status();
  settle_holder(turn);
}

/// True when something follows from it for the tasks.
bool AllocRunner::settle_network(Turn& turn) {
  // One that is left in parts is not touched while a task may run in it.
  const bool may_begin = dir_made_ && !tasks_ended() && none_runs() && turn.cni.judged();
  if (!network_ && may_begin && own_network() != nullptr && turn.cni.offers(own_network()->mode))
    network_ = std::make_unique<AllocNetwork>(alloc_.id);
  if (!network_) return false;
  if (tasks_ended())
    network_->remove(turn);
  else if (may_begin && !network_->is_up())
    make_network(turn);
  settle_holder(turn);
  if (network_->take_changed()) network_unsaved_ = needs_write_ = true;
  if (network_->is_up()) alloc_.network_status = network_->status();
  if (network_->is_up())
    for (auto& [name, task] : tasks_)
      if (std::exchange(task.waits_for_network, false)) prepare(turn, name, task);
  if (const auto failure = network_->take_failure())
    return fail_setup(turn, "pre-run hook \"network\" failed: " + *failure);
  return false;
}

void AllocRunner::settle_holder(Turn& turn) {
  const bool holds = network_->take_hold();
  const bool releases = network_->take_release();
  for (const auto& [name, task] : tasks_) {
    const drivers::Row* const row = drivers::find_row(task.spec->driver);
    if (row == nullptr || !row->abilities.group_networks) continue;
    drivers::Driver* const driver = turn.drivers.find(task.spec->driver);
    drivers::Out out = turn.drivers.out(turn.out);
    if (releases) driver->release_network(turn.now, alloc_.id, out);
    if (holds)
      driver->hold_network(turn.now,
                           {.alloc = alloc_,
                            .hostname = hostname(TaskEnv(place_of(turn, task))),
                            .alloc_dir = turn.config.alloc_dir + '/' + alloc_.id},
                           out);
    return;
  }
}

void AllocRunner::network_held(Turn& turn, const drivers::NetworkHeld& held) {
  if (network_) network_->held(turn, held);
  settle(turn);
}

void AllocRunner::make_network(Turn& turn) {
  const model::NetworkResource* const wanted = own_network();
  if (wanted == nullptr || !turn.cni.judged()) return;
  const auto config = turn.cni.network(wanted->mode);
  if (!config) {
    fail_setup(turn, "pre-run hook \"network\" failed: no CNI network config found for \"" + wanted->mode + '"');
    return;
  }
  AllocNetwork::Plan plan{.config = *config,
                          .bridge = {},
                          .subnet = {},
                          .port_mappings = port_mappings(alloc_.allocated_resources, turn.cni.maps_by_address()),
                          .args = {},
                          .is_held = std::ranges::any_of(group_->tasks, [](const model::Task& task) {
                            const drivers::Row* const row = drivers::find_row(task.driver);
                            return row != nullptr && row->abilities.group_networks;
                          })};
  if (wanted->mode == "bridge") {
    plan.bridge = turn.cni.bridge().name;
    plan.subnet = turn.cni.bridge().subnet;
  }
  if (wanted->cni) {
    const TaskEnv env(place_of(turn, tasks_.begin()->second));
    for (const auto& [name, value] : wanted->cni->args) plan.args[name] = env.interpolate(value);
  }
  network_->make(turn, plan);
}

bool AllocRunner::fail_setup(Turn& turn, const std::string& why) {
  for (auto& [name, task] : tasks_)
    if (!task.runner.dead()) feed(turn, name, task, TaskRunner::SetupFailed{"failed to setup alloc: " + why});
  return true;
}

std::string AllocRunner::hostname(const TaskEnv& env) const {
  const model::NetworkResource* const network = own_network();
  return network == nullptr ? "" : env.interpolate(network->hostname);
}

}  // namespace core::client

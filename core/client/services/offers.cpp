#include "core/client/services/offers.hpp"

#include <algorithm>

#include "core/client/alloc/lifecycle.hpp"
#include "core/client/services/services.hpp"
#include "core/model/serving.hpp"

namespace core::client {
namespace {

bool offers_any(const AllocRunner& runner) {
  return runner.is_running() && !runner.is_told_to_stop() && !runner.alloc().client_terminal();
}

bool offers_group(const AllocRunner& runner) {
  bool any_lives = false;
  bool waits_for_servers = false;
  for (const auto& [name, task] : runner.tasks().all()) {
    if (task.runner().restarts_with_group()) return false;
    any_lives = any_lives || (!task.is_dead() && !is_poststop(task.spec()));
    waits_for_servers = waits_for_servers || task.runner().waits_for_servers();
  }
  // Do not register group services while restored tasks wait for the servers. After a reboot the allocation may have
  // been replaced, in which case its tasks never start again.
  return any_lives && (runner.tasks().is_any_running() || (runner.has_network() && !waits_for_servers));
}

// The checks are applied later: by add_instances(), or by Consul, which runs them only for registered services.
bool is_withheld(const model::Service& service, const model::Allocation& alloc) {
  return service.only_serving && model::serving_if_reachable(alloc) == model::Serving::tasks_not_running;
}

void offer_listed(const TaskPlace& place, const std::vector<model::Service>& services, const std::string& workload,
                  Offer offer) {
  const auto is_left_out = [&](const model::Service& service) { return is_withheld(service, place.alloc); };
  if (std::ranges::none_of(services, is_left_out)) return offer(place, services, workload);
  std::vector<model::Service> listed = services;
  std::erase_if(listed, is_left_out);
  offer(place, listed, workload);
}

}  // namespace

bool is_up(const Task& task) { return task.is_running() && !task.runner().is_ending(); }

void for_each_offer(const AllocRunner& runner, Offer offer) {
  if (!offers_any(runner)) return;
  for (const auto& [name, task] : runner.tasks().all()) {
    if (is_up(task)) offer_listed(task.place(), task.spec().services, name, offer);
  }
  if (!offers_group(runner)) return;
  const TaskPlace place = runner.tasks().place_of_group();
  offer_listed(place, place.group.services, "group-" + place.group.name, offer);
}

bool offers_all(const AllocRunner& runner) {
  return offers_any(runner) && offers_group(runner) && std::ranges::all_of(runner.tasks().all(), [](const auto& entry) {
           return entry.second.is_running() == is_up(entry.second);
         });
}

std::optional<WallTime> run_of(const AllocRunner& runner, const std::string& task) {
  const bool is_named = runner.tasks().all().contains(task);
  std::optional<WallTime> out;
  for (const auto& [name, one] : runner.tasks().all()) {
    if ((is_named ? name != task : !has_hook(one.spec(), "")) || one.is_dead()) continue;
    if (!is_up(one)) return std::nullopt;
    out = std::max(out.value_or(WallTime{}), one.runner().state().started_at);
  }
  return out;
}

std::vector<model::ServiceInstance> service_instances_of(const AllocRunner& runner) {
  std::vector<model::ServiceInstance> out;
  for_each_offer(runner, [&](const TaskPlace& place, const std::vector<model::Service>& services,
                             const std::string& workload) { add_instances(place, services, workload, out); });
  for (model::ServiceInstance& instance : out)
    instance.while_pending = runner.alloc().client_status == model::ClientStatus::pending;
  return out;
}

// As in Nomad, checks run from the creation of the allocation directory until the allocation stops, so they fail while
// a task restarts.
std::vector<Check> checks_of(const AllocRunner& runner, const std::string& agent_version) {
  std::vector<Check> out;
  if (!runner.is_running() || runner.is_told_to_stop()) return out;
  const auto& tasks = runner.tasks().all();
  const TaskPlace of_group = runner.tasks().place_of_group();
  add_checks(of_group, of_group.group.services, "", agent_version, out);
  for (const auto& [name, task] : tasks)
    if (!task.is_dead() && !is_poststop(task.spec()))
      add_checks(task.place(), task.spec().services, name, agent_version, out);
  tell_apart(out);
  return out;
}

}  // namespace core::client

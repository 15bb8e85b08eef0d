// In network modes bridge and none, a group's tasks share the network of a pause container. That container publishes
// the group's ports, is created for the first task, and is removed after the last.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/drivers/engine/containers.hpp"

namespace core::drivers::engine {

// Returns true if all tasks whose namespaces this container joins are running. Otherwise the container waits for up to
// a minute and then fails to start. The timeout is extended while the other task is fetching its image or its state is
// unknown.
bool Containers::has_joined_tasks(Turn& turn, Life& life) {
  constexpr Duration pause = 250ms;
  constexpr Duration timeout = 1min;
  for (const std::string& task : life.plan.creation.joined_tasks) {
    const Life* const other = find({life.plan.key.alloc_id, task});
    if (other != nullptr && other->stage == Stage::runs) continue;
    const bool is_coming = other != nullptr && (other->stage == Stage::prepares || other->stage == Stage::adrift);
    if (is_coming || life.joins_until == Instant::never()) life.joins_until = turn.now.instant + timeout;
    if (life.killed)
      refuse(turn, life, "the task was killed before it started", false);
    else if (life.joins_until <= turn.now.instant)
      refuse(turn, life, fmt::format("cannot join task \"{}\": the task is not running", task), true);
    else
      again(turn, life, pause, &Containers::create);
    return false;
  }
  return true;
}

// Returns true if the task's container can be created now. Otherwise the task waits for the group's network, or fails
// to start if the task was killed or the shared network container has exited.
bool Containers::has_network(Turn& turn, Life& life) {
  if (!life.plan.network_image) return true;
  life.joins_network = true;
  const world::TaskKey key{life.plan.key.alloc_id, ""};
  Life* const network = find(key);
  if (network != nullptr && network->stage == Stage::runs) return true;
  if (life.plan.creation.network_is_held && (network == nullptr || network->stage == Stage::ended)) {
    refuse(turn, life, "the group's network container has exited", true);
    return false;
  }
  if (life.killed) {
    refuse(turn, life, "the task was killed before it started", false);
    return false;
  }
  life.waits_for_network = true;
  if (network != nullptr && network->stage != Stage::ended) return false;
  Plan plan;
  plan.key = key;
  plan.image = *life.plan.network_image;
  plan.creation.body = *life.plan.creation.group_network;
  plan.logs.disabled = true;
  // The container may exist from before an agent restart, with tasks still using it.
  Life& made = add(turn, std::move(plan));
  made.stage = Stage::adrift;
  look(turn, made);
  return false;
}

// The network container may exist from before an agent restart.
void Containers::hold_network(Turn& turn, Plan plan) {
  plan.holds_network = true;
  Life& life = add(turn, std::move(plan));
  life.stage = Stage::adrift;
  look(turn, life);
}

void Containers::release_network(Turn& turn, const std::string& alloc_id) {
  const world::TaskKey key{alloc_id, ""};
  if (Life* const life = find(key)) life->plan.holds_network = false;
  forget(turn, key);
}

void Containers::on_held(Turn& turn, Life& life, const Answer& answer) {
  const std::int64_t pid = succeeded(answer) ? number_at(body_of(answer), "/State/Pid") : 0;
  turn.out.news.emplace_back(
      NetworkHeld{.alloc_id = life.plan.key.alloc_id,
                  .pid = pid,
                  .is_new = life.is_new_network,
                  .error = pid == 0 ? "the network container is not running: " + reason(answer) : ""});
}

void Containers::not_held(Turn& turn, const Life& life, const std::string& why) {
  if (life.plan.holds_network)
    turn.out.news.emplace_back(NetworkHeld{.alloc_id = life.plan.key.alloc_id, .error = why});
}

void Containers::begin_network(Turn& turn, Life& life) {
  life.is_new_network = true;
  life.stage = Stage::prepares;
  life.due = life.lost_at = Instant::never();
  life.predecessor = std::exchange(life.id, {});
  prepare(turn, life);
}

void Containers::on_network(Turn& turn, const std::string& alloc_id) {
  std::vector<world::TaskKey> waiting;
  for (const auto& [key, life] : lives_)
    if (key.alloc_id == alloc_id && life.waits_for_network) waiting.push_back(key);
  for (const world::TaskKey& key : waiting) {
    Life& life = lives_.at(key);
    life.waits_for_network = false;
    create(turn, life);
  }
}

void Containers::on_no_network(Turn& turn, const std::string& alloc_id, const Refused& why) {
  std::vector<world::TaskKey> waiting;
  for (const auto& [key, life] : lives_)
    if (key.alloc_id == alloc_id && life.waits_for_network) waiting.push_back(key);
  for (const world::TaskKey& key : waiting)
    if (Life* const life = find(key); life != nullptr)
      refuse(turn, *life, "failed to create the group network: " + why.error, why.recoverable);
}

// Removes the network container after its last task has left.
void Containers::leave_network(Turn& turn, const world::TaskKey& key, bool joined) {
  if (!joined || key.task.empty()) return;
  if (const Life* const network = find({key.alloc_id, ""}); network != nullptr && network->plan.holds_network) return;
  if (std::ranges::any_of(lives_, [&](const auto& each) {
        return each.first.alloc_id == key.alloc_id && !each.first.task.empty() && each.second.joins_network;
      }))
    return;
  const world::TaskKey network{key.alloc_id, ""};
  if (find(network) != nullptr)
    forget(turn, network);
  else
    removals_.remove_pending(turn, container_name(network));
}

// Task events go to the client. Events of a network container go to the tasks that wait for it.
void Containers::tell(Turn& turn, News news) {
  const auto network_of = [](const auto& what) -> std::optional<std::string> {
    if constexpr (requires { what.key; })
      if (what.key.task.empty()) return what.key.alloc_id;
    return {};
  };
  const auto alloc_id = base::visit(network_of, news);
  Life* const holder = alloc_id ? find({*alloc_id, ""}) : nullptr;
  if (!alloc_id) {
    turn.out.news.push_back(std::move(news));
  } else if (base::holds_alternative<world::TaskStarted>(news)) {
    if (holder != nullptr && holder->plan.holds_network)
      ask_aside(turn, *holder, api_.request("GET", target(*holder, "/json")), &Containers::on_held);
    on_network(turn, *alloc_id);
  } else if (const auto* refused = base::get_if<NotStarted>(&news)) {
    on_no_network(turn, *alloc_id, refused->why);
  } else {
    on_no_network(turn, *alloc_id, Refused{.error = "the network container exited", .recoverable = true});
  }
}

}  // namespace core::drivers::engine

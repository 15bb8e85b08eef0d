#include "io-sim/host.hpp"

#include <algorithm>
#include <utility>

namespace io_sim {

Host::Host(World& world, NodeId node, Machinery machinery) : machinery_(std::move(machinery)), link_(world, node) {}

std::size_t Host::running() const {
  return static_cast<std::size_t>(std::ranges::count_if(tasks(), [](const auto& each) { return !each.second.ended; }));
}

void Host::kill_for_memory(const core::world::TaskKey& key) {
  const Task* const task = tasks_.running(key);
  if (task == nullptr) return;
  if (task->is_container())
    engine_.kill_for_memory(task->handle.container);
  else
    tasks_.kill_for_memory(key);
}

void Host::set_check_failure(Task& task, CheckFailure failure) {
  task.life.check_failure = failure;
  if (task.is_container()) engine_.engine()->set_check_failure(task.handle.container, failure);
}

void Host::fail_checks(const std::string& alloc_id, core::Duration flaps_every) {
  for (auto& [key, task] : tasks_.all())
    if (key.alloc_id == alloc_id && !task.ended)
      set_check_failure(task, {.from = link_.now() - task.runs_since, .flaps_every = flaps_every});
}

void Host::recover_checks(const std::string& alloc_id) {
  for (auto& [key, task] : tasks_.all()) {
    if (task.ended || !task.life.check_failure || (!alloc_id.empty() && key.alloc_id != alloc_id)) continue;
    CheckFailure failure = *task.life.check_failure;
    failure.to = std::min(failure.to, link_.now() - task.runs_since);
    set_check_failure(task, failure);
  }
}

void Host::agent_ended() {
  link_.agent_ended();
  artifacts_.agent_ended();
  sessions_.agent_ended();
  engine_.agent_ended();
  sockets_ = {};
  dns_.agent_ended();
  plugins_.agent_ended();
}

void Host::lose_data() {
  files_.clear();
  tasks_.lose_records();
}

void Host::lose_power(Engine::Ending containers) {
  engine_.stop(containers == Engine::Ending::shut_down ? Engine::Ending::machine_shut_down : containers);
  if (containers == Engine::Ending::shut_down) tasks_.shut_down();
  tasks_.lose_power();
  plugins_.lose_power();
  dns_.lose_power();
  packet_filter_.lose_power();
  networks_.all().clear();
  volumes_.lose_power();
  files_.lose_memory();
}

void Host::replace() {
  lose_power();
  engine_.replace();
  tasks_.forget_all();
  files_.clear();
}

}  // namespace io_sim

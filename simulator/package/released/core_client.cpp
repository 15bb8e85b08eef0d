// Functions of core_client that only programs of earlier releases call.
#include "core/client/alloc/alloc_runner.hpp"
#include "core/client/servers/queries.hpp"
#include "core/client/services/consul_sync.hpp"
#include "core/client/task/secret_filter.hpp"
#include "core/client/task/secret_references.hpp"

namespace core::client {
namespace {

SecretFilter filter_of_secrets(const TaskEnv& env) {
  SecretFilter filter;
  for (const auto& [name, value] : env.added().secrets) filter.add(value);
  return filter;
}

}  // namespace

std::string without_secret_values(const TaskEnv& env, std::string message) {
  return filter_of_secrets(env).apply(std::move(message));
}

model::TaskEvent without_secret_values(const TaskEnv& env, model::TaskEvent event) {
  return filter_of_secrets(env).apply(std::move(event));
}

void RestartTracker::set_policy(model::RestartPolicy policy) { set_policy(std::move(policy), on_success_); }

bool Task::waits_for_network() const { return waits_to_prepare(); }

bool Task::network_ready(Turn& turn) { return prepare_if_possible(turn); }

bool AllocTasks::kill_next(Turn& turn, bool poststop_too, bool skip_delay) {
  return kill_next(turn, poststop_too, TaskRunner::KillRequested{.no_shutdown_delay = skip_delay});
}

AllocFolder::AllocFolder(const Facilities& facilities, const Placement& placement, AllocTasks& tasks, bool exists)
    : facilities_(facilities), placement_(placement), tasks_(tasks), boot_id_(facilities.boot_id) {
  if (exists) state_ = Present{};
}

template <class>
void AllocFolder::made(Turn& turn, const std::string& error) {
  made(turn, world::AllocDirMade{placement_.alloc.id, error});
}
template void AllocFolder::made(Turn&, const std::string&);

void AllocFolder::stop_migration() {
  if (is_migrating()) stop();
}

template <class>
void AllocRunner::folder_made(Turn& turn, const std::string& error) {
  folder_made(turn, world::AllocDirMade{placement_.alloc.id, error});
}
template void AllocRunner::folder_made(Turn&, const std::string&);

Queries::Queries(Calls& calls, const ServerLink& link) : link_(link), calls_(calls) {}

void ConsulSync::read_often(Turn& turn, bool often) {
  if (link_.get() != nullptr) link_.get()->watch_results(turn.now, often);
}

}  // namespace core::client

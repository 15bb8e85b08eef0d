#include "simulator/rules/tasks/task_secrets.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "io-sim/host/secret_providers.hpp"
#include "simulator/rules/jobs/kill_causes.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {
namespace {

// The handle of an external driver's task contains its environment, and the plugin needs it to recover the task.
bool holds_external_handle(const std::string& path, const core::client::Client& client) {
  return path.contains("/tasks-") && std::ranges::any_of(client.allocs(), [&](const core::model::Allocation* alloc) {
           return path.contains(alloc->id) &&
                  std::ranges::any_of(promises::spec_of(*alloc).tasks, promises::has_external_driver);
         });
}

// Returns the violation, or an empty string.
std::string misplaced_secret_in(const core::world::Effect& effect, const core::client::Client& client) {
  if (const auto* const logged = core::base::get_if<core::world::Logged>(&effect)) {
    const auto has_password = [](const core::world::LogField& field) {
      return field.value.contains(io_sim::secret_mark);
    };
    if (judged(logged->message.contains(io_sim::secret_mark) || std::ranges::any_of(logged->fields, has_password)))
      return fmt::format("log line \"{}\" contains a password", logged->message);
  }
  if (const auto* const batch = core::base::get_if<core::world::DiskBatch>(&effect))
    for (const core::world::DiskOp& operation : batch->ops)
      if (const auto* const write = core::base::get_if<core::world::WriteAt>(&operation);
          write != nullptr && write->bytes.contains(io_sim::secret_mark) && !holds_external_handle(write->path, client))
        return "a password is written to " + write->path;
  if (const auto* const file = core::base::get_if<core::world::WriteTaskFile>(&effect);
      file != nullptr && file->bytes.contains("${secret."))
    return file->path + " was written with an unresolved secret reference";
  return "";
}

bool is_password_of(const core::model::Secret& secret, const core::model::Allocation& alloc, const std::string& value) {
  if (secret.provider == "nomad") return value.starts_with(io_sim::secret_mark);
  return value == (secret.provider == "vault" ? "simulated" : io_sim::provided_password(alloc.job_id, secret.path));
}

}  // namespace

TaskSecrets::TaskSecrets(const Cluster& cluster, coverage::Coverage& coverage)
    : cluster_(cluster), coverage_(coverage), has_secrets_(cluster.size()) {}

std::optional<Violation> TaskSecrets::saw(NodeId node, TrueTime at, const core::world::Effects& effects) {
  for (const core::world::Effect& effect : effects) {
    if (const auto* const program = core::base::get_if<core::world::RunProgram>(&effect);
        program != nullptr && program->argv.size() > 2 && program->argv.front().ends_with("/secrets/sim"))
      has_secrets_[node] = true;
    if (!has_secrets_[node]) continue;
    if (const std::string what = misplaced_secret_in(effect, *cluster_.agent(node)->client()); !what.empty())
      return violation(node, at, what);
  }
  return std::nullopt;
}

std::optional<Violation> TaskSecrets::launching(NodeId node, TrueTime at, const core::model::Allocation& alloc,
                                                const io_sim::Launch& launch) {
  const core::model::TaskGroup* const group = alloc.job ? alloc.job->find_group(alloc.task_group) : nullptr;
  const core::model::Task* const task = group == nullptr ? nullptr : group->find_task(launch.key.task);
  if (task == nullptr || task->secrets.empty()) return std::nullopt;
  coverage_.reached("a task started with secrets");
  if (std::ranges::count(task->secrets, "sim", &core::model::Secret::provider) == 0) return std::nullopt;
  for (const auto& [name, value] : launch.env) {
    const auto found = task->env.find(name);
    const std::string written = found == task->env.end() ? "" : found->second;
    bool is_right = written.contains("${secret.") || !value.contains(io_sim::secret_mark);
    for (const core::model::Secret& secret : task->secrets)
      if (written == "${secret." + secret.name + ".password}") is_right = is_password_of(secret, alloc, value);
    if (!is_right)
      return violation(node, at, fmt::format("task {} of {} starts with {}={}", task->name, alloc.name, name, value));
  }
  return std::nullopt;
}

Violation TaskSecrets::violation(NodeId node, TrueTime at, const std::string& what) const {
  return {"SECRETS", at, fmt::format("on {}: {}", cluster_.name(node), what), node};
}

}  // namespace simulator::checkers

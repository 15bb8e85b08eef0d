#include "simulator/rules/tasks/undisturbed.hpp"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/template/reads.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator::checkers {

// Whether the template should never be rendered again. Returns false when in doubt.
bool Undisturbed::is_constant(const core::model::Template& spec, const Task& task) const {
  const std::string& text = spec.embedded_tmpl;
  if (spec.once) return true;
  const auto reads = core::templates::find_reads(text, spec.left_delim, spec.right_delim);
  if (!spec.source_path.empty() || reads.has_unknown_services || !reads.services.empty() ||
      reads.calls_any(
          "nomadVar nomadVarExists nomadVarList nomadVarListSafe ls safeLs tree safeTree datacenters caLeaf "
          "caRoots file env mustEnv envOrDefault sprig_env sprig_expandenv sockaddr"))
    return false;
  if (reads.calls_any("key keyExists keyOrDefault") && cluster_.world().consul_key_changes != 0) return false;
  if (text.contains("database/") && task.vault_tokens.size() != 1) return false;
  // Of the simulated Vault's secrets, only those with "database/" or "/lasting" in their path stay constant.
  const bool reads_vault = reads.calls_any("secret secrets pkiCert");
  return !reads_vault || text.contains("database/") || text.contains("/lasting");
}

std::optional<std::string> Undisturbed::judge(NodeId node, const core::world::WriteTaskFile& write) {
  const io_sim::Host& host = cluster_.world().host(node);
  Task& task = tasks_[write.key];
  if (write.path.ends_with("/secrets/vault_token")) task.vault_tokens.insert(write.bytes);
  const auto process = host.tasks().find(write.key);
  if (process == host.tasks().end() || process->second.ended) {
    task.life = cluster_.world().life(node);
    return std::nullopt;
  }
  const core::model::Allocation* const alloc = cluster_.agent(node)->client()->alloc(write.key.alloc_id);
  const auto* const group = alloc != nullptr && alloc->job ? alloc->job->find_group(alloc->task_group) : nullptr;
  const core::model::Task* const spec = group == nullptr ? nullptr : group->find_task(write.key.task);
  const auto file = host.files().find({write.key.alloc_id, write.path});
  if (spec == nullptr || file == host.files().end() || excused("a write failed", task.has_failed_write))
    return std::nullopt;
  const auto wrong = [&](const char* what) { return fmt::format("{} of {} {}", write.path, alloc->name, what); };
  if (file->second == write.bytes) return wrong("was rewritten with the same contents while its task was running");
  for (const core::model::Template& one : spec->templates)
    if (spec->name + '/' + one.dest_path == write.path && is_constant(one, task))
      return wrong("was rewritten while its task was running, although its inputs have not changed");
  return std::nullopt;
}

std::optional<Violation> Undisturbed::saw(NodeId node, TrueTime at, const core::world::Event& event,
                                          const core::world::Effects& effects) {
  if (const auto* const written = core::base::get_if<core::world::TaskFileWritten>(&event))
    if (const auto open = open_writes_.extract({node, written->token}); open && !written->error.empty())
      tasks_[open.mapped()].has_failed_write = true;
  for (const core::world::Effect& effect : effects) {
    if (const auto* const read = core::base::get_if<core::world::ReadTaskFile>(&effect))
      if (const auto task = tasks_.find(read->key);
          task != tasks_.end() && task->second.life != cluster_.world().life(node))
        coverage_.reached("a restarted agent took up the files of a running task");
    const auto* const write = core::base::get_if<core::world::WriteTaskFile>(&effect);
    if (write == nullptr) continue;
    open_writes_[{node, write->token}] = write->key;
    if (const auto wrong = judge(node, *write); judged(wrong.has_value()))
      return Violation{"UNDISTURBED", at, fmt::format("on {}: {}", cluster_.name(node), *wrong), node};
  }
  return std::nullopt;
}

}  // namespace simulator::checkers

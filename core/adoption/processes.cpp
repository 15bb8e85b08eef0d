#include "core/adoption/processes.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

namespace core::adoption {
namespace {

bool is_helper(const Process& process, std::string_view kind) {
  return process.argv.size() == (kind == executor ? 3 : 2) && process.argv[1] == kind;
}

// Engines name a container's cgroup "ID", "docker-ID.scope" or "libpod-ID.scope". Podman's monitor has its own.
bool is_in_cgroup(const Process& process, const std::string& name) {
  if (name.empty()) return false;
  for (const char* const before : {"/", "/docker-", "/libpod-"})
    for (const char* const after : {"\n", "/", ".scope\n", ".scope/"})
      if (process.cgroups.contains(before + name + after)) return true;
  return false;
}

std::set<std::int64_t> selected_pids(std::span<const Process> all, const Selection& selection) {
  std::multimap<std::int64_t, std::int64_t> children;
  std::vector<std::int64_t> open;
  std::set<std::int64_t> out;
  for (const Process& process : all) {
    children.emplace(process.parent, process.id.pid);
    const bool is_parent = std::ranges::count(selection.parents, process.id) > 0;
    if (!is_parent && !is_in_cgroup(process, selection.cgroup)) continue;
    if (!is_parent) out.insert(process.id.pid);
    open.push_back(process.id.pid);
  }
  while (!open.empty()) {
    const auto [first, last] = children.equal_range(open.back());
    open.pop_back();
    for (auto child = first; child != last; ++child)
      if (out.insert(child->second).second) open.push_back(child->second);
  }
  return out;
}

}  // namespace

bool is_nomad_helper(const Process& process) {
  return is_helper(process, executor) || is_helper(process, logmon) || is_helper(process, docker_logger);
}

std::vector<ProcessId> helpers_of(std::span<const Process> all, std::string_view kind, const std::string& alloc_dir,
                                  const world::TaskKey& key, const NomadTask& task) {
  const std::string own = fmt::format("/{}/", key.alloc_id);
  const auto is_of_task = [&](std::string_view file) {
    if (!file.starts_with(alloc_dir + own)) return false;
    file.remove_prefix(alloc_dir.size() + own.size());
    return file == key.task + "/executor.out" || file == fmt::format("alloc/logs/.{}.stdout.fifo", key.task) ||
           file.starts_with(fmt::format("alloc/logs/{}.stdout.", key.task));
  };
  const auto is_of_an_allocation = [](const std::string& file) {
    return file.contains("/alloc/logs/") || file.ends_with("/executor.out");
  };
  std::vector<ProcessId> out;
  for (const Process& process : all) {
    if (!is_helper(process, kind)) continue;
    // A helper closes its files when its task exits.
    const bool is_idle = process.id.pid == (kind == logmon ? task.logmon_pid : task.helper_pid) &&
                         std::ranges::none_of(process.open_files, is_of_an_allocation);
    if (is_idle || std::ranges::any_of(process.open_files, is_of_task)) out.push_back(process.id);
  }
  return out;
}

Selection selection_of(std::span<const Process> all, const std::string& alloc_dir, const world::TaskKey& key,
                       const NomadTask& task) {
  return {helpers_of(all, executor, alloc_dir, key, task), key.alloc_id + '.' + key.task, task.handle.pid};
}

std::vector<ProcessId> selected(std::span<const Process> all, const Selection& selection) {
  const std::set<std::int64_t> pids = selected_pids(all, selection);
  std::vector<ProcessId> out;
  for (const Process& process : all)
    if (pids.contains(process.id.pid)) out.push_back(process.id);
  return out;
}

std::vector<ProcessId> main_processes(std::span<const Process> all, const Selection& selection) {
  const std::set<std::int64_t> pids = selected_pids(all, selection);
  const bool has_main = pids.contains(selection.main_pid);
  std::vector<ProcessId> out;
  for (const Process& process : all)
    if (has_main ? process.id.pid == selection.main_pid
                 : pids.contains(process.id.pid) && !pids.contains(process.parent))
      out.push_back(process.id);
  return out;
}

bool has_exited_under_executor(std::span<const Process> all, const std::string& alloc_dir, const world::TaskKey& key,
                               const NomadTask& task) {
  if (task.state.state != model::TaskRunState::running || task.handle.pid == 0) return false;
  const Selection selection = selection_of(all, alloc_dir, key, task);
  return !selection.parents.empty() && !selected_pids(all, selection).contains(task.handle.pid);
}

}  // namespace core::adoption

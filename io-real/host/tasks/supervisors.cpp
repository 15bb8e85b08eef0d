#include "io-real/host/tasks/supervisors.hpp"

#include <algorithm>
#include <charconv>
#include <csignal>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/supervisor/supervise.hpp"
#include "io-real/host/system/fd.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

constexpr int supervisor_timeout_ms = 10'000;  // twice the longest time a supervisor needs to kill its task

bool is_below(const std::filesystem::path& path, const std::filesystem::path& folder) {
  return std::mismatch(folder.begin(), folder.end(), path.begin(), path.end()).first == folder.end();
}

}  // namespace

std::filesystem::path record_kept_by(std::int64_t pid) {
  const auto line = read_small_file("/proc/" + std::to_string(pid) + "/cmdline");
  if (!line) return {};
  std::string_view rest = *line;
  for (std::size_t at = 0; !rest.empty(); ++at) {
    const std::string_view argument = rest.substr(0, rest.find('\0'));
    if (at == 1 && argument != supervise_argument) return {};
    if (at == supervisor_record_argument) return argument;
    rest.remove_prefix(std::min(argument.size() + 1, rest.size()));
  }
  return {};
}

core::world::TasksFound find_tasks(const std::filesystem::path& state_dir, core::world::WorkToken token) {
  core::world::TasksFound found{.token = token};
  const auto processes = paths_in("/proc");
  if (processes.empty()) found.error = "failed to list the processes in /proc";
  for (const auto& folder : processes) {
    const std::string name = folder.filename();
    pid_t pid = 0;
    if (std::from_chars(name.data(), name.data() + name.size(), pid).ptr != name.data() + name.size()) continue;
    // Read the start time first, so that the handle matches no process if the PID is reused afterwards.
    const auto ticks = start_ticks(pid);
    const std::filesystem::path path = record_kept_by(pid);
    if (!ticks || path.empty() || !is_below(path, state_dir)) continue;
    const auto record = read_record(path);
    const std::filesystem::path task = path.parent_path();
    found.tasks.push_back({.key = {task.parent_path().filename(), task.filename()},
                           .supervisor = {pid, *ticks, boot_id()},
                           .recorded = !record || (*record && (*record)->supervisor.pid == pid)});
  }
  std::ranges::stable_sort(found.tasks, {}, &core::world::FoundTask::key);
  return found;
}

void kill_found_tasks(const std::vector<core::world::FoundTask>& tasks) {
  std::vector<Fd> killed;
  for (const auto& task : tasks) {
    Fd supervisor = open_process(static_cast<pid_t>(task.supervisor.pid), task.supervisor.start_ticks);
    if (supervisor && queue_order(supervisor.get(), SIGKILL)) killed.push_back(std::move(supervisor));
  }
  for (const Fd& supervisor : killed) wait_for_end(supervisor, supervisor_timeout_ms);
}

}  // namespace io_real::host

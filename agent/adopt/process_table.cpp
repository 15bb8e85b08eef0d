#include "agent/adopt/process_table.hpp"

#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <ranges>
#include <sstream>
#include <system_error>
#include <thread>

#include <fmt/format.h>

#include "core/world/signals.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"

namespace agent::adopt {
namespace {

using core::adoption::Process;
using core::adoption::ProcessId;

constexpr std::size_t max_command_line_bytes = std::size_t{64} << 10;
constexpr std::chrono::seconds kill_patience{30};
constexpr std::chrono::milliseconds stop_poll_interval{50};

std::int64_t parent_of(const std::filesystem::path& process) {
  const std::string stat = io_real::host::read_small_file(process / "stat").value_or("");
  std::istringstream fields(stat.substr(stat.rfind(')') + 1));
  std::string state;
  std::int64_t parent = 0;
  fields >> state >> parent;
  return parent;
}

std::vector<std::string> open_files_of(const std::filesystem::path& process, const std::string& alloc_dir) {
  std::error_code error;
  const std::string real = std::filesystem::canonical(alloc_dir, error).string();
  std::vector<std::string> out;
  for (const std::filesystem::path& link : io_real::host::paths_in(process / "fd")) {
    const std::string file = std::filesystem::read_symlink(link, error);
    out.push_back(!real.empty() && file.starts_with(real + '/') ? alloc_dir + file.substr(real.size()) : file);
  }
  return out;
}

void send_signal(const ProcessId& id, int signal) {
  if (const auto process = io_real::host::open_process(static_cast<pid_t>(id.pid), id.start_ticks))
    ::syscall(SYS_pidfd_send_signal, process.get(), signal, nullptr, 0);
}

}  // namespace

std::vector<Process> list_processes(const std::string& alloc_dir) {
  std::vector<Process> out;
  for (const std::filesystem::path& path : io_real::host::paths_in("/proc")) {
    const std::string name = path.filename();
    pid_t pid = 0;
    std::from_chars(name.data(), name.data() + name.size(), pid);
    const auto ticks = pid > 0 ? io_real::host::start_ticks(pid) : std::nullopt;
    if (!ticks) continue;
    Process& process = out.emplace_back(Process{{pid, *ticks}, parent_of(path)});
    std::string words = io_real::host::read_small_file(path / "cmdline", max_command_line_bytes).value_or("");
    if (words.ends_with('\0')) words.pop_back();
    for (const auto word : std::views::split(words, '\0')) process.argv.emplace_back(word.begin(), word.end());
    process.cgroups = io_real::host::read_small_file(path / "cgroup").value_or("");
    if (!alloc_dir.empty() && core::adoption::is_nomad_helper(process))
      process.open_files = open_files_of(path, alloc_dir);
  }
  return out;
}

std::string stop_tasks(const core::adoption::StopTasks& step) {
  std::vector<Process> all = list_processes("");
  for (const auto& task : step.tasks)
    for (const ProcessId& id : core::adoption::main_processes(all, task.processes))
      send_signal(id, core::world::signal_number(task.signal).value_or(SIGINT));
  const auto began = std::chrono::steady_clock::now();
  // Without a cgroup, a process whose parent has exited is no longer a descendant, so each one is remembered.
  std::vector<std::vector<ProcessId>> left(step.tasks.size());
  for (bool any_runs = true; any_runs; all = list_processes("")) {
    any_runs = false;
    const auto waited = std::chrono::steady_clock::now() - began;
    for (std::size_t i = 0; i < step.tasks.size(); ++i) {
      const auto& task = step.tasks[i];
      for (const ProcessId& id : core::adoption::selected(all, task.processes))
        if (std::ranges::count(left[i], id) == 0) left[i].push_back(id);
      std::erase_if(left[i], [&](const ProcessId& id) { return std::ranges::count(all, id, &Process::id) == 0; });
      if (left[i].empty()) continue;
      any_runs = true;
      if (waited > task.timeout + kill_patience)
        return fmt::format("process {} of task {} does not exit after SIGKILL", left[i].front().pid, task.key.task);
      if (waited >= task.timeout)
        for (const ProcessId& id : left[i]) send_signal(id, SIGKILL);
    }
    if (any_runs) std::this_thread::sleep_for(stop_poll_interval);
  }
  return "";
}

std::string kill_processes(const std::vector<ProcessId>& processes) {
  for (const ProcessId& id : processes) send_signal(id, SIGKILL);
  for (const ProcessId& id : processes) {
    const auto process = io_real::host::open_process(static_cast<pid_t>(id.pid), id.start_ticks);
    if (process ? !io_real::host::wait_for_end(process, kill_patience / std::chrono::milliseconds(1))
                : io_real::host::may_pass(errno))
      return fmt::format("process {} does not exit after SIGKILL", id.pid);
  }
  return "";
}

}  // namespace agent::adopt

#include "io-real/host/cgroups/usage.hpp"

#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;
namespace world = core::world;

constexpr std::uint64_t ns_a_second = 1'000'000'000;
constexpr std::uint64_t ns_a_microsecond = 1'000;
constexpr std::uint64_t kib = 1024;

std::optional<std::uint64_t> number_in(std::string_view text) {
  std::uint64_t out = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc{} && end != text.data() ? std::optional(out) : std::nullopt;
}

std::optional<std::uint64_t> number_of(const std::string& path) { return number_in(read_line(path)); }

/// Parses "name value" lines, as in /proc/meminfo and cgroup statistics.
std::map<std::string, std::uint64_t> figures_of(const std::string& path) {
  std::map<std::string, std::uint64_t> out;
  std::istringstream lines(read_small_file(path).value_or(""));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string name;
    std::uint64_t value = 0;
    if (!(words >> name >> value)) continue;
    if (name.ends_with(':')) name.pop_back();
    out[name] = value;
  }
  return out;
}

std::vector<world::CpuTime> cpu_times() {
  std::vector<world::CpuTime> out;
  std::istringstream lines(read_small_file("/proc/stat").value_or(""));
  for (std::string line; std::getline(lines, line);) {
    // Skip the "cpu" line, which is the total.
    if (!line.starts_with("cpu") || line.starts_with("cpu ")) continue;
    std::istringstream words(line);
    world::CpuTime cpu;
    std::array<std::uint64_t, 8> ticks{};  // user, nice, system, idle, iowait, irq, softirq, steal
    words >> cpu.cpu;
    for (std::uint64_t& one : ticks) words >> one;
    cpu.user = ticks[0] + ticks[1];
    cpu.system = ticks[2] + ticks[5] + ticks[6];
    cpu.idle = ticks[3] + ticks[4];
    for (const std::uint64_t one : ticks) cpu.total += one;
    out.push_back(std::move(cpu));
  }
  return out;
}

bool measure_disk(const std::string& path, world::DiskUse& out) {
  struct statvfs status{};
  if (::statvfs(path.c_str(), &status) != 0 || status.f_blocks == 0) return false;
  out.size = status.f_blocks * status.f_frsize;
  out.available = status.f_bavail * status.f_frsize;
  out.used = (status.f_blocks - status.f_bfree) * status.f_frsize;
  out.inodes = status.f_files;
  out.inodes_free = status.f_ffree;
  return true;
}

/// Lists each device-backed file system once.
std::vector<world::DiskUse> disks() {
  std::vector<world::DiskUse> out;
  std::set<std::string> seen;
  std::istringstream lines(read_small_file("/proc/self/mounts").value_or(""));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    world::DiskUse disk;
    if (!(words >> disk.device >> disk.mountpoint) || !disk.device.starts_with("/dev/")) continue;
    if (seen.insert(disk.device).second && measure_disk(disk.mountpoint, disk)) out.push_back(std::move(disk));
  }
  return out;
}

/// The usage of one process, including its exited children.
struct ProcessUse {
  std::uint64_t parent = 0;
  std::uint64_t user_ticks = 0;
  std::uint64_t system_ticks = 0;
  std::uint64_t pages = 0;
};

std::optional<ProcessUse> use_of(const std::string& pid) {
  const std::string stat = read_small_file("/proc/" + pid + "/stat").value_or("");
  // Search from the end, because the process name may itself contain parentheses.
  const auto name_ends = stat.rfind(')');
  if (name_ends == std::string::npos) return std::nullopt;
  std::istringstream words(stat.substr(name_ends + 1));
  std::vector<std::string> fields;
  for (std::string word; words >> word;) fields.push_back(word);
  constexpr std::size_t parent = 1, user = 11, system = 12, children_user = 13, children_system = 14, resident = 21;
  if (fields.size() <= resident) return std::nullopt;
  const auto field = [&](std::size_t which) { return number_in(fields[which]).value_or(0); };
  return ProcessUse{field(parent), field(user) + field(children_user), field(system) + field(children_system),
                    field(resident)};
}

std::set<std::string> processes_of(const TaskRecord& record) {
  std::set<std::string> out;
  for (const std::string& group : record.groups()) {
    std::istringstream pids(read_small_file(group + "/cgroup.procs").value_or(""));
    for (std::string pid; pids >> pid;) out.insert(pid);
  }
  if (!out.empty()) return out;
  // Without cgroups, use the task's process and its descendants.
  std::map<std::string, std::uint64_t> parents;
  for (const fs::path& path : paths_in("/proc"))
    if (const std::string pid = path.filename(); number_in(pid))
      if (const auto use = use_of(pid)) parents[pid] = use->parent;
  out.insert(std::to_string(record.task.pid));
  for (bool found = true; found;) {
    found = false;
    for (const auto& [pid, parent] : parents)
      if (out.contains(std::to_string(parent))) found = out.insert(pid).second || found;
  }
  return out;
}

void add_processes(const TaskRecord& record, world::TaskMeasured& out) {
  const auto ticks_a_second = static_cast<std::uint64_t>(::sysconf(_SC_CLK_TCK));
  const auto page_bytes = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  std::uint64_t resident = 0;
  for (const std::string& pid : processes_of(record)) {
    const auto use = use_of(pid);
    if (!use) continue;
    out.cpu_user_ns += use->user_ticks * ns_a_second / ticks_a_second;
    out.cpu_system_ns += use->system_ticks * ns_a_second / ticks_a_second;
    resident += use->pages * page_bytes;
  }
  out.memory["RSS"] = resident;
}

void take(const std::map<std::string, std::uint64_t>& figures, const char* name, const char* as,
          world::TaskMeasured& out) {
  if (const auto found = figures.find(name); found != figures.end()) out.memory[as] = found->second;
}
void take_file(const std::string& path, const char* as, world::TaskMeasured& out) {
  if (const auto value = number_of(path)) out.memory[as] = *value;
}

/// Adds the statistics of a v1 or v2 cgroup. The v2 counters include exited processes.
void add_group(const std::string& group, world::TaskMeasured& out) {
  const auto cpu = figures_of(group + "/cpu.stat");
  if (const auto user = cpu.find("user_usec"); user != cpu.end()) {
    out.cpu_user_ns = user->second * ns_a_microsecond;
    const auto system = cpu.find("system_usec");
    out.cpu_system_ns = system == cpu.end() ? 0 : system->second * ns_a_microsecond;
  }
  if (const auto periods = cpu.find("nr_throttled"); periods != cpu.end()) out.throttled_periods = periods->second;
  if (const auto time = cpu.find("throttled_usec"); time != cpu.end())
    out.throttled_ns = time->second * ns_a_microsecond;
  else if (const auto old_time = cpu.find("throttled_time"); old_time != cpu.end())
    out.throttled_ns = old_time->second;
  const auto memory = figures_of(group + "/memory.stat");
  take(memory, "anon", "RSS", out);
  take(memory, "file", "Cache", out);
  take(memory, "file_mapped", "MappedFile", out);
  take(memory, "rss", "RSS", out);
  take(memory, "cache", "Cache", out);
  take(memory, "swap", "Swap", out);
  take(memory, "mapped_file", "MappedFile", out);
  take_file(group + "/memory.current", "Usage", out);
  take_file(group + "/memory.peak", "MaxUsage", out);
  take_file(group + "/memory.swap.current", "Swap", out);
  take_file(group + "/memory.usage_in_bytes", "Usage", out);
  take_file(group + "/memory.max_usage_in_bytes", "MaxUsage", out);
  take_file(group + "/memory.kmem.usage_in_bytes", "KernelUsage", out);
  take_file(group + "/memory.kmem.max_usage_in_bytes", "KernelMaxUsage", out);
}

}  // namespace

world::HostMeasured measure_host(const fs::path& alloc_dir, const world::MeasureHost& what) {
  world::HostMeasured out{.token = what.token};
  const auto memory = figures_of("/proc/meminfo");
  const auto bytes = [&](const char* name) {
    const auto found = memory.find(name);
    return found == memory.end() ? 0 : found->second * kib;
  };
  out.memory_total = bytes("MemTotal");
  out.memory_available = bytes("MemAvailable");
  out.memory_free = bytes("MemFree");
  out.uptime_seconds = number_of("/proc/uptime").value_or(0);
  out.cpus = cpu_times();
  out.disks = disks();
  // A server without a client has only the data directory above it.
  if (!measure_disk(alloc_dir, out.alloc_dir)) measure_disk(alloc_dir.parent_path(), out.alloc_dir);
  if (out.cpus.empty() || out.memory_total == 0)
    out.error = "cannot read the host's CPU or memory statistics from /proc";
  return out;
}

world::TaskMeasured measure_task(const fs::path& state_dir, const world::MeasureTask& what) {
  world::TaskMeasured out{.token = what.token};
  const auto record = read_record(record_path(state_dir, what.key)).value_or(std::nullopt);
  if (!record || record->end) {
    out.error = "the task is not running";
    return out;
  }
  add_processes(*record, out);
  for (const std::string& group : record->groups()) add_group(group, out);
  return out;
}

}  // namespace io_real::host

#include "io-real/host/cgroups/cgroup.hpp"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <optional>
#include <utility>

#include "io-real/host/system/files.hpp"
#include "io-real/host/system/mounts.hpp"
#include "io-real/host/system/retry.hpp"

namespace io_real::host {
namespace {

bool exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// Killing a cgroup reliably needs cgroup.kill (Linux 5.14) or the freezer.
bool can_kill(const std::string& folder) {
  return exists(folder + "/cgroup.kill") || exists(folder + "/freezer.state");
}

// Returns a cgroup and its descendants, with children before their parents.
std::vector<std::string> tree_of(const std::string& folder, std::error_code& error) {
  std::vector<std::string> groups{folder};
  for (std::filesystem::recursive_directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    if (at->is_directory(error) && !at->is_symlink(error)) groups.push_back(at->path().string());
  std::ranges::reverse(groups);
  return groups;
}

// Returns the PIDs in a cgroup, or an empty list if the cgroup was removed. Returns nullopt and sets errno on failure.
std::optional<std::vector<pid_t>> members_of(const std::string& folder) {
  std::vector<pid_t> pids;
  const auto members = read_small_file(folder + "/cgroup.procs");
  if (!members) return may_pass(errno) ? std::nullopt : std::optional(pids);
  const char* at = members->data();
  const char* const end = at + members->size();
  while (at < end) {
    pid_t pid = 0;
    const auto parsed = std::from_chars(at, end, pid);
    if (parsed.ec != std::errc{}) break;
    if (pid > 1) pids.push_back(pid);
    at = parsed.ptr + 1;
  }
  return pids;
}

// Kills all processes in a cgroup and its descendants. Returns the cgroups that could be listed.
std::vector<std::string> kill_members_of_tree(const std::string& folder) {
  std::error_code ignored;
  std::vector<std::string> groups = tree_of(folder, ignored);
  for (const auto& group : groups)
    for (const pid_t pid : members_of(group).value_or(std::vector<pid_t>{})) ::kill(pid, SIGKILL);
  return groups;
}

void kill_frozen(const std::string& folder) {
  const std::string state = folder + "/freezer.state";
  constexpr int tries = 50;
  constexpr int pause_ms = 2;
  write_control(state, "FROZEN");
  for (int i = 0; i < tries && read_line(state) != "FROZEN"; ++i) ::poll(nullptr, 0, pause_ms);
  kill_members_of_tree(folder);
  with_retries([&] { return write_control(state, "THAWED"); });  // a frozen process cannot exit
}

}  // namespace

CgroupMounts parse_cgroup_mounts(std::string_view mountinfo) {
  CgroupMounts mounts;
  for (const Mount& mount : parse_mountinfo(mountinfo)) {
    if (mount.type == "cgroup2" && mounts.unified.empty()) mounts.unified = mount.point;
    if (mount.type != "cgroup") continue;
    for (const char* controller : {"cpu", "cpuset", "devices", "freezer", "memory"})
      if (("," + std::string(mount.options) + ",").find(',' + std::string(controller) + ',') != std::string::npos)
        mounts.controllers.try_emplace(controller, mount.point);
  }
  if (const auto freezer = mounts.controllers.find("freezer"); freezer != mounts.controllers.end())
    mounts.freezer = freezer->second;
  return mounts;
}

CgroupMounts find_cgroup_mounts() {
  return parse_cgroup_mounts(with_retries([] { return read_small_file("/proc/self/mountinfo"); }).value_or(""));
}

std::string cgroup_name(const core::world::TaskKey& key) { return key.alloc_id + '.' + key.task + ".scope"; }

std::vector<std::string> cgroup_candidates(const CgroupMounts& mounts, const std::string& parent,
                                           const core::world::TaskKey& key) {
  std::vector<std::string> folders;
  const std::string own = '/' + cgroup_name(key);
  if (!mounts.unified.empty())
    folders.push_back(mounts.unified + '/' + (parent.empty() ? "nomad.slice" : parent) + own);
  if (!mounts.freezer.empty()) folders.push_back(mounts.freezer + '/' + (parent.empty() ? "nomad" : parent) + own);
  return folders;
}

std::string make_cgroup(const std::vector<std::string>& candidates) {
  int passing = 0;
  for (const auto& folder : candidates) {
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (may_pass(error.value())) passing = error.value();
    if (error) continue;
    if (can_kill(folder)) return folder;
    ::rmdir(folder.c_str());
  }
  errno = passing;
  return "";
}

bool join_cgroup(const std::string& folder, pid_t pid) {
  return write_control(folder + "/cgroup.procs", std::to_string(pid));
}

bool join_cgroup_with_all(const std::string& folder, const std::string& others) {
  // Repeat the move, because a process that has not been moved yet may fork.
  constexpr int max_rounds = 8;
  bool has_moved = true;
  for (int round = 0; round < max_rounds && std::exchange(has_moved, false); ++round) {
    const auto there = members_of(folder);
    if (!there) return false;
    std::error_code error;
    const auto groups = tree_of(others, error);
    if (may_pass(error.value())) return errno = error.value(), false;
    for (const std::string& group : groups) {
      const auto members = members_of(group);
      if (!members) return false;
      for (const pid_t pid : *members) {
        if (std::ranges::count(*there, pid) != 0) continue;
        if (!join_cgroup(folder, pid) && errno != ESRCH) return false;
        has_moved = true;
      }
    }
  }
  return true;
}

std::vector<pid_t> cgroup_members(const std::string& folder) {
  std::vector<pid_t> all;
  if (folder.empty()) return all;
  std::error_code ignored;
  for (const auto& group : tree_of(folder, ignored))
    if (const auto members = members_of(group)) all.insert(all.end(), members->begin(), members->end());
  return all;
}

void kill_cgroup(const std::string& folder) {
  if (folder.empty()) return;
  if (exists(folder + "/cgroup.kill"))
    write_control(folder + "/cgroup.kill", "1");
  else if (exists(folder + "/freezer.state"))
    kill_frozen(folder);
}

bool cgroup_was_oom_killed(const std::string& folder) {
  if (folder.empty()) return false;
  for (const char* file : {"/memory.events", "/memory.oom_control"}) {
    const auto events = with_retries([&] { return read_small_file(folder + file); }).value_or("");
    const auto at = events.find("oom_kill ");
    if (at != std::string::npos && events.compare(at, 10, "oom_kill 0") != 0) return true;
  }
  return false;
}

void remove_cgroups(const std::vector<std::string>& folders) {
  constexpr int tries = 20;
  constexpr int pause_ms = 5;
  for (const auto& folder : folders) {
    for (int i = 0; i < tries && ::rmdir(folder.c_str()) != 0 && errno == EBUSY; ++i) {
      // A cgroup can stay busy briefly after a process is reaped, and is busy while it has child cgroups.
      const auto groups = kill_members_of_tree(folder);
      for (const auto& group : groups)
        if (group != folder) ::rmdir(group.c_str());
      if (groups.size() == 1 || i > 0) ::poll(nullptr, 0, pause_ms);
    }
  }
}

}  // namespace io_real::host

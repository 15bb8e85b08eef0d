#include "agent/adopt/carry_out.hpp"

#include <spawn.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <ranges>
#include <system_error>
#include <thread>
#include <vector>

#include <fmt/format.h>

#include "agent/adopt/process_table.hpp"
#include "io-real/engine/handover.hpp"
#include "io-real/engine/journal.hpp"
#include "io-real/host/alloc/network_namespaces.hpp"
#include "io-real/host/plugins/task_mounts.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/mounting.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/tasks/recover.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace agent::adopt {
namespace {

namespace adoption = core::adoption;
namespace fs = std::filesystem;
namespace host = io_real::host;

constexpr std::chrono::milliseconds helper_flush_time{300};  // logmon writes its buffer every 100 ms
constexpr int cgroup_search_depth = 4;
constexpr const char* system_path = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

std::string failure_unless(bool is_done, const fs::path& path) {
  return is_done ? "" : host::errno_text(path.string(), errno);
}

bool make_private_folders(const fs::path& folder) {
  if (::access(folder.c_str(), F_OK) == 0) return true;
  return make_private_folders(folder.parent_path()) && ::mkdir(folder.c_str(), 0700) == 0 &&
         host::sync_folder(folder.parent_path());
}

std::string write_durably(const fs::path& path, const std::string& bytes) {
  return failure_unless(make_private_folders(path.parent_path()) && host::replace_file(path, bytes, true), path);
}

// Nomad's cgroups are at most "controller/nomad/share/NAME" below the root. Only empty ones can be removed.
void remove_cgroups_named(const std::string& name, const fs::path& folder, int depth) {
  for (const char* const ending : {"", ".scope"}) ::rmdir((folder / (name + ending)).c_str());
  if (depth == cgroup_search_depth) return;
  for (const char* const inner : {"nomad", "nomad.slice", "share", "share.slice", "reserve", "reserve.slice"})
    if (::access((folder / inner).c_str(), F_OK) == 0) remove_cgroups_named(name, folder / inner, depth + 1);
}

// Returns false if the plugin is missing or fails. Its messages go to this command's standard error.
bool run_plugin(const core::world::RunProgram& program) {
  std::vector<std::string> variables{system_path};
  for (const auto& [name, value] : program.env) variables.push_back(fmt::format("{}={}", name, value));
  std::vector<char*> environment;
  environment.reserve(variables.size() + 1);
  for (std::string& variable : variables) environment.push_back(variable.data());
  environment.push_back(nullptr);
  for (const auto folder : std::views::split(program.env.at("CNI_PATH"), ':')) {
    std::string file = std::string(folder.begin(), folder.end()) + '/' + program.argv.front();
    if (::access(file.c_str(), X_OK) != 0) continue;
    const host::Fd input = host::memory_file(program.input);
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, input.get(), STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO);
    char* const arguments[] = {file.data(), nullptr};
    pid_t pid = 0;
    const int error = ::posix_spawn(&pid, file.c_str(), &actions, nullptr, arguments, environment.data());
    ::posix_spawn_file_actions_destroy(&actions);
    int status = 0;
    return error == 0 && ::waitpid(pid, &status, 0) == pid && status == 0;
  }
  return false;
}

// Never this command's own namespace, which is the machine's.
std::vector<adoption::ProcessId> processes_in_network(const fs::path& name) {
  std::vector<adoption::ProcessId> out;
  std::error_code ignored;
  if (fs::equivalent(name, "/proc/self/ns/net", ignored)) return out;
  for (const adoption::Process& process : list_processes(""))
    if (fs::equivalent(name, fmt::format("/proc/{}/ns/net", process.id.pid), ignored)) out.push_back(process.id);
  return out;
}

struct Carrier {
  const adoption::Machine& machine;
  const cli::migrate::Seed& seed;
  cli::Call& call;

  std::string operator()(const adoption::WriteFile& step) const { return write_durably(step.path, step.bytes); }

  std::string operator()(const adoption::RemovePath& step) const {
    std::error_code error;
    const auto removed = fs::remove_all(step.path, error);
    if (error) return step.path + ": " + error.message();
    return failure_unless(removed == 0 || host::sync_folder(fs::path(step.path).parent_path()), step.path);
  }

  std::string operator()(const adoption::MoveFolder& step) const {
    std::string to = step.to;
    for (int number = 2; ::access(to.c_str(), F_OK) == 0; ++number) to = fmt::format("{}.{}", step.to, number);
    return failure_unless(::rename(step.from.c_str(), to.c_str()) == 0 && host::sync_folder(fs::path(to).parent_path()),
                          step.from);
  }

  std::string operator()(const adoption::SeedServer&) const {
    const auto written = cli::migrate::write_seed(seed, machine.folders.server());
    return written ? "" : written.error();
  }

  std::string operator()(const adoption::RecordExit& step) const {
    host::TaskRecord record;
    record.boot_id = machine.boot_id;
    // This process did not start at tick 0 or 1, so these names match none. Equal names would mean a plugin's task.
    record.task = {::getpid(), 0};
    record.supervisor = {::getpid(), 1};
    record.end = {step.exit.code, step.exit.signal, step.exit.oom_killed, machine.now.unix_ns};
    return write_durably(host::record_path(machine.folders.state, step.key), host::format_record(record));
  }

  std::string operator()(const adoption::HandOverLogs& step) const {
    const adoption::ProcessId reader = step.pipe.value_or(adoption::ProcessId{});
    return write_durably(io_real::engine::handover_path(io_real::engine::journal_path(machine.folders.state, step.key)),
                         io_real::engine::format_handover({step.container, step.since.unix_ns / 1'000'000'000,
                                                           step.pipe.has_value(), reader.pid, reader.start_ticks}));
  }

  std::string operator()(const adoption::OwnNamespace& step) const {
    return step.is_owned ? host::claim_network_namespace(step.alloc_id, machine.folders.alloc)
                         : host::disown_network_namespace(step.alloc_id);
  }

  std::string operator()(const adoption::StopTasks& step) const { return stop_tasks(step); }

  std::string operator()(const adoption::EndHelpers& step) const {
    if (step.kind == adoption::logmon) std::this_thread::sleep_for(helper_flush_time);
    return kill_processes(step.processes);
  }

  // An isolated task needs `private` on the same file system as its directory. Nomad mounts it again when it returns.
  std::string operator()(const adoption::ReleaseTask& step) const {
    const std::string name = step.key.alloc_id + '.' + step.key.task;
    remove_cgroups_named(name, "/sys/fs/cgroup", 1);
    for (const fs::path& controller : host::paths_in("/sys/fs/cgroup")) remove_cgroups_named(name, controller, 1);
    const auto own =
        host::Folder::of_allocation(machine.folders.alloc, step.key.alloc_id).exact_folder(step.key.task + "/private");
    const bool is_mounted = own && host::is_mount(own.fd()).value_or(false);
    return failure_unless(!is_mounted || ::umount2(host::link_to(own.fd()).c_str(), MNT_DETACH) == 0,
                          machine.folders.of_task(step.key) + "/private");
  }

  std::string operator()(const adoption::ForgetOwnTask& step) const {
    const fs::path record = host::record_path(machine.folders.state, step.key);
    return failure_unless(host::end_leftover(record) && host::unmount_task(record.parent_path()), record);
  }

  std::string operator()(const adoption::RemoveNetwork& step) const {
    for (const core::world::RunProgram& plugin : step.plugins)
      if (!run_plugin(plugin))
        call.warn(
            fmt::format("The CNI plugin {} failed to remove the network of {}", plugin.argv.front(), step.alloc_id));
    const std::string error = kill_processes(processes_in_network(fs::path("/run/netns") / step.alloc_id));
    return error.empty() ? host::remove_network_namespace(step.alloc_id, machine.folders.alloc) : error;
  }
};

}  // namespace

std::string carry_out(const adoption::Step& step, const adoption::Machine& machine, const cli::migrate::Seed& seed,
                      cli::Call& call) {
  return std::visit(Carrier{machine, seed, call}, step);
}

}  // namespace agent::adopt

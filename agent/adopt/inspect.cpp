#include "agent/adopt/inspect.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>
#include <filesystem>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "agent/adopt/process_table.hpp"
#include "agent/cli/files.hpp"
#include "agent/config/core_config.hpp"
#include "agent/daemon/data_folders.hpp"
#include "core/adoption/executor_reply.hpp"
#include "core/adoption/records.hpp"
#include "io-real/engine/collect.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/folder.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "io-real/volumes/grpc.hpp"

namespace agent::adopt {
namespace {

using core::adoption::Folders;
using core::adoption::Machine;
using io_real::host::Fd;

constexpr const char* cni_cache_folder = "/var/lib/cni/results";
constexpr std::size_t max_token_bytes = 16384;

std::vector<std::string> nomad_databases(const Folders& folders) {
  std::vector<std::string> out{folders.state_db()};
  for (const std::string& server : {folders.server(), folders.nomad_server()})
    for (const char* const name : {"/raft/raft.db", "/raft/wal/wal-meta.db"}) out.push_back(server + name);
  return out;
}

bool path_exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// Nomad stores no boot ID, but writes to `state.db` whenever it starts.
bool is_older_than_boot(const std::string& path, core::WallTime now) {
  struct stat status{};
  timespec uptime{};
  return ::stat(path.c_str(), &status) == 0 && ::clock_gettime(CLOCK_BOOTTIME, &uptime) == 0 &&
         status.st_mtim.tv_sec < now.unix_ns / 1'000'000'000 - uptime.tv_sec;
}

// A task controls its directory, so the token is opened without following symlinks out of it.
std::string read_vault_token(const Folders& folders, const core::world::TaskKey& key) {
  const auto folder = io_real::host::Folder::of_task(folders.alloc, key.alloc_id, key.task);
  for (const char* const name : {"/private/vault_token", "/secrets/vault_token"}) {
    const Fd file = folder ? folder.open_to_read(key.task + name) : Fd();
    std::string token(max_token_bytes, '\0');
    const auto count = file ? ::read(file.get(), token.data(), token.size()) : 0;
    if (count > 0) return token.substr(0, static_cast<std::size_t>(count));
  }
  return "";
}

void note_if_present(Machine& machine, const std::string& path) {
  if (!path.empty() && path_exists(path)) machine.present.insert(path);
}

void inspect_allocations(Machine& machine) {
  for (const std::filesystem::path& folder : io_real::host::paths_in(machine.folders.alloc))
    machine.present.insert(machine.folders.alloc + '/' + folder.filename().string());
  for (const auto& volume : machine.nomad.host_volumes)
    note_if_present(machine, machine.client->volumes.host_volumes_dir + '/' + volume.id);
  for (const std::filesystem::path& lease : io_real::host::paths_in(core::adoption::old_lease_folder))
    machine.old_leases[lease.filename()] = io_real::host::read_small_file(lease).value_or("");
  const auto cached = io_real::host::paths_in(cni_cache_folder);
  for (const auto& [id, alloc] : machine.nomad.allocs) {
    for (const std::filesystem::path& file : cached)
      if (file.string().ends_with('-' + id + "-eth0"))
        machine.cni_cache[id] = io_real::host::read_small_file(file).value_or("");
    for (const core::model::Task& task : alloc.group().tasks) {
      note_if_present(machine, alloc.tasks.at(task.name).network_namespace);
      const std::string token = task.vault ? read_vault_token(machine.folders, {id, task.name}) : "";
      if (!token.empty()) machine.vault_tokens[{id, task.name}] = token;
    }
    if (const auto network = core::adoption::network_of(machine, alloc)) note_if_present(machine, network->path);
  }
}

std::expected<core::adoption::Exit, std::string> ask_executor(const std::string& socket) {
  const auto reply = io_real::volumes::call_grpc(socket, core::adoption::executor_wait_method, "", "5S");
  if (!reply) return std::unexpected(reply.error());
  return core::adoption::read_executor_reply(*reply);
}

}  // namespace

Locks take_locks(const Folders& folders, bool keeps) {
  Locks out;
  const auto is_taken = [&](const std::string& path) {
    Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file) return false;
    if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0) return true;
    if (keeps) out.held.push_back(std::move(file));
    return false;
  };
  out.agent_runs = is_taken(folders.data);
  if (out.agent_runs) return out;
  for (const std::string& path : nomad_databases(folders)) out.nomad_runs = is_taken(path) || out.nomad_runs;
  return out;
}

std::string refusal_of_user(const Folders& folders) {
  if (::access(folders.data.c_str(), R_OK | W_OK | X_OK) != 0) return io_real::host::errno_text(folders.data, errno);
  for (const std::string& path : nomad_databases(folders)) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0) {
      if (errno != ENOENT) return io_real::host::errno_text(path, errno);
    } else if (status.st_uid != ::geteuid()) {
      return fmt::format("{} belongs to user {}. Run this command as that user, so that the agent can use its files",
                         path, status.st_uid);
    }
  }
  return "";
}

std::expected<Machine, std::string> inspect_machine(const daemon::HostConfig& host, core::WallTime now) {
  const config::AgentConfig& config = host.setup.config;
  Machine out;
  out.folders = daemon::folders_of(config);
  out.client = config::core_config(config, host.addresses, out.folders.alloc).client;
  out.is_server = config.server.enabled;
  auto contents = daemon::read_contents(out.folders);
  if (!contents) return std::unexpected(std::move(contents.error()));
  out.contents = *contents;
  out.has_server_folder = path_exists(out.folders.server());
  out.has_nomad_server_aside = path_exists(out.folders.nomad_server());
  out.now = now;
  out.boot_id = io_real::host::boot_id();
  struct statvfs disk{};
  if (::statvfs(out.folders.data.c_str(), &disk) == 0) out.free_bytes = disk.f_bavail * disk.f_frsize;
  if (out.contents.state_hash) {
    const std::string path = out.folders.nomad_state(out.contents);
    const auto bytes = cli::read_file({}, path);
    auto nomad = bytes ? core::adoption::read_nomad_client(*bytes) : std::unexpected(bytes.error());
    if (!nomad) return std::unexpected(fmt::format("{}: {}", path, nomad.error()));
    out.nomad = std::move(*nomad);
    out.has_rebooted = is_older_than_boot(path, now);
    out.node_id = io_real::host::read_line(out.folders.state + "/client-id");
    out.secret_id = io_real::host::read_line(out.folders.state + "/secret-id");
  }
  if (out.client) inspect_allocations(out);
  return out;
}

void inspect_processes(Machine& machine) {
  machine.processes = list_processes(machine.folders.alloc);
  // The clock may have been set forward since the boot. A helper of Nomad proves that there was no reboot.
  if (std::ranges::any_of(machine.processes, core::adoption::is_nomad_helper)) machine.has_rebooted = false;
  for (const auto& [id, alloc] : machine.nomad.allocs)
    for (const auto& [name, task] : alloc.tasks)
      if (core::adoption::has_exited_under_executor(machine.processes, machine.folders.alloc, {id, name}, task))
        machine.exits.emplace(core::world::TaskKey{id, name}, ask_executor(task.helper_socket));
}

std::expected<core::adoption::OwnState, std::string> inspect_own_state(const Machine& machine) {
  const core::world::DirectoryRead read = cli::read_directory(machine.folders.records());
  if (!read.error.empty()) return std::unexpected(read.error);
  core::adoption::OwnState out{core::client::load_state(read), core::adoption::alloc_ids_in(read), {}, {}};
  const std::filesystem::path tasks = std::filesystem::path(machine.folders.state) / "tasks";
  for (const std::filesystem::path& alloc : io_real::host::paths_in(tasks))
    for (const std::filesystem::path& task : io_real::host::paths_in(alloc)) {
      const auto record = io_real::host::read_record(task / "record");
      if (!record) return std::unexpected(io_real::host::errno_text(task.string() + "/record", record.error()));
      if (!*record || (*record)->end || (*record)->boot_id != machine.boot_id) continue;
      const auto& supervisor = (*record)->supervisor;
      out.supervised[{alloc.filename(), task.filename()}] = {
          {{supervisor.pid, supervisor.start_ticks}}, "", (*record)->task.pid};
    }
  for (const core::adoption::Process& process : machine.processes)
    if (process.argv.size() > 2 && process.argv[1] == io_real::engine::collect_argument &&
        process.argv.back().starts_with(tasks.string() + '/'))
      out.collectors.push_back(process.id);
  return out;
}

std::expected<core::adoption::NomadLog, std::string> inspect_nomad_log(const Machine& machine) {
  const std::string raft =
      (machine.contents.has_nomad_server ? machine.folders.server() : machine.folders.nomad_server()) + "/raft";
  std::vector<std::filesystem::path> files = io_real::host::paths_in(raft + "/wal");
  std::erase_if(files, [](const std::filesystem::path& file) { return file.extension() != ".wal"; });
  if (path_exists(raft + "/raft.db")) files.emplace_back(raft + "/raft.db");
  core::adoption::NomadLog log;
  for (const std::filesystem::path& file : files) {
    const auto bytes = cli::read_file({}, file);
    if (!bytes) return std::unexpected(file.string() + ": " + bytes.error());
    if (file.extension() == ".wal")
      log.add_segment(*bytes);
    else if (const auto added = log.add_database(*bytes); !added)
      return std::unexpected(file.string() + ": " + added.error());
  }
  return log;
}

}  // namespace agent::adopt

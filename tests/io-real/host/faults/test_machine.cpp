#include "tests/io-real/host/faults/test_machine.hpp"

#include <link.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <stdexcept>

#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/task_record.hpp"
#include "tests/io-real/machine.hpp"

namespace io_real::host {
namespace {

constexpr uid_t task_uid = 4242;  // "nobody" in the task's own passwd file
constexpr uid_t host_nobody = 65534;
constexpr std::uint32_t log_files = 3;

struct stat status_of(const std::filesystem::path& path) {
  struct stat status{};
  require(::lstat(path.c_str(), &status) == 0, path.string() + " is missing");
  return status;
}

void check_rights(const std::filesystem::path& path, mode_t mode, uid_t owner) {
  const struct stat status = status_of(path);
  require((status.st_mode & 07777) == mode, path.string() + " has the wrong mode");
  require(status.st_uid == owner, path.string() + " has the owner " + std::to_string(status.st_uid));
}

// Returns the shell and the two libraries it shares with this program, for a minimal root file system on any machine.
std::map<std::string, std::string> files_of_shell() {
  using Files = std::map<std::string, std::string>;
  Files files{{"/bin/sh", "/bin/sh"}};
  ::dl_iterate_phdr(
      [](dl_phdr_info* library, std::size_t, void* found) {
        const std::string path = library->dlpi_name;
        if (path.contains("/libc.so") || path.contains("/ld-linux")) static_cast<Files*>(found)->emplace(path, path);
        return 0;
      },
      &files);
  return files;
}

}  // namespace

std::string missing_for(TaskKind kind) {
  if (kind == TaskKind::plain) return "";
  if (!tests::can_mount_in_namespaces()) return "needs mounts and namespaces";
  if (!tests::can_write_cgroups()) return "needs writable control groups";
  for (const std::string name : {"cpu", "cpuset", "memory"})
    if (!tests::has_cgroup_controller(name)) return "needs the cgroup controller " + name;
  return "";
}

void require(bool holds, const std::string& otherwise) {
  if (!holds) throw std::runtime_error(otherwise);
}

void require_equal(const std::string& found, const std::string& wanted, const std::string& what) {
  require(found == wanted, what + " is " + testing::PrintToString(found) + ", not " + testing::PrintToString(wanted));
}

const std::string TestMachine::script = R"(#!/bin/sh
echo "$1" >> "$MEETING/runs"
echo "$1 begins"
read -r secret < secrets/vault_token
[ "$MEETING" = /meeting ] && read -r closed < /link/closed
echo "$1 $secret$closed" > "$MEETING/ready"
read -r code < "$MEETING/gate"
echo "$1 ends"
exit "$code"
)";

TestMachine::TestMachine(TaskKind kind) : kind_(kind) {
  if (is_isolated()) {
    // Mount a file system that supports overlays and secrets mounts, regardless of the type of /tmp.
    require(::mount("disk", root().c_str(), "tmpfs", 0, "mode=755,size=16m") == 0 &&
                ::mount(nullptr, root().c_str(), nullptr, MS_PRIVATE, nullptr) == 0 &&
                ::mount(nullptr, root().c_str(), nullptr, MS_SHARED, nullptr) == 0,
            "cannot mount the sandbox");
    make_host_files();
  }
  const auto meeting = root() / "meeting";
  std::filesystem::create_directory(meeting);
  ready_.emplace(meeting / "ready");
  gate_.emplace(meeting / "gate");
}

TestMachine::~TestMachine() {
  const std::filesystem::path folder = root();
  sandbox_.reset();
  if (is_isolated() && ::umount2(folder.c_str(), MNT_DETACH) == 0) ::rmdir(folder.c_str());
}

void TestMachine::make_host_files() const {
  const auto host = root() / "host";
  std::filesystem::create_directories(host / "conf/mounted");
  require(::mount("mounted", (host / "conf/mounted").c_str(), "tmpfs", 0, "mode=755") == 0, "cannot mount");
  std::ofstream(host / "conf/mounted/file") << "";
  std::filesystem::create_directory_symlink("conf", host / "link");
  std::ofstream(host / "passwd") << "nobody:x:" << task_uid << ':' << task_uid << "::/:/bin/sh\n";
  std::ofstream(host / "conf/closed") << " and a file of root\n";
  ::chmod((host / "passwd").c_str(), 0644);
  ::chmod((host / "conf").c_str(), 0751);
  ::chmod((host / "conf/closed").c_str(), 0600);
}

bool TestMachine::is_on_disk(const std::string& path) const {
  return path.starts_with(root().string()) || path.starts_with("/conf") || path.starts_with("/local");
}

Host::Config TestMachine::config() const {
  Host::Config config = sandbox_->unprepared_config();
  config.use_cgroups = is_isolated();
  return config;
}

core::world::StartTask TestMachine::task(int run) const {
  core::world::StartTask start{.key = {alloc_id, "web"}, .command = "run", .args = {std::to_string(run)}};
  start.env["MEETING"] = is_isolated() ? "/meeting" : root() / "meeting";
  start.log_max_files = log_files;
  start.log_max_file_bytes = 12;  // one line per file
  start.limits.oom_score_adj = 1000;
  if (!is_isolated()) return start;
  start.user = "nobody";
  start.limits.cpu_mhz = 262'144;
  start.limits.memory_mb = 256;
  start.mounts = {{.source = root() / "meeting", .target = "/meeting"}};
  start.isolation = {.root = files_of_shell(), .capabilities = {"dac_override"}};
  start.isolation->root.insert(
      {{root() / "host/conf", "/conf"}, {root() / "host/link", "/link"}, {root() / "host/passwd", "/etc/passwd"}});
  return start;
}

void TestMachine::make_earlier_alloc(const std::string& id) const {
  const auto data = root() / "allocs" / id / "alloc/data";
  std::filesystem::create_directories(data);
  std::ofstream(data / "kept") << id;
  require(
      ::chmod(data.c_str(), 0777) == 0 && (::geteuid() != 0 || ::chown(data.c_str(), host_nobody, host_nobody) == 0),
      "cannot prepare " + data.string());
}

std::string TestMachine::runs() const { return read_small_file(root() / "meeting/runs").value_or(""); }

void TestMachine::await_run(int run) {
  require_equal(ready_->line(), std::to_string(run) + ' ' + secret, "what the task has read");
}

void TestMachine::let_end(int exit_code) const {
  require(write_control(gate_->path(), std::to_string(exit_code) + '\n'), "cannot write to the gate");
}

void TestMachine::check_agent_folders() const {
  check_rights(root() / "state", 0700, ::geteuid());
  check_rights(root() / "allocs", 0711, ::geteuid());
}

void TestMachine::check_alloc_folders() const {
  const uid_t stranger = ::geteuid() == 0 ? host_nobody : ::geteuid();
  // If the directory has a POSIX ACL, the group permission bits show the ACL mask.
  check_rights(alloc(), is_isolated() ? 0750 : 0700, ::geteuid());
  struct statvfs mount{};
  require(!is_isolated() || (::statvfs(alloc().c_str(), &mount) == 0 && (mount.f_flag & ST_NOSUID) != 0),
          "setuid bits have an effect");
  for (const char* const name : {"alloc", "alloc/data", "alloc/logs", "alloc/tmp", "web", "web/local"})
    check_rights(alloc() / name, 0777, stranger);
  check_rights(alloc() / "web/tmp", 01777, stranger);
  check_rights(alloc() / "web/private", 0700, ::geteuid());
  const struct stat secrets = status_of(alloc() / "web/secrets");
  require((secrets.st_mode & 07777) == 0700, "the secrets are open to others");
  require(!is_isolated() || secrets.st_dev != status_of(root()).st_dev, "the secrets are on the disk");
}

void TestMachine::check_file(const std::string& path, const std::string& bytes, std::int64_t pid) const {
  const std::filesystem::path own_root = "/proc/" + std::to_string(pid) + "/root";
  const auto file = (pid != 0 && is_isolated() ? own_root : alloc() / "web") / path;
  require_equal(read_small_file(file).value_or("(missing)"), bytes, path);
  if (path.starts_with("secrets/") && is_isolated())
    require((status_of(file).st_mode & 077) == 0, path + " was not given to its owner");
  for (const auto& beside : paths_in(file.parent_path()))
    require(beside.extension() != ".new", beside.string() + " was left behind");
}

void TestMachine::check_process(const core::world::TaskHandle& handle, const core::world::TaskLimits& limits) const {
  const std::string process = "/proc/" + std::to_string(handle.pid);
  require_equal(read_line(process + "/oom_score_adj"), "1000", "oom_score_adj");
  if (!is_isolated()) return;
  const auto setting = [&](const char* controller, const char* v1, const char* v2) {
    return cgroup_setting(handle.pid, controller, v1, v2);
  };
  require_equal(setting("memory", "memory.limit_in_bytes", "memory.max"), std::to_string(limits.memory_mb << 20),
                "the memory limit");
  const std::string swap = setting("memory", "memory.swappiness", "memory.swap.max");
  require(swap == "0" || swap.empty(), "the task may swap");
  const std::string share = setting("cpu", "cpu.shares", "cpu.weight");
  require(share == "262144" || share == "10000", "the CPU share is " + share);
  if (limits.memory_mb != task(0).limits.memory_mb) {  // the limit has been adjusted
    const std::string all = setting("cpuset", "../cpuset.cpus", "../cpuset.cpus.effective");
    require_equal(setting("cpuset", "cpuset.cpus", "cpuset.cpus"), limits.cores.empty() ? all : limits.cores,
                  "the cpuset");
  }
  if (tests::can_write_cgroups("devices"))
    require(std::ranges::count(setting("devices", "devices.list", ""), ':') == 10, "the list of devices is wrong");
  const auto record = read_record(record_path(config().state_dir, task(0).key)).value().value();
  require_equal(read_line(record.cgroup + "/cgroup.procs"), std::to_string(handle.pid), "the group that kills it");

  require(read_small_file(process + "/status").value_or("").contains("Uid:\t" + std::to_string(task_uid) + '\t'),
          "the task runs as another user");
  const std::filesystem::path own = process + "/root";
  check_rights(own / "secrets", 0700, task_uid);
  check_rights(own / "secrets/vault_token", 0600, task_uid);
  check_rights(own / "conf", 0751, 0);
  require(::access((own / "conf").c_str(), W_OK) == 0, "/conf is read-only");
  status_of(own / "conf/mounted/file");
  require(S_ISLNK(status_of(own / "link").st_mode), "/link is no link");
  require(paths_in(own / "private").empty(), "/private is not hidden");
  for (const char* const name : {"null", "zero", "full", "random", "urandom"})
    require(S_ISCHR(status_of(own / "dev" / name).st_mode), std::string(name) + " is no device");
}

void TestMachine::check_logs(const std::string& wanted) const {
  std::map<std::string, std::string> files;
  for (const auto& path : paths_in(alloc() / "alloc/logs"))
    if (path.stem() == "web.stdout") files[path] = read_small_file(path).value_or("(unreadable)");
  std::string all;
  for (const auto& [path, bytes] : files) all += bytes;
  const auto lines = static_cast<std::size_t>(std::ranges::count(wanted, '\n'));
  require(wanted.ends_with(all) && files.size() >= std::min<std::size_t>(lines, log_files) &&
              files.size() == static_cast<std::size_t>(std::ranges::count(all, '\n')),
          "the log files are " + testing::PrintToString(files));
}

void TestMachine::check_no_cgroups() const {
  const auto groups = sandbox_->cgroups();
  require(groups.empty(), "control groups were left behind: " + testing::PrintToString(groups));
}

std::string TestMachine::leftovers() const {
  std::string left;
  for (const auto& path : {alloc(), root() / "state/tasks" / alloc_id})
    if (std::filesystem::exists(path)) left += path.string() + ' ';
  return left;
}

}  // namespace io_real::host

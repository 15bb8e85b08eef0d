#include "tests/io-real/host/host_fixture.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/cgroups/cgroup.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/tasks/recover.hpp"

namespace io_real::host {

namespace fs = std::filesystem;
namespace world = core::world;

Signpost::Signpost(fs::path path) : path_(path.string()) {
  EXPECT_EQ(::mkfifo(path_.c_str(), 0600), 0);
  pipe_.reset(::open(path_.c_str(), O_RDWR | O_CLOEXEC | O_NONBLOCK));  // both ways: it never reads an end
  EXPECT_TRUE(pipe_);
}

std::string Signpost::line() {
  while (true) {
    if (const auto end = unread_.find('\n'); end != std::string::npos) {
      auto line = unread_.substr(0, end);
      unread_.erase(0, end + 1);
      return line;
    }
    pollfd waiting{pipe_.get(), POLLIN, 0};
    const auto patience_ms = std::chrono::duration_cast<std::chrono::milliseconds>(patience).count();
    if (::poll(&waiting, 1, static_cast<int>(patience_ms)) != 1) return "";
    char bytes[512];
    const auto count = ::read(pipe_.get(), bytes, sizeof bytes);
    if (count > 0) unread_.append(bytes, static_cast<std::size_t>(count));
  }
}

Sandbox::Sandbox() {
  std::string name = "/tmp/nomad-host-XXXXXX";
  EXPECT_NE(::mkdtemp(name.data()), nullptr);
  root = name;
  ::chmod(name.c_str(), 0755);  // tasks of other users pass through it
  cgroup_parent_ = root.filename().string();
}

Sandbox::~Sandbox() {
  std::error_code ignored;
  for (const auto& entry : fs::recursive_directory_iterator(root / "state", ignored))
    if (entry.path().filename() == "record") end_leftover(entry.path());
  const auto mounts = find_cgroup_mounts();
  if (!mounts.unified.empty()) ::rmdir((mounts.unified + '/' + cgroup_parent_).c_str());
  for (const auto& [controller, mount] : mounts.controllers) ::rmdir((mount + '/' + cgroup_parent_).c_str());
  unmount_allocations(root / "allocs");
  fs::remove_all(root, ignored);
}

Host::Config Sandbox::unprepared_config() const {
  Host::Config config;
  config.alloc_dir = root / "allocs";
  config.state_dir = root / "state";
  config.cgroup_parent = cgroup_parent_;
  return config;
}

Host::Config Sandbox::config() const {
  Host::Config config = unprepared_config();
  EXPECT_EQ(Host::prepare(config), "");
  return config;
}

std::vector<std::string> Sandbox::cgroups() const {
  std::vector<fs::path> hierarchies = paths_in("/sys/fs/cgroup");
  hierarchies.emplace_back("/sys/fs/cgroup");
  std::vector<std::string> groups;
  for (const fs::path& hierarchy : hierarchies)
    for (const fs::path& entry : paths_in(hierarchy / cgroup_parent_))
      if (entry.extension() == ".scope") groups.push_back(entry);
  return groups;
}

struct Agent::Parts {
  explicit Parts(const Host::Config& config)
      : work(loop.get_executor()),
        host(loop, config, [this](world::Event event) { events.push_back(std::move(event)); }) {}

  boost::asio::io_context loop;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work;
  std::vector<world::Event> events;
  Host host;
};

Agent::Agent(const Host::Config& config) : parts_(std::make_unique<Parts>(config)) {}
Agent::~Agent() = default;
Host& Agent::host() { return parts_->host; }

bool Agent::run_until(const std::function<bool(const world::Event&)>& wanted) {
  const auto give_up = std::chrono::steady_clock::now() + patience;
  while (true) {
    for (auto event = parts_->events.begin(); event != parts_->events.end(); ++event) {
      if (!wanted(*event)) continue;
      parts_->events.erase(event);
      return true;
    }
    if (parts_->loop.run_one_until(give_up) == 0) return false;
  }
}

std::optional<world::Event> Agent::next_event() {
  std::optional<world::Event> next;
  run_until([&](const world::Event& event) { return next = event, true; });
  return next;
}

std::string Agent::told() const {
  std::string text;
  for (const auto& event : parts_->events) {
    text += "event " + std::to_string(event.index());
    if (const auto* failed = core::base::get_if<world::TaskStartFailed>(&event))
      text += " start failed: " + failed->error;
    if (const auto* lost = core::base::get_if<world::TaskLost>(&event)) text += " lost: " + lost->error;
    text += "; ";
  }
  return text;
}

DescriptorsLeft::DescriptorsLeft(rlim_t count) {
  ::getrlimit(RLIMIT_NOFILE, &before_);
  // Gaps below the highest number would be given out too.
  constexpr int clear_of_gaps = 64;
  do {
    fillers_.emplace_back(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  } while (fillers_.back().get() < clear_of_gaps);
  rlimit tight = before_;
  tight.rlim_cur = static_cast<rlim_t>(fillers_.back().get()) + 1 + count;
  ::setrlimit(RLIMIT_NOFILE, &tight);
}

std::string cgroup_setting(std::int64_t pid, const std::string& controller, const std::string& v1,
                           const std::string& v2) {
  std::ifstream lines("/proc/" + std::to_string(pid) + "/cgroup");
  std::string unified;
  // "4:cpu,cpuacct:/path"; cgroup2's line names no controller.
  for (std::string id, names, path;
       std::getline(lines, id, ':') && std::getline(lines, names, ':') && std::getline(lines, path);) {
    if ((',' + names + ',').contains(',' + controller + ','))
      return read_line("/sys/fs/cgroup/" + controller + path + '/' + v1);
    if (names.empty()) unified = path;
  }
  return read_line("/sys/fs/cgroup" + unified + '/' + v2);
}

world::StartTask shell_task(const std::string& script, const std::string& name) {
  world::StartTask start;
  start.key = {alloc_id, name};
  start.driver = "raw_exec";
  start.command = "/bin/sh";
  start.args = {"-c", script};
  return start;
}

world::StartTask isolated_task(const std::string& script, const std::string& name) {
  auto start = shell_task(script, name);
  start.driver = "exec";
  start.user = "nobody";
  auto& isolation = start.isolation.emplace();
  for (const char* path :
       {"/bin", "/etc", "/lib", "/lib32", "/lib64", "/run/resolvconf", "/run/systemd/resolve", "/sbin", "/usr"})
    isolation.root.emplace(path, path);
  isolation.capabilities = {"audit_write", "chown",   "dac_override",     "fowner",  "fsetid", "kill",      "mknod",
                            "setuid",      "setfcap", "net_bind_service", "setpcap", "setgid", "sys_chroot"};
  return start;
}

int agent_main(char** argv) {
  Host::Config config;
  config.alloc_dir = argv[2];
  config.state_dir = argv[3];
  config.cgroup_parent = argv[4];
  Agent agent(config);
  const std::string script = argv[5];
  agent.carry_out(script.starts_with("isolated:") ? isolated_task(script.substr(9)) : shell_task(script));
  const auto started = agent.wait_for<world::TaskStarted>();
  std::printf("%lld %llu %s\n", static_cast<long long>(started.handle.pid),
              static_cast<unsigned long long>(started.handle.start_ticks), started.handle.boot_id.c_str());
  std::fflush(stdout);
  while (true) ::pause();
}

void HostTest::make_alloc_dir(Agent& agent, const std::string& task) {
  agent.carry_out(world::MakeAllocDir{alloc_id, {task}});
  ASSERT_EQ(agent.wait_for<world::AllocDirMade>().error, "");
}

world::TaskExited HostTest::run(const world::StartTask& task) {
  Agent agent(sandbox.config());
  make_alloc_dir(agent, task.key.task);
  agent.carry_out(task);
  agent.wait_for<world::TaskStarted>();
  return agent.wait_for<world::TaskExited>();
}

world::TaskStartFailed HostTest::fail(const world::StartTask& task) {
  Agent agent(sandbox.config());
  make_alloc_dir(agent, task.key.task);
  agent.carry_out(task);
  return agent.wait_for<world::TaskStartFailed>();
}

std::string HostTest::log(const std::string& name) const {
  return read_small_file((alloc_root() / "alloc" / "logs" / name).string(), 64 * 1024 * 1024).value_or("(no such log)");
}

}  // namespace io_real::host

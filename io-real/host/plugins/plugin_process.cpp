#include "io-real/host/plugins/plugin_process.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cctype>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <optional>
#include <sstream>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "io-real/host/plugins/plugin_resolver.hpp"
#include "io-real/host/plugins/plugin_socket.hpp"
#include "io-real/host/supervisor/supervisor_spec.hpp"
#include "io-real/host/supervisor/task_process.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/spawn.hpp"
#include "io-real/host/tasks/launch.hpp"

namespace io_real::host {
namespace {

namespace fs = std::filesystem;

constexpr int left_plugin_timeout_ms = 5000;
constexpr int killed_plugin_timeout_ms = 100;

struct PluginRecord {
  std::string boot_id;
  ProcessName plugin;
  ProcessName agent;  // a copy of a data directory must not kill the plugins of the original
  std::string name;
};

std::string format_plugin_record(const PluginRecord& record) {
  return fmt::format("{} {} {} {} {} {}", record.boot_id, record.plugin.pid, record.plugin.start_ticks,
                     record.agent.pid, record.agent.start_ticks, record.name);
}

std::optional<PluginRecord> parse_plugin_record(const std::string& text) {
  PluginRecord record;
  std::istringstream in(text);
  in >> record.boot_id >> record.plugin.pid >> record.plugin.start_ticks >> record.agent.pid >>
      record.agent.start_ticks;
  return std::getline(in.ignore(), record.name, '\0') ? std::optional(record) : std::nullopt;
}

Fd open_recorded(const ProcessName& name) { return open_process(static_cast<pid_t>(name.pid), name.start_ticks); }

// Returns false and sets errno if the plugin may still run without its agent.
bool end_if_left(const fs::path& path, const PluginRecord& record) {
  if (record.boot_id == boot_id()) {
    if (open_recorded(record.agent)) return true;
    if (may_pass(errno)) return false;
    const Fd plugin = open_recorded(record.plugin);
    if (!plugin && may_pass(errno)) return false;
    if (plugin) kill_process(plugin);
    if (plugin && !wait_for_end(plugin, left_plugin_timeout_ms)) return errno = ETIMEDOUT, false;
  }
  ::unlink(path.c_str());
  return true;
}

std::vector<std::string> plugin_environment(const fs::path& sockets) {
  auto variables = shareable_env(environ, {});
  // These would make the plugin use TLS or multiplexing, if the agent itself was started by go-plugin.
  for (const char* const name : {"PLUGIN_CLIENT_CERT", "PLUGIN_MULTIPLEX_GRPC", "PLUGIN_UNIX_SOCKET_GROUP"})
    variables.erase(name);
  variables["NOMAD_PLUGIN_MAGIC_COOKIE"] = "e4327c2e01eabfd75a8a67adb114fb34a757d57eee7728d857a8cec6e91a7255";
  variables["PLUGIN_PROTOCOL_VERSIONS"] = "2";
  variables["PLUGIN_UNIX_SOCKET_DIR"] = sockets;
  std::vector<std::string> env;
  for (const auto& [name, value] : variables) env.push_back(name + '=' + value);
  return env;
}

// A full disk must not keep the plugin from recovering its tasks, so it runs even without a record.
fs::path write_plugin_record(const fs::path& state_dir, const std::string& name, pid_t pid) {
  fs::path path = plugin_records(state_dir) / std::to_string(pid);
  const PluginRecord record{
      boot_id(), {pid, start_ticks(pid).value_or(0)}, {::getpid(), start_ticks(::getpid()).value_or(0)}, name};
  ::mkdir(path.parent_path().c_str(), 0700);
  replace_file(path, format_plugin_record(record), false);
  return path;
}

// The systemd unit protects the agent from the OOM killer. A plugin that leaks memory must not inherit that.
void expose_to_oom_killer(pid_t pid) {
  const std::string file = fmt::format("/proc/{}/oom_score_adj", pid);
  if (read_line(file).starts_with('-')) write_control(file, "0");
}

}  // namespace

PluginProcess::PluginProcess(std::int64_t pid, Fd process, fs::path record)
    : pid_(pid), process_(std::move(process)), record_(std::move(record)) {}

PluginProcess::~PluginProcess() {
  if (!process_) return;
  kill();
  if (!wait_for_end(process_, killed_plugin_timeout_ms)) return;  // the next agent finds its record
  reap(process_);
  ::unlink(record_.c_str());
}

void PluginProcess::kill() const { kill_process(process_); }

std::string PluginProcess::take_status() const {
  siginfo_t info{};
  ::waitid(P_PIDFD, static_cast<id_t>(process_.get()), &info, WEXITED | WNOHANG);
  if (info.si_code != CLD_KILLED && info.si_code != CLD_DUMPED) return fmt::format("exit status {}", info.si_status);
  const char* const description = ::sigdescr_np(info.si_status);
  std::string text = description != nullptr ? description : std::to_string(info.si_status);
  text[0] = static_cast<char>(std::tolower(text[0]));
  return "signal: " + text;
}

fs::path plugin_records(const fs::path& state_dir) { return state_dir / "plugin-processes"; }

std::string end_left_plugins(const fs::path& state_dir, const std::string& name) {
  std::string error;
  for (const fs::path& path : paths_in(plugin_records(state_dir))) {
    const auto bytes = read_small_file(path);
    const auto record = bytes ? parse_plugin_record(*bytes) : std::nullopt;
    if (!bytes && may_pass(errno))
      error = errno_text("read " + path.string(), errno);
    else if (!record)
      ::unlink(path.c_str());  // a power loss has truncated it
    else if (!end_if_left(path, *record) && record->name == name)
      error = errno_text(fmt::format("failed to kill process {} of the previous agent", record->plugin.pid), errno);
  }
  return error;
}

std::expected<LaunchedPlugin, std::string> launch_plugin(const fs::path& state_dir,
                                                         const core::world::StartPlugin& start) {
  if (auto error = end_left_plugins(state_dir, start.name); !error.empty()) return std::unexpected(std::move(error));
  fs::path sockets = socket_folder(state_dir);
  if (auto error = make_socket_folder(sockets); !error.empty()) return std::unexpected(std::move(error));

  Pipe output;
  Pipe errors;
  const auto open = [](Pipe& pipe) {
    return open_pipe(pipe) && ::fcntl(pipe.read.get(), F_SETFL, O_NONBLOCK) == 0 &&
           (pipe.write = lifted(std::move(pipe.write)));
  };
  if (!open(output) || !open(errors)) return std::unexpected(errno_text("pipe", errno));
  std::vector<std::string> argv = start.args;
  argv.insert(argv.begin(), start.path);
  pid_t pid = 0;
  int error = 0;
  const auto spawn = [&] {
    error = spawn_command(argv, plugin_environment(sockets), {-1, output.write.get(), errors.write.get()}, pid);
  };
  if (start.name_servers.empty()) {
    spawn();
  } else if (const std::string why = with_name_servers(start.name_servers, state_dir / "plugin-resolv.conf", spawn);
             !why.empty()) {
    write_all(errors.write.get(), "[WARN] the plugin's tasks cannot resolve service names: " + why + '\n');
    spawn();
  }
  if (error != 0) return std::unexpected(errno_text("fork/exec " + start.path, error));

  Fd process = open_child(pid);
  Fd ended = process ? open_child(pid) : Fd();
  if (!ended) {
    std::string failed = errno_text("pidfd_open", errno);
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    return std::unexpected(std::move(failed));
  }
  fs::path record = write_plugin_record(state_dir, start.name, pid);
  expose_to_oom_killer(pid);
  return LaunchedPlugin{PluginProcess(pid, std::move(process), std::move(record)), std::move(ended),
                        std::move(output.read), std::move(errors.read), std::move(sockets)};
}

}  // namespace io_real::host

#include "io-real/host/host.hpp"

#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <expected>
#include <map>
#include <optional>
#include <utility>
#include <variant>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "core/world/signals.hpp"
#include "io-real/host/alloc/alloc_changes.hpp"
#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/alloc/alloc_files.hpp"
#include "io-real/host/alloc/folder_removals.hpp"
#include "io-real/host/alloc/network_namespaces.hpp"
#include "io-real/host/alloc/task_files.hpp"
#include "io-real/host/cgroups/adjust.hpp"
#include "io-real/host/cgroups/usage.hpp"
#include "io-real/host/fingerprint/fingerprint.hpp"
#include "io-real/host/lanes.hpp"
#include "io-real/host/plugins/plugin_tasks.hpp"
#include "io-real/host/programs/helper_programs.hpp"
#include "io-real/host/supervisor/supervisor_program.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/system/watched.hpp"
#include "io-real/host/tasks/end_notice.hpp"
#include "io-real/host/tasks/launch.hpp"
#include "io-real/host/tasks/recover.hpp"
#include "io-real/host/tasks/supervisors.hpp"

namespace io_real::host {
namespace {

namespace asio = boost::asio;
namespace world = core::world;

constexpr std::size_t max_waiting_signals = 64;  // for a task that is being started or recovered
constexpr std::chrono::seconds probe_timeout{15};
constexpr std::chrono::seconds stop_margin{15};    // for a supervisor to kill its task and record that
constexpr std::chrono::seconds record_timeout{2};  // from a notice of the end until it counts without the record
constexpr std::size_t probe_output_limit = 64 * 1024;

std::string own_path() {
  const char* const path = ::getenv("PATH");
  return path == nullptr ? "" : path;
}

}  // namespace

class Host::Impl : public std::enable_shared_from_this<Host::Impl> {
 public:
  Impl(asio::io_context& loop, Config config, Deliver deliver)
      : loop_(loop),
        config_(std::move(config)),
        deliver_(std::move(deliver)),
        pad_{.alloc_dir = config_.alloc_dir,
             .state_dir = config_.state_dir,
             .host_env = shareable_env(environ, config_.env_denylist),
             .path = own_path(),
             .use_cgroups = config_.use_cgroups,
             .cgroup_parent = config_.cgroup_parent,
             .cgroup_mounts = find_cgroup_mounts(),
             .open_files = config_.task_open_files,
             .supervisor = open_supervisor_program(),
             .is_state_temporary = config_.is_state_temporary},
        scope_({.cgroup_parent = config_.cgroup_parent,
                .mounts = pad_.cgroup_mounts,
                .may_ask_systemd = config_.may_ask_systemd && config_.use_cgroups,
                .stop_timeout = std::chrono::ceil<std::chrono::seconds>(config_.max_kill_timeout) + stop_margin}),
        removals_(loop, pad_, for_parts()),
        programs_(loop, pad_, for_parts(), deliver_),
        plugin_tasks_(loop, pad_, scope_, for_parts(), deliver_),
        lanes_(loop) {}

  void start(const world::StartTask& effect);
  void recover_task(const world::RecoverTask& effect);
  void order(const world::TaskKey& key, int signal);
  void adjust(const world::AdjustTask& effect) {
    if (plugin_tasks_.adjust(effect)) return;
    aside_and_tell(effect.key.alloc_id, [this, effect] { return adjust_task(pad_, scope_, effect); });
  }
  void look(const world::FingerprintHost& effect);

  const Config& config() const { return config_; }
  FolderRemovals& removals() { return removals_; }
  HelperPrograms& programs() { return programs_; }
  PluginTasks& plugin_tasks() { return plugin_tasks_; }

  // Delivers later, so that whoever carries effects out is not called back in the middle of it.
  void tell(world::Event event) {
    asio::post(loop_, [weak = weak_from_this(), event = std::move(event)]() mutable {
      if (const auto self = weak.lock()) self->deliver_(std::move(event));
    });
  }
  // Runs `work` on a worker, in order for all with the same `lane`, and `then(Impl&, its result)` on the loop.
  template <class Work, class Finish>
  void aside(const std::string& lane, Work work, Finish then) {
    lanes_.post(lane,
                [&loop = loop_, weak = weak_from_this(), work = std::move(work), then = std::move(then)]() mutable {
                  asio::post(loop, [weak, then = std::move(then), result = work()]() mutable {
                    if (const auto self = weak.lock()) then(*self, std::move(result));
                  });
                });
  }
  template <class Work>
  void aside_and_tell(const std::string& lane, Work work) {
    aside(lane, std::move(work), [](Impl& self, world::Event event) { self.deliver_(std::move(event)); });
  }

 private:
  // A task from StartTask or RecoverTask until its end has been told.
  struct Task {
    std::uint64_t life = 0;  // tells this Task from a later one of the same key, to callbacks on their way
    std::optional<Watched> report;
    std::optional<Watched> supervisor;
    std::optional<Watched> end_notice;
    std::optional<asio::steady_timer> record_timer;
    std::optional<LaunchError> failure;  // to be told when the supervisor has gone
    pid_t supervisor_pid = 0;            // of one that this Host has started
    bool runs = false;
    std::string warning;       // Launched::warning
    std::vector<int> waiting;  // signals that came before it ran
    world::TaskHandle handle;
    std::optional<asio::steady_timer> kill_timer;
  };

  // A fingerprint on its way: the machine's own part and each probe come by themselves.
  struct Look {
    world::HostFingerprinted host;
    std::map<std::string, world::ProbeResult> probes;
    std::size_t missing = 0;
  };
  void look_further(const std::shared_ptr<Look>& look);

  Aside for_parts() {
    return [this](const std::string& lane, std::function<Then()> work) {
      aside(lane, std::move(work), [](Impl&, Then then) { then(); });
    };
  }

  Task* find(const world::TaskKey& key, std::uint64_t life);
  Task& add(const world::TaskKey& key);
  void fail(const world::TaskKey& key, LaunchError error);
  void on_launched(const world::TaskKey& key, std::uint64_t life, Launched launched);
  void on_report(const world::TaskKey& key, Task& task);
  void find_out(const world::TaskKey& key, std::uint64_t life, const std::function<Recovered()>& look);
  void on_running(Task& task);
  void watch_supervisor(const world::TaskKey& key, Task& task);
  void on_supervisor_ended(const world::TaskKey& key, Task& task);
  void watch_end_notice(const world::TaskKey& key, Task& task, Fd notice);
  bool tell_noticed_end(const world::TaskKey& key, Task& task);
  void send(Task& task, int signal);

  asio::io_context& loop_;
  Config config_;
  Deliver deliver_;
  LaunchPad pad_;
  TaskScope scope_;
  std::map<world::TaskKey, Task> tasks_;
  std::map<std::uint64_t, Watched> lingering_;  // by life: the supervisors of tasks whose end has been told
  std::uint64_t lives_ = 0;
  FolderRemovals removals_;
  HelperPrograms programs_;
  PluginTasks plugin_tasks_;
  Lanes lanes_;  // last, so that its work ends before the rest is destroyed
};

Host::Impl::Task* Host::Impl::find(const world::TaskKey& key, std::uint64_t life) {
  const auto found = tasks_.find(key);
  return found != tasks_.end() && found->second.life == life ? &found->second : nullptr;
}

Host::Impl::Task& Host::Impl::add(const world::TaskKey& key) {
  Task& task = tasks_[key];
  task.life = ++lives_;
  return task;
}

void Host::Impl::fail(const world::TaskKey& key, LaunchError error) {
  tasks_.erase(key);
  deliver_(world::TaskStartFailed{key, std::move(error.text), error.recoverable});
}

void Host::Impl::start(const world::StartTask& effect) {
  const auto refuse = [&](std::string text) { tell(world::TaskStartFailed{effect.key, std::move(text), false}); };
  if (!is_plain_name(effect.key.alloc_id) || !is_plain_name(effect.key.task))
    return refuse("the allocation ID or task name is not a valid directory name");
  if (tasks_.contains(effect.key)) return refuse("the task is already running");

  Task& task = add(effect.key);
  // A plain capture would be const, so each move on the way to the worker would copy the task's environment.
  aside(
      effect.key.alloc_id, [this, effect = effect] { return launch(pad_, scope_, effect); },
      [key = effect.key, life = task.life](Impl& self, std::expected<Launched, LaunchError> launched) {
        if (self.find(key, life) == nullptr) return;
        if (!launched) return self.fail(key, std::move(launched.error()));
        self.on_launched(key, life, std::move(*launched));
      });
}

void Host::Impl::on_launched(const world::TaskKey& key, std::uint64_t life, Launched launched) {
  Task& task = *find(key, life);
  task.warning = std::move(launched.warning);
  task.supervisor.emplace(loop_, std::move(launched.process));
  task.supervisor_pid = launched.pid;
  task.report.emplace(loop_, std::move(launched.report));
  task.report->when_readable([weak = weak_from_this(), key, life] {
    const auto self = weak.lock();
    Task* const found = self ? self->find(key, life) : nullptr;
    if (found != nullptr) self->on_report(key, *found);
  });
}

void Host::Impl::on_report(const world::TaskKey& key, Task& task) {
  auto report = read_start_report(task.report->get());
  task.report.reset();
  if (!report)
    task.failure =
        LaunchError{"failed to launch command with executor: the supervisor exited before starting the task", true};
  else if (!report->failed.empty())
    task.failure = explain(*report);
  // A start that failed is told once its supervisor has gone, so that the next one finds nothing in its way.
  watch_supervisor(key, task);
  if (task.failure) return;
  watch_end_notice(key, task, open_end_notice(task.supervisor_pid));
  task.handle = {.pid = report->pid, .start_ticks = report->start_ticks};
  on_running(task);
  if (!task.warning.empty()) report->warnings.push_back(std::move(task.warning));
  deliver_(world::TaskStarted{
      key,
      {.pid = report->pid, .start_ticks = report->start_ticks, .boot_id = boot_id(), .reports_shutdown = true},
      report->warnings});
}

void Host::Impl::recover_task(const world::RecoverTask& effect) {
  if (tasks_.contains(effect.key)) return;  // what is told of it stands for both
  if (!is_plain_name(effect.key.alloc_id) || !is_plain_name(effect.key.task))
    return tell(world::TaskLost{effect.key, "the allocation ID or task name is not a valid directory name"});
  find_out(effect.key, add(effect.key).life, [&pad = pad_, effect] { return recover(pad.state_dir, effect); });
}

// `look` retries for a few seconds itself, so asking it again at once is no busy loop.
void Host::Impl::find_out(const world::TaskKey& key, std::uint64_t life, const std::function<Recovered()>& look) {
  aside(
      key.alloc_id,
      [&pad = pad_, key, look] {
        Recovered recovered = look();
        if (!core::base::holds_alternative<StillRuns>(recovered) &&
            !core::base::holds_alternative<NotKnownYet>(recovered))
          remove_gained_groups(pad, key);
        return recovered;
      },
      [key, life, look](Impl& self, Recovered recovered) {
        Task* const found = self.find(key, life);
        if (found == nullptr) return;
        if (core::base::holds_alternative<NotKnownYet>(recovered)) return self.find_out(key, life, look);
        if (auto* const runs = core::base::get_if<StillRuns>(&recovered)) {
          found->supervisor.emplace(self.loop_, std::move(runs->supervisor));
          self.watch_supervisor(key, *found);
          self.watch_end_notice(key, *found, std::move(runs->end_notice));
          found->handle = runs->handle;
          self.on_running(*found);
          return self.deliver_(world::TaskStarted{key, std::move(runs->handle)});
        }
        if (core::base::holds_alternative<world::TaskLost>(recovered) && self.tell_noticed_end(key, *found)) return;
        self.tasks_.erase(key);
        if (auto* const exited = core::base::get_if<world::TaskExited>(&recovered))
          return self.deliver_(std::move(*exited));
        self.deliver_(core::base::get<world::TaskLost>(std::move(recovered)));
      });
}

void Host::Impl::on_running(Task& task) {
  task.runs = true;
  for (const int signal : std::exchange(task.waiting, {})) send(task, signal);
}

void Host::Impl::watch_supervisor(const world::TaskKey& key, Task& task) {
  task.supervisor->when_readable([weak = weak_from_this(), key, life = task.life] {
    const auto self = weak.lock();
    Task* const found = self ? self->find(key, life) : nullptr;
    if (found != nullptr) self->on_supervisor_ended(key, *found);
  });
}

void Host::Impl::on_supervisor_ended(const world::TaskKey& key, Task& task) {
  const Fd ended = task.supervisor->release();
  task.supervisor.reset();
  task.runs = false;
  reap(ended);
  if (task.failure) return fail(key, std::move(*task.failure));
  find_out(key, task.life, [&pad = pad_, key] { return ending(pad.state_dir, key); });
}

// The record is preferred, because a task whose end is recorded never runs again by mistake.
void Host::Impl::watch_end_notice(const world::TaskKey& key, Task& task, Fd notice) {
  if (!notice) return;
  task.end_notice.emplace(loop_, std::move(notice)).when_readable([this, key, &task] {
    task.record_timer.emplace(loop_, record_timeout)
        .async_wait([weak = weak_from_this(), key, life = task.life](const auto&) {
          const auto self = weak.lock();
          if (Task* const found = self ? self->find(key, life) : nullptr) self->tell_noticed_end(key, *found);
        });
  });
}

bool Host::Impl::tell_noticed_end(const world::TaskKey& key, Task& task) {
  auto exited = task.end_notice ? read_end_notice(task.end_notice->get(), key) : std::nullopt;
  if (!exited) return false;
  if (task.supervisor)
    lingering_.try_emplace(task.life, loop_, task.supervisor->release())
        .first->second.when_readable([this, life = task.life] { reap(lingering_.extract(life).mapped().release()); });
  aside(key.alloc_id, [&pad = pad_, key] { return remove_gained_groups(pad, key), true; }, [](Impl&, bool) {});
  tasks_.erase(exited->key);
  deliver_(std::move(*exited));
  return true;
}

// A supervisor that is stuck in a call to a hanging disk takes no orders, so a task that outlives one is killed here.
void Host::Impl::send(Task& task, int signal) {
  queue_order(task.supervisor->get(), signal);
  if (signal != SIGKILL || task.kill_timer) return;
  task.kill_timer.emplace(loop_, std::chrono::seconds(2)).async_wait([handle = task.handle](const auto& cancelled) {
    const auto pid = static_cast<pid_t>(handle.pid);
    if (!cancelled && pid > 1 && open_process(pid, handle.start_ticks)) ::kill(-pid, SIGKILL);
  });
}

void Host::Impl::order(const world::TaskKey& key, int signal) {
  const auto found = tasks_.find(key);
  if (found == tasks_.end()) return;
  Task& task = found->second;
  if (task.runs) return send(task, signal);
  if (task.waiting.size() < max_waiting_signals || signal == SIGKILL) task.waiting.push_back(signal);
}

void Host::Impl::look(const world::FingerprintHost& effect) {
  const auto look = std::make_shared<Look>();
  look->missing = effect.probes.size() + 1;
  for (const auto& probe : effect.probes) {
    world::RunProgram program{.argv = probe.argv, .timeout = probe_timeout, .output_limit = probe_output_limit};
    program.env = pad_.host_env;
    programs_.run(program, [this, look, probe](world::ProgramRan ran) {
      auto& result = look->probes[probe.name];
      result = {ran.exit_code, std::move(ran.output) + std::move(ran.errors), std::move(ran.error), "", ran.code};
      if (const auto path = find_program(probe.argv.empty() ? "" : probe.argv.front(), pad_.path)) {
        std::error_code error;
        result.path = std::filesystem::canonical(*path, error).string();
      }
      look_further(look);
    });
  }
  const FingerprintOptions options{config_.alloc_dir, config_.network_interface, pad_.host_env, effect.folders};
  aside(
      "", [options, token = effect.token] { return fingerprint(options, token); },
      [look](Impl& self, world::HostFingerprinted host) {
        look->host = std::move(host);
        self.look_further(look);
      });
}

void Host::Impl::look_further(const std::shared_ptr<Look>& look) {
  if (--look->missing > 0) return;
  look->host.probes = std::move(look->probes);
  deliver_(std::move(look->host));
}

Host::Host(asio::io_context& loop, Config config, Deliver deliver)
    : impl_(std::make_shared<Impl>(loop, std::move(config), std::move(deliver))) {}
Host::~Host() = default;

void Host::carry_out(const world::FingerprintHost& effect) { impl_->look(effect); }

void Host::carry_out(const world::MakeAllocDir& effect) {
  impl_->removals().cancel(effect.alloc_id);
  impl_->aside_and_tell(effect.alloc_id, [alloc_dir = impl_->config().alloc_dir, effect = effect] {
    const std::string path = alloc_dir / effect.alloc_id;
    const int error = ::access(path.c_str(), F_OK) == 0 ? 0 : errno;
    if (may_pass(error)) return world::AllocDirMade{effect.alloc_id, errno_text("access " + path, error)};
    return world::AllocDirMade{effect.alloc_id, make_alloc_dir(alloc_dir, effect), error == ENOENT};
  });
}

void Host::carry_out(const world::RemoveAllocDir& effect) { impl_->removals().start(effect.alloc_id); }

void Host::carry_out(const world::StartTask& effect) { impl_->start(effect); }
void Host::carry_out(const world::RecoverTask& effect) { impl_->recover_task(effect); }
void Host::carry_out(const world::SignalTask& effect) {
  if (!effect.socket.empty() && write_to_task_socket(impl_->config().alloc_dir, effect)) return;
  if (const auto signal = world::signal_number(effect.signal)) impl_->order(effect.key, *signal);
}
void Host::carry_out(const world::KillTask& effect) { impl_->order(effect.key, SIGKILL); }
void Host::carry_out(const world::AdjustTask& effect) { impl_->adjust(effect); }
void Host::carry_out(const world::PreparePluginTask& effect) { impl_->plugin_tasks().carry_out(effect); }
void Host::carry_out(const world::ReleasePluginTask& effect) { impl_->plugin_tasks().carry_out(effect); }

void Host::carry_out(const world::ReadAllocFile& effect) {
  impl_->aside_and_tell(effect.alloc_id,
                        [alloc_dir = impl_->config().alloc_dir, effect] { return read_alloc_file(alloc_dir, effect); });
}
void Host::carry_out(const world::ListAllocDir& effect) {
  impl_->aside_and_tell(effect.alloc_id,
                        [alloc_dir = impl_->config().alloc_dir, effect] { return list_alloc_dir(alloc_dir, effect); });
}

void Host::carry_out(const world::FindTasks& effect) {
  impl_->aside_and_tell(
      "", [state_dir = impl_->config().state_dir, effect] { return find_tasks(state_dir, effect.token); });
}
void Host::carry_out(const world::KillFoundTasks& effect) {
  impl_->aside_and_tell("", [state_dir = impl_->config().state_dir, effect] {
    kill_found_tasks(effect.tasks);
    return find_tasks(state_dir, effect.token);
  });
}

void Host::carry_out(const world::ChangeAllocFiles& effect) {
  impl_->aside_and_tell(effect.alloc_id, [alloc_dir = impl_->config().alloc_dir, effect] {
    return change_alloc_files(alloc_dir, effect);
  });
}
void Host::carry_out(const world::WriteTaskFile& effect) {
  impl_->aside_and_tell(effect.key.alloc_id,
                        [alloc_dir = impl_->config().alloc_dir, state_dir = impl_->config().state_dir, effect] {
                          return write_task_file(alloc_dir, state_dir, effect);
                        });
}
void Host::carry_out(const world::ReadTaskFile& effect) {
  impl_->aside_and_tell(effect.key.alloc_id,
                        [alloc_dir = impl_->config().alloc_dir, effect] { return read_task_file(alloc_dir, effect); });
}
void Host::carry_out(const world::RunProgram& effect) { impl_->programs().carry_out(effect); }
void Host::carry_out(const world::EndWork& effect) { impl_->programs().carry_out(effect); }

void Host::carry_out(const world::MeasureHost& effect) {
  impl_->aside_and_tell("",
                        [alloc_dir = impl_->config().alloc_dir, effect] { return measure_host(alloc_dir, effect); });
}
void Host::carry_out(const world::MeasureTask& effect) {
  impl_->aside_and_tell(effect.key.alloc_id,
                        [state_dir = impl_->config().state_dir, effect] { return measure_task(state_dir, effect); });
}

void Host::carry_out(const world::MakeNetworkNamespace& effect) {
  impl_->aside_and_tell(effect.alloc_id, [owner = impl_->config().alloc_dir, effect] {
    const auto made = make_network_namespace(effect.alloc_id, owner);
    return made ? world::NetworkNamespaceMade{effect.token, made->path, made->was_there, ""}
                : world::NetworkNamespaceMade{effect.token, "", false, made.error()};
  });
}
void Host::carry_out(const world::RemoveNetworkNamespace& effect) {
  impl_->aside_and_tell(effect.alloc_id, [owner = impl_->config().alloc_dir, effect] {
    return world::NetworkNamespaceRemoved{effect.token, remove_network_namespace(effect.alloc_id, owner)};
  });
}

}  // namespace io_real::host

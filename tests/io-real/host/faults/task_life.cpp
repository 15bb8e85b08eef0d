#include "tests/io-real/host/faults/task_life.hpp"

#include <chrono>
#include <csignal>
#include <exception>
#include <fstream>
#include <stdexcept>
#include <thread>
#include <variant>

#include "io-real/host/alloc/alloc_dir.hpp"
#include "io-real/host/system/files.hpp"
#include "io-real/host/system/process.hpp"
#include "io-real/host/tasks/supervisors.hpp"
#include "io-real/host/tasks/task_record.hpp"

namespace io_real::host {
namespace {

using namespace core::world;

const TaskKey life_key{alloc_id, "web"};
constexpr int killed = 128 + SIGKILL;

template <class Wanted>
Wanted as(const Event& event) {
  if (const auto* const wanted = core::base::get_if<Wanted>(&event)) return *wanted;
  if (const auto* const lost = core::base::get_if<TaskLost>(&event)) require(false, "the task is lost: " + lost->error);
  throw std::runtime_error("an unexpected event, number " + std::to_string(event.index()));
}

std::string all_of(const std::vector<std::string>& warnings) {
  std::string text;
  for (const std::string& warning : warnings) text += warning + "; ";
  return text;
}

std::string true_boot_id() { return read_line("/proc/sys/kernel/random/boot_id"); }

void check_end(const TaskExited& exited, int exit_code) {
  require_equal(std::to_string(exited.exit_code), std::to_string(exit_code), "the exit code");
  require(!exited.interrupted && !exited.oom_killed, "the end has a false cause");
}

}  // namespace

void PrintTo(const LifeShare& share, std::ostream* out) {
  *out << (share.kind == TaskKind::plain ? "plain_" : "isolated_") << share.part << "_of_" << share.parts;
}

std::vector<LifeShare> all_shares(std::size_t parts) {
  std::vector<LifeShare> shares;
  for (const TaskKind kind : {TaskKind::plain, TaskKind::isolated})
    for (std::size_t part = 1; part <= parts; ++part) shares.push_back({kind, part, parts});
  return shares;
}

TaskLife::TaskLife(TaskKind kind) : machine_(kind) {}

std::string TaskLife::play() {
  return guarded([this] {
    start_agent();
    machine_.make_earlier_alloc("earlier");
    make_folders(MakeAllocDir::Mode::create, "earlier");
    machine_.check_file("../alloc/data/kept", "earlier");
    write_files();
    start_task();
    // An overlay caches this failed lookup, and would not see a file written directly to an underlying layer.
    machine_.check_file("conf/app", "(missing)", stage_.handle.pid);
    write_file("conf/app", "written while it runs\n");
    if (machine_.is_isolated()) adjust_task("0");
    start_agent();
    make_folders(MakeAllocDir::Mode::restore);
    recover_running();
    if (machine_.is_isolated()) adjust_task("");
    end_task(0);
    start_agent();
    recover_ended();
    // Only plain tasks run these steps. Records and logs are the same for both task kinds, and building a root file
    // system takes hundreds of calls.
    if (!machine_.is_isolated()) {
      start_task();
      start_agent();  // the new agent is not asked to recover the running task
      start_task();
      end_task(killed);
    }
    // Imitate a reboot. An earlier release kept secrets on the disk.
    unmount_allocations(machine_.alloc().parent_path());
    note([this] { stage_.has_old_secret = true; });
    std::ofstream(machine_.alloc() / "web/secrets/old") << TestMachine::secret;
    make_folders(MakeAllocDir::Mode::reboot);
    remove_folders();
  });
}

std::string TaskLife::play_after_boot(const DiskImage& image, const LifeStage& stage, bool has_begun) {
  return guarded([&] {
    restore_image(image, machine_.root());
    start_agent();
    if (stage.is_being_removed) return remove_folders();
    make_folders(stage.has_folder ? MakeAllocDir::Mode::reboot : MakeAllocDir::Mode::create);
    // Core may or may not have stored the handle.
    if (stage.run > 0) check_after_boot({}, stage, has_begun);
    if (stage.handle.pid != 0) check_after_boot(stage.handle, stage, has_begun);
    may_lack_log_ = true;
    write_files();  // core writes them again before each start
    start_task();
    end_task(0);
    remove_folders();
  });
}

std::string TaskLife::guarded(const std::function<void()>& steps) {
  calls_.emplace([this](const SystemCall& call) -> std::optional<int> {
    const std::lock_guard lock(mutex_);
    if (const auto error = intercept(call)) return error;
    if (call.kind != SystemCall::Kind::sync) return std::nullopt;
    if (disk_) disk_->sync(call.descriptor);
    return 0;  // only the model matters, so skip the slow real fsync
  });
  std::string failure;
  try {
    steps();
  } catch (const std::exception& error) {
    failure = step_ + ": " + error.what();
  }
  agent_.reset();
  // Supervisors need the interceptor for as long as they run.
  if (!failure.empty()) kill_found_tasks(find_tasks(machine_.config().state_dir, {}).tasks);
  calls_.reset();
  return failure;
}

void TaskLife::step(const std::string& name, const std::function<std::string()>& attempt) {
  step_ = name;
  if (const std::string error = attempt(); !error.empty()) {
    note([&] { require(accept(error), "no fault explains this error: " + error); });
    require_equal(attempt(), "", "the error of the second attempt");
  }
  note([this] { step_done(); });
}

void TaskLife::note(const std::function<void()>& change) {
  const std::lock_guard lock(mutex_);
  change();
}

template <class Effect>
Event TaskLife::ask(const Effect& effect) {
  calls_->run([&] { agent_->carry_out(effect); });
  return next_event();
}

Event TaskLife::next_event() {
  std::optional<Event> event;
  calls_->run([&] { event = agent_->next_event(); });
  require(event.has_value(), "there is no answer");
  return *event;
}

void TaskLife::start_agent() {
  const Host::Config config = machine_.config();
  agent_.reset();
  step("start an agent", [&] {
    std::string error;
    calls_->run([&] {
      error = Host::prepare(config);
      if (error.empty()) error = check_records(config.state_dir);
      if (error.empty()) agent_ = std::make_unique<Agent>(config);
    });
    return error;
  });
  machine_.check_agent_folders();
  note([this] {
    if (!disk_) disk_.emplace(machine_.root());
  });
}

void TaskLife::make_folders(MakeAllocDir::Mode mode, const std::string& data_from) {
  const bool is_missing = !std::filesystem::exists(machine_.alloc());
  bool was_missing = false;
  const FolderAccess access =
      machine_.is_isolated() ? FolderAccess{.users = {"daemon"}, .nosuid = true} : FolderAccess{};
  step("make the folders", [&] {
    const auto made = as<AllocDirMade>(ask(MakeAllocDir{alloc_id, {"web"}, data_from, {}, mode, access}));
    was_missing = was_missing || made.was_missing;
    if (made.error.empty()) note([this] { stage_.has_folder = true; });
    return made.error;
  });
  require(was_missing == is_missing, "was_missing is wrong");
  machine_.check_alloc_folders();
  check_disk();
}

void TaskLife::write_file(const std::string& path, const std::string& bytes, const std::string& owner) {
  step("write " + path, [&] {
    const WriteTaskFile write{.key = life_key, .path = "web/" + path, .bytes = bytes, .owner = owner};
    return as<TaskFileWritten>(ask(write)).error;
  });
  machine_.check_file(path, bytes, task_ ? stage_.handle.pid : 0);
}

void TaskLife::write_files() {
  write_file("local/run", TestMachine::script);
  write_file("secrets/vault_token", std::string(TestMachine::secret) + '\n', machine_.task(0).user);
  check_disk();
}

void TaskLife::start_task() {
  note([this] { stage_ = {.has_folder = true, .run = stage_.run + 1}; });
  const StartTask start = machine_.task(stage_.run);
  step("start run " + start.args[0], [&]() -> std::string {
    const Event answer = ask(start);
    if (const auto* const failed = core::base::get_if<TaskStartFailed>(&answer)) {
      require(failed->recoverable, "core would not try again: " + failed->error);
      if (!task_) machine_.check_no_cgroups();
      return failed->error;
    }
    const auto started = as<TaskStarted>(answer);
    was_warned_ = !started.warnings.empty();
    note([&] {
      stage_.handle = started.handle;
      require(!was_warned_ || accept(all_of(started.warnings)), "no fault explains: " + all_of(started.warnings));
    });
    return "";
  });
  require(!task_ || wait_for_end(task_, 0), "the run before is still there");
  require_equal(stage_.handle.boot_id, true_boot_id(), "the handle's boot ID");
  task_ = open_process(static_cast<pid_t>(stage_.handle.pid), stage_.handle.start_ticks);
  require(static_cast<bool>(task_), "the handle names no process");
  machine_.await_run(stage_.run);
  runs_ += start.args[0] + '\n';
  log_ += start.args[0] + " begins\n";
  require_equal(machine_.runs(), runs_, "the list of runs");
  if (!was_warned_) machine_.check_process(stage_.handle, start.limits);
}

void TaskLife::adjust_task(const std::string& cores) {
  AdjustTask adjust{life_key, machine_.task(0).limits};
  adjust.limits.memory_mb *= 2;
  adjust.limits.cores = cores;
  step("adjust to the cores \"" + cores + '"', [&] { return all_of(as<TaskAdjusted>(ask(adjust)).warnings); });
  if (!was_warned_) machine_.check_process(stage_.handle, adjust.limits);
}

void TaskLife::recover_running() {
  step("recover the task", [this] {
    require(as<TaskStarted>(ask(RecoverTask{life_key, stage_.handle})).handle == stage_.handle, "another handle");
    return "";
  });
  require(!wait_for_end(task_, 0), "the task has ended");
}

void TaskLife::end_task(int exit_code) {
  note([&] { stage_.true_exit_code = exit_code; });
  step("end run " + std::to_string(stage_.run), [&] {
    if (exit_code != killed) machine_.let_end(exit_code);
    check_end(as<TaskExited>(exit_code == killed ? ask(KillTask{life_key}) : next_event()), exit_code);
    note([this] {
      stage_.is_end_reported = true;
      may_lack_log_ = may_lack_log_ || is_disk_full();  // the supervisor does not wait for disk space
    });
    return "";
  });
  require(wait_for_end(task_, 0), "the task still runs");
  task_.reset();
  if (exit_code != killed) log_ += std::to_string(stage_.run) + " ends\n";
  if (!may_lack_log_) machine_.check_logs(log_);
  machine_.check_no_cgroups();
  check_disk();
}

void TaskLife::recover_ended() {
  step("recover the end", [this] {
    check_end(as<TaskExited>(ask(RecoverTask{life_key, stage_.handle})), *stage_.true_exit_code);
    return "";
  });
}

void TaskLife::check_after_boot(const TaskHandle& handle, const LifeStage& stage, bool has_begun) {
  step_ = handle.pid == 0 ? "recover without a handle" : "recover";
  const Event answer = ask(RecoverTask{life_key, handle});
  if (core::base::holds_alternative<TaskLost>(answer) && !stage.is_end_reported) return;
  const auto exited = as<TaskExited>(answer);
  if (stage.true_exit_code) return check_end(exited, *stage.true_exit_code);
  // Without a handle, the previous run's record represents the task until the next run starts.
  require(handle.pid == 0 && !has_begun && stage.run > 1,
          "unfinished work is reported with the exit code " + std::to_string(exited.exit_code));
}

// Checks the state that a power cut would leave now, regardless of earlier failures.
void TaskLife::check_disk() {
  const std::lock_guard lock(mutex_);
  disk_->look();
  for (const auto& [path, entry] : disk_->image({.names = true, .bytes = true}))
    require(!machine_.is_isolated() || !entry.bytes.contains(TestMachine::secret), "the secret is in " + path);
  if (!stage_.is_end_reported) return;
  DiskImage synced = disk_->image({});
  const auto record = parse_record(synced[record_path("state", life_key)].bytes);
  require(record && record->end && record->task.pid == stage_.handle.pid, "the reported end is not synced");
}

// RemoveAllocDir has no response, so wait for a ListAllocDir instead. It completes after the removal, and waiting for
// it runs the agent's event loop.
void TaskLife::remove_folders() {
  note([this] { stage_.is_being_removed = true; });
  step("remove the folders", [this] {
    calls_->run([this] { agent_->carry_out(RemoveAllocDir{alloc_id}); });
    const auto give_up = std::chrono::steady_clock::now() + patience;
    for (std::chrono::milliseconds pause{1};; pause *= 2) {
      ask(ListAllocDir{{}, alloc_id, ""});
      if (machine_.leftovers().empty() || std::chrono::steady_clock::now() > give_up) return "";
      std::this_thread::sleep_for(pause);
    }
  });
  require_equal(machine_.leftovers(), "", "what is left");
  machine_.check_no_cgroups();
  require(find_tasks(machine_.config().state_dir, {}).tasks.empty(), "a supervisor is left");
}

}  // namespace io_real::host

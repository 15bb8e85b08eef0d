// Runs a task's lifecycle through real Hosts whose system calls are intercepted.
//
// Each step sends an effect as core would. If the result is an error, the subclass's accept() must return true for it,
// and the retry must succeed. After each step, the result is checked against the actual files and processes.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "tests/io-real/host/faults/disk_model.hpp"
#include "tests/io-real/host/faults/interceptor.hpp"
#include "tests/io-real/host/faults/test_machine.hpp"

namespace io_real::host {

/// The progress of a task's lifecycle.
struct LifeStage {
  bool has_folder = false;            // the Host has reported creating the allocation directory
  int run = 0;                        // the latest run that the Host was asked to start
  core::world::TaskHandle handle;     // handle of that run; pid is 0 until reported
  std::optional<int> true_exit_code;  // set once the run is exiting or has exited
  bool is_end_reported = false;
  bool has_old_secret = false;  // the test has written a secret to the disk
  bool is_being_removed = false;
  friend bool operator==(const LifeStage&, const LifeStage&) = default;
};

/// One of `parts` equal shards of the possible faults for a task kind.
struct LifeShare {
  TaskKind kind;
  std::size_t part;  // starts at 1
  std::size_t parts;
};
void PrintTo(const LifeShare& share, std::ostream* out);
/// Returns all shards for both task kinds.
std::vector<LifeShare> all_shares(std::size_t parts);

class TaskLife {
 public:
  explicit TaskLife(TaskKind kind);
  virtual ~TaskLife() = default;
  TaskLife(const TaskLife&) = delete;
  TaskLife& operator=(const TaskLife&) = delete;

  /// Runs the task under several agents, from creating its folders to removing them. Returns the first failed check, or
  /// "".
  std::string play();
  /// Alternative to play(): starts a new agent on `image`, as after a power loss at `stage`. `has_begun` is true if the
  /// task's program had been executed in that run.
  std::string play_after_boot(const DiskImage& image, const LifeStage& stage, bool has_begun);

 protected:
  // The virtual functions below are called with `mutex_` locked.
  /// Returns an errno if the call should fail.
  virtual std::optional<int> intercept(const SystemCall& /*call*/) { return std::nullopt; }
  /// Returns true if an injected fault explains this error or warning, and then clears that fault.
  virtual bool accept(const std::string& /*error*/) { return false; }
  virtual void step_done() {}
  virtual bool is_disk_full() const { return false; }

  TestMachine machine_;
  std::mutex mutex_;
  LifeStage stage_;                // mutex_ guards this field and the next
  std::optional<DiskModel> disk_;  // set once the agent's folders exist

 private:
  std::string guarded(const std::function<void()>& steps);
  void step(const std::string& name, const std::function<std::string()>& attempt);
  void note(const std::function<void()>& change);
  template <class Effect>
  core::world::Event ask(const Effect& effect);
  core::world::Event next_event();

  void start_agent();
  void make_folders(core::world::MakeAllocDir::Mode mode, const std::string& data_from = "");
  void write_file(const std::string& path, const std::string& bytes, const std::string& owner = "");
  void write_files();
  void start_task();
  void adjust_task(const std::string& cores);
  void recover_running();
  void end_task(int exit_code);
  void recover_ended();
  void check_after_boot(const core::world::TaskHandle& handle, const LifeStage& stage, bool has_begun);
  void check_disk();
  void remove_folders();

  std::string step_;
  std::string runs_;  // the expected value of TestMachine::runs
  std::string log_;
  bool may_lack_log_ = false;
  bool was_warned_ = false;  // the Host warned that the running task's setup is incomplete
  Fd task_;
  std::unique_ptr<Agent> agent_;
  std::optional<Interceptor> calls_;  // set while a lifecycle runs
};

}  // namespace io_real::host

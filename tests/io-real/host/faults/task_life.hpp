// The life of a task, played through real Hosts whose system calls are intercepted.
//
// Each step sends an effect as core would. If the answer is an error, a subclass must accept it, and the step must then
// succeed when it is tried again. After each step, what the answer says is checked on the machine.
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

/// How far a life has come.
struct LifeStage {
  bool has_folder = false;            // the Host has said so
  int run = 0;                        // the latest that the Host was asked to start
  core::world::TaskHandle handle;     // of that run; pid 0: not reported yet
  std::optional<int> true_exit_code;  // the run is ending, or has ended, with this
  bool is_end_reported = false;
  bool has_old_secret = false;  // the test itself has put one on the disk
  bool is_being_removed = false;
  friend bool operator==(const LifeStage&, const LifeStage&) = default;
};

/// One of `parts` equal shares of the faults that a kind of task can meet.
struct LifeShare {
  TaskKind kind;
  std::size_t part;  // from 1
  std::size_t parts;
};
void PrintTo(const LifeShare& share, std::ostream* out);
/// All shares of both kinds.
std::vector<LifeShare> all_shares(std::size_t parts);

class TaskLife {
 public:
  explicit TaskLife(TaskKind kind);
  virtual ~TaskLife() = default;
  TaskLife(const TaskLife&) = delete;
  TaskLife& operator=(const TaskLife&) = delete;

  /// Runs the task under several agents, from the first folder to the removal of the last. Returns the first
  /// check that failed, or "".
  std::string play();
  /// Instead of that: a new agent on a machine that has lost power at `stage`, and has started again with `image`.
  /// `has_begun` says whether the task's program had been executed in that run.
  std::string play_after_boot(const DiskImage& image, const LifeStage& stage, bool has_begun);

 protected:
  // These are called with `mutex_` locked.
  /// An errno for a call that is to fail.
  virtual std::optional<int> intercept(const SystemCall& /*call*/) { return std::nullopt; }
  /// Whether a fault explains this error or warning. That fault is over afterwards.
  virtual bool accept(const std::string& /*error*/) { return false; }
  virtual void step_done() {}
  virtual bool is_disk_full() const { return false; }

  TestMachine machine_;
  std::mutex mutex_;
  LifeStage stage_;                // guarded by mutex_, as is the next
  std::optional<DiskModel> disk_;  // once the agent's folders exist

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
  std::string runs_;  // what TestMachine::runs should be
  std::string log_;
  bool may_lack_log_ = false;
  bool was_warned_ = false;  // that the running task lacks something
  Fd task_;
  std::unique_ptr<Agent> agent_;
  std::optional<Interceptor> calls_;  // during a play
};

}  // namespace io_real::host

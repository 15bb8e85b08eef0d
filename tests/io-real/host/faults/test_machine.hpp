// The machine that a task's life (task_life.hpp) is played on: a sandbox, the task to run in it, and checks of what is
// true there. A check that fails throws std::runtime_error, which ends that one life.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tests/io-real/host/host_fixture.hpp"

namespace io_real::host {

enum class TaskKind {
  plain,     // as the agent's user, without control groups: any user can run it
  isolated,  // with a root, a user, limits and a volume, and with its secrets in memory
};
/// Why this machine cannot run such a task, as a reason for a skip; empty if it can.
std::string missing_for(TaskKind kind);

void require(bool holds, const std::string& otherwise);
void require_equal(const std::string& found, const std::string& wanted, const std::string& what);

class TestMachine {
 public:
  static constexpr const char* secret = "s3cr3t-t0k3n";
  /// The task's command. Its argument is the number of the run. It waits until `let_end` gives it an exit code.
  static const std::string script;

  explicit TestMachine(TaskKind kind);
  ~TestMachine();
  TestMachine(const TestMachine&) = delete;
  TestMachine& operator=(const TestMachine&) = delete;

  bool is_isolated() const { return kind_ == TaskKind::isolated; }
  const std::filesystem::path& root() const { return sandbox_->root; }
  std::filesystem::path alloc() const { return root() / "allocs" / alloc_id; }
  /// Whether the path is on its disk, as the agent or the task sees it.
  bool is_on_disk(const std::string& path) const;
  Host::Config config() const;
  core::world::StartTask task(int run) const;
  /// An ended allocation whose `alloc/data/kept` holds its ID.
  void make_earlier_alloc(const std::string& id) const;

  /// The numbers of the runs that have begun, one a line.
  std::string runs() const;
  /// Waits until the task has begun, and checks what it can read.
  void await_run(int run);
  void let_end(int exit_code) const;

  void check_agent_folders() const;
  void check_alloc_folders() const;
  /// `path` is relative to the task's folder. For an isolated task that runs, `pid` is its process.
  void check_file(const std::string& path, const std::string& bytes, std::int64_t pid = 0) const;
  void check_process(const core::world::TaskHandle& handle, const core::world::TaskLimits& limits) const;
  void check_logs(const std::string& wanted) const;
  void check_no_cgroups() const;
  /// What there is of the allocation: folders, records, mounts. Empty: nothing.
  std::string leftovers() const;

 private:
  void make_host_files() const;

  TaskKind kind_;
  std::optional<Sandbox> sandbox_{std::in_place};
  std::optional<Signpost> ready_;
  std::optional<Signpost> gate_;
};

}  // namespace io_real::host

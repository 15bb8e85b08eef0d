// The environment for a task lifecycle (task_life.hpp): a sandbox, a task, and checks of their state. A failed check
// throws std::runtime_error, which ends only that lifecycle.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "tests/io-real/host/host_fixture.hpp"

namespace io_real::host {

enum class TaskKind {
  plain,     // runs as the agent's user without cgroups, so it needs no privileges
  isolated,  // has a root file system, a user, limits, a volume and in-memory secrets
};
/// Returns the skip reason if this machine cannot run such a task, or an empty string.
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
  /// Returns true if the path, as seen by the agent or the task, is on the sandbox's disk.
  bool is_on_disk(const std::string& path) const;
  Host::Config config() const;
  core::world::StartTask task(int run) const;
  /// Creates a terminal allocation whose `alloc/data/kept` contains its ID.
  void make_earlier_alloc(const std::string& id) const;

  /// Returns the numbers of the runs that have started, one per line.
  std::string runs() const;
  /// Waits until the task has begun, and checks what it can read.
  void await_run(int run);
  void let_end(int exit_code) const;

  void check_agent_folders() const;
  void check_alloc_folders() const;
  /// Checks a file's contents. `path` is relative to the task directory. For a running isolated task, `pid` is the
  /// task's process ID.
  void check_file(const std::string& path, const std::string& bytes, std::int64_t pid = 0) const;
  void check_process(const core::world::TaskHandle& handle, const core::world::TaskLimits& limits) const;
  void check_logs(const std::string& wanted) const;
  void check_no_cgroups() const;
  /// Lists the allocation's remaining folders, records and mounts. Empty if there are none.
  std::string leftovers() const;

 private:
  void make_host_files() const;

  TaskKind kind_;
  std::optional<Sandbox> sandbox_{std::in_place};
  std::optional<Signpost> ready_;
  std::optional<Signpost> gate_;
};

}  // namespace io_real::host

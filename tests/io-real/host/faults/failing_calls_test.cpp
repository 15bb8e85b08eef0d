// Runs a task's lifecycle once for each system call that it makes, and fails that call.
#include <cerrno>
#include <functional>
#include <iostream>
#include <map>
#include <utility>
#include <vector>

#include "io-real/host/system/files.hpp"
#include "tests/io-real/host/faults/task_life.hpp"

namespace io_real::host {
namespace {

// Identifies the call to fail by its name, path and occurrence. A global position would not be repeatable, because
// several processes make calls concurrently.
struct Fault {
  std::string call;  // "rename /state/tasks/ALLOC/web/record"
  int nth = 0;       // which occurrence of the call fails, starting at 1
  int error = 0;
  bool fills_disk = false;  // Every call that needs space fails until the step ends or the error is reported.
};

std::string text_of(const Fault& fault) {
  return errno_text(fault.call + " #" + std::to_string(fault.nth), fault.error) + (fault.fills_disk ? " (stays)" : "");
}

class FaultyLife : public TaskLife {
 public:
  FaultyLife(TaskKind kind, Fault fault) : TaskLife(kind), fault_(std::move(fault)) {}

  bool has_failed_call = false;
  std::vector<Fault> possible_faults;  // collected during a run without faults

 private:
  // Returns the errors that the call can really produce. Kernel pseudo-files have no I/O errors, but can run out of
  // memory.
  std::vector<int> errors_of(const SystemCall& call) const {
    using enum SystemCall::Kind;
    const std::string& path = call.path;
    if (call.kind == mount) return {ENOSPC};
    if (machine_.is_on_disk(path)) return call.kind == allocate ? std::vector{EIO, ENOSPC} : std::vector{EIO};
    if (path.starts_with("/memfd:nomad") && call.name == "write") return {ENOSPC};
    if (call.kind != read && call.kind != allocate) return {};
    if (path.starts_with("/sys/fs/cgroup/")) return {call.name == "mkdir" ? ENOSPC : ENOMEM};
    // Only fail reads of the /proc files that the host code uses, because sanitizers read /proc too. For mountinfo,
    // only fail the open, because the number of reads depends on the machine.
    const bool is_ours = path.ends_with("/boot_id") || path.ends_with("/stat") || path.ends_with("/oom_score_adj") ||
                         path.ends_with("/root") || (path.ends_with("/mountinfo") && call.name == "open");
    return path.starts_with("/proc/") && is_ours ? std::vector{ENOMEM} : std::vector<int>{};
  }

  // Returns a name for the call that is the same in every run.
  std::string name_call(const SystemCall& call) const {
    std::string path = call.path;
    const auto replace = [&](const std::string& part, const char* with) {
      if (const auto at = path.find(part); at != std::string::npos) path.replace(at, part.size(), with);
    };
    replace(machine_.root(), "");
    replace(machine_.root().filename(), "PARENT");
    replace(alloc_id, "ALLOC");
    if (path.starts_with("/proc/")) std::erase_if(path, [](char c) { return c >= '0' && c <= '9'; });
    return std::string(call.name) + ' ' + path;
  }

  std::optional<int> intercept(const SystemCall& call) override {
    const std::vector<int> errors = errors_of(call);
    if (errors.empty()) return std::nullopt;
    const bool needs_space = call.kind == SystemCall::Kind::allocate && machine_.is_on_disk(call.path);
    // Overwriting a task record needs no new disk block, so it succeeds on a full disk.
    if (is_full_ && needs_space && !(call.name == "write" && call.path.ends_with("/record"))) return ENOSPC;
    if (has_failed_call) return std::nullopt;
    const std::string name = name_call(call);
    const int nth = ++counts_[name];
    if (fault_.call.empty())
      for (const int error : errors) possible_faults.push_back({name, nth, error, needs_space && error == ENOSPC});
    if (name != fault_.call || nth != fault_.nth) return std::nullopt;
    has_failed_call = true;
    is_full_ = fault_.fills_disk;
    return fault_.error;
  }

  bool accept(const std::string& error) override {
    is_full_ = false;
    // Skip the first letter, which is capitalized in some messages.
    return has_failed_call && error.contains(errno_text("", fault_.error).substr(3));
  }
  void step_done() override { is_full_ = false; }
  bool is_disk_full() const override { return is_full_; }

  Fault fault_;
  bool is_full_ = false;
  std::map<std::string, int> counts_;
};

class FailingCall : public testing::TestWithParam<LifeShare> {};

TEST_P(FailingCall, IsReportedOrOvercome) {
  const auto [kind, part, parts] = GetParam();
  if (const std::string reason = missing_for(kind); !reason.empty()) GTEST_SKIP() << reason;
  std::vector<Fault> faults;
  // The first run in a process makes extra calls whose results are cached.
  for (int i = 0; i < 2; ++i) {
    FaultyLife life(kind, {});
    ASSERT_EQ(life.play(), "") << "without a fault";
    faults = std::move(life.possible_faults);
  }
  ASSERT_GT(faults.size(), 300u);

  std::size_t played = 0;
  std::size_t reached = 0;
  for (const Fault& fault : faults) {
    // Shard by name, because the length of the list varies with timing.
    if (std::hash<std::string>{}(text_of(fault)) % parts != part - 1) continue;
    FaultyLife life(kind, fault);
    EXPECT_EQ(life.play(), "") << text_of(fault);
    ++played;
    reached += life.has_failed_call ? 1 : 0;
  }
  std::cout << reached << " calls failed in " << played << " lives, of " << faults.size() << " possible faults\n";
  // Some faults are never reached, because a few calls depend on timing. For example, a supervisor may read two lines
  // of output in one call.
  EXPECT_GT(reached * 4, played * 3);
}

INSTANTIATE_TEST_SUITE_P(Sample, FailingCall,
                         testing::Values(LifeShare{TaskKind::plain, 1, 17}, LifeShare{TaskKind::isolated, 1, 29}),
                         testing::PrintToStringParamName());
INSTANTIATE_TEST_SUITE_P(Whole, FailingCall, testing::ValuesIn(all_shares(8)), testing::PrintToStringParamName());

}  // namespace
}  // namespace io_real::host

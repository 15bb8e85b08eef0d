// Cuts the power after each write in a task's lifecycle, and starts a new agent on each possible disk state.
#include <algorithm>
#include <iostream>
#include <utility>
#include <vector>

#include "io-real/host/system/files.hpp"
#include "tests/io-real/host/faults/task_life.hpp"

namespace io_real::host {
namespace {

struct Cut {
  DiskImage image;
  LifeStage stage;
  bool has_begun = false;
  std::string when;
};

// Runs without faults and collects the distinct states that a power cut could leave.
class WatchedLife : public TaskLife {
 public:
  using TaskLife::TaskLife;
  std::vector<Cut> cuts;
  std::size_t writes = 0;

 private:
  std::optional<int> intercept(const SystemCall& call) override {
    using enum SystemCall::Kind;
    if ((call.kind != change && call.kind != allocate && call.kind != sync) || !machine_.is_on_disk(call.path))
      return std::nullopt;
    ++writes;
    cut("before " + std::string(call.name) + ' ' + call.path);
    return std::nullopt;
  }
  void step_done() override { cut("after a step of run " + std::to_string(stage_.run)); }

  void cut(const std::string& when) {
    if (!disk_) return;
    const bool has_begun = machine_.runs().contains(std::to_string(stage_.run));
    disk_->look();
    for (const bool names : {false, true})
      for (const bool bytes : {false, true}) {
        Cut fresh{disk_->image({names, bytes}), stage_, has_begun,
                  when + (names ? "" : ", unsynced names lost") + (bytes ? "" : ", unsynced bytes lost")};
        const auto is_same = [&](const Cut& old) {
          return old.has_begun == has_begun && old.stage == stage_ && old.image == fresh.image;
        };
        if (std::ranges::none_of(cuts, is_same)) cuts.push_back(std::move(fresh));
      }
  }
};

// The kernel's boot ID cannot be changed, so change the stored boot IDs instead.
void date_from_earlier_boot(Cut& cut) {
  const std::string now = read_line("/proc/sys/kernel/random/boot_id");
  const std::string earlier = "an-earlier-boot";
  for (auto& [path, entry] : cut.image)
    if (const auto at = entry.bytes.find(now); at != std::string::npos) entry.bytes.replace(at, now.size(), earlier);
  cut.stage.handle.boot_id = earlier;
}

class PowerCut : public testing::TestWithParam<LifeShare> {};

TEST_P(PowerCut, KeepsReportedEndsAndInventsNone) {
  const auto [kind, part, parts] = GetParam();
  if (const std::string reason = missing_for(kind); !reason.empty()) GTEST_SKIP() << reason;
  WatchedLife life(kind);
  ASSERT_EQ(life.play(), "");
  ASSERT_GT(life.cuts.size(), 100u);
  std::size_t played = 0;
  for (std::size_t i = part - 1; i < life.cuts.size(); i += parts, ++played) {
    Cut& cut = life.cuts[i];
    const bool hides_secrets = kind == TaskKind::isolated && !cut.stage.has_old_secret;
    for (const auto& [path, entry] : cut.image)
      EXPECT_FALSE(hides_secrets && entry.bytes.contains(TestMachine::secret)) << path;
    date_from_earlier_boot(cut);
    EXPECT_EQ(TaskLife(kind).play_after_boot(cut.image, cut.stage, cut.has_begun), "") << cut.when;
  }
  std::cout << played << " boots, of " << life.cuts.size() << " different states after " << life.writes << " writes\n";
}

INSTANTIATE_TEST_SUITE_P(Sample, PowerCut,
                         testing::Values(LifeShare{TaskKind::plain, 1, 5}, LifeShare{TaskKind::isolated, 1, 11}),
                         testing::PrintToStringParamName());
INSTANTIATE_TEST_SUITE_P(Whole, PowerCut, testing::ValuesIn(all_shares(1)), testing::PrintToStringParamName());

}  // namespace
}  // namespace io_real::host

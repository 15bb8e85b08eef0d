// Tests that the client repeats what the servers have lost by restoring a snapshot.
#include <algorithm>

#include <gtest/gtest.h>

#include "tests/core/client/rig.hpp"

namespace tests {
namespace {

using namespace std::chrono_literals;

/// Gives the allocation a new index, as a restore does, and lets the client fetch it.
void restore_alloc(Rig& rig, const core::model::Allocation& saved) {
  rig.stop(saved.id);
  const auto index = rig.told(saved.id).alloc_modify_index;
  rig.placed(saved.id) = saved;
  rig.placed(saved.id).alloc_modify_index = index;
  rig.run(5s);
}

std::ptrdiff_t requests_to_move(const Rig& rig) {
  return std::ranges::count_if(rig.calls<core::wire::rpc::AllocsUpdate>(),
                               [](const auto& call) { return !call.second.stranded.empty(); });
}

TEST(RestoredServers, AnImpairedNodeAsksAgainToMoveWhatItCannotStart) {
  Rig rig;
  rig.run(20s);
  rig.disk_hangs_ = true;
  rig.place("a");
  rig.run(1min);
  ASSERT_EQ(requests_to_move(rig), 1);
  restore_alloc(rig, core::model::Allocation(rig.told("a")));
  EXPECT_EQ(requests_to_move(rig), 2);
}

TEST(RestoredServers, OutdatedServicesAreReportedAgain) {
  Rig rig;
  rig.run(20s);
  rig.place("a");
  rig.run(1min);
  core::model::Allocation saved = rig.told("a");
  saved.services.emplace_back().name = "of-an-earlier-version";
  restore_alloc(rig, saved);
  EXPECT_TRUE(rig.told("a").services.empty());
}

TEST(RestoredServers, AReportThatTheServersStillHaveIsNotRepeated) {
  Rig rig;
  rig.run(20s);
  rig.place("a");
  rig.run(1min);
  const auto reports = rig.calls<core::wire::rpc::AllocsUpdate>().size();
  restore_alloc(rig, core::model::Allocation(rig.told("a")));
  EXPECT_EQ(rig.calls<core::wire::rpc::AllocsUpdate>().size(), reports);
}

}  // namespace
}  // namespace tests

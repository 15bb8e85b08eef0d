// A server alone in its cluster, over a disk that answers when it is told to.
#include <gtest/gtest.h>

#include <algorithm>

#include "core/server/consensus/consensus.hpp"

namespace tests {
namespace {

using namespace core;
using namespace core::server;

class ConsensusTest : public testing::Test {
 protected:
  ConsensusTest() : consensus_({.self = "a", .address = "127.0.0.1:4647", .directory = "wal"}, Rng(1)) {
    consensus_.recover(now(), {}, {}, std::nullopt, out_, effects_);
    consensus_.bootstrap(now(), {{{"a", "127.0.0.1:4647", raft::Suffrage::voter}}}, out_, effects_);
    while (!reached()) settle_once();
    out_.clear();
  }
  Now now() const { return {now_, WallTime{1}}; }
  bool reached() const {
    return std::any_of(out_.begin(), out_.end(),
                       [](const auto& one) { return core::base::holds_alternative<Consensus::TermReached>(one); });
  }
  // The disk does what it was asked for, or the clock goes on to the deadline.
  void settle_once() {
    if (!disk_answers()) wake();
  }
  void wake() {
    now_ = std::max(now_, consensus_.deadline());
    consensus_.wake(now(), out_, effects_);
  }
  std::size_t batches() const {
    return static_cast<std::size_t>(std::count_if(effects_.begin(), effects_.end(), [](const auto& effect) {
      return core::base::holds_alternative<world::DiskBatch>(effect);
    }));
  }
  bool disk_answers() {
    bool any = false;
    for (const world::Effect& effect : std::exchange(effects_, {}))
      if (const auto* batch = core::base::get_if<world::DiskBatch>(&effect)) {
        consensus_.disk_done(now(), {batch->token, ""}, out_, effects_);
        any = true;
      }
    return any;
  }
  std::vector<raft::ProposalId> applied() const {
    std::vector<raft::ProposalId> ids;
    for (const auto& one : out_)
      if (const auto* applied = core::base::get_if<Consensus::Applied>(&one)) ids.push_back(applied->proposal.value());
    return ids;
  }

  Consensus consensus_;
  Instant now_{};
  std::vector<Consensus::Output> out_;
  world::Effects effects_;
};

TEST_F(ConsensusTest, WhatIsProposedTogetherSharesOneRecord) {
  std::vector<raft::ProposalId> asked;
  for (int i = 0; i < 100; ++i)
    asked.push_back(consensus_.propose(now(), state::DeleteEvals{{"none"}, {}}, out_, effects_));
  EXPECT_EQ(batches(), 0U) << "more may come";
  EXPECT_LE(consensus_.deadline(), now_) << "but not much is waited for";
  const auto before = consensus_.raft()->last_index();
  wake();
  EXPECT_EQ(consensus_.raft()->last_index().value, before.value + asked.size());
  EXPECT_EQ(batches(), 1U);
  EXPECT_TRUE(disk_answers());
  while (applied().size() < asked.size()) settle_once();
  EXPECT_EQ(applied(), asked);
  const auto metrics = consensus_.metrics(now_);
  const auto apply = std::ranges::find(metrics, "raft.apply", &base::Metric::name);
  ASSERT_NE(apply, metrics.end());
  EXPECT_EQ(apply->value.count, asked.size());
}

TEST_F(ConsensusTest, TooMuchToGatherIsProposedAtOnce) {
  const auto before = consensus_.raft()->last_index();
  for (int i = 0; i < 5000; ++i) consensus_.propose(now(), state::DeleteEvals{{"none"}, {}}, out_, effects_);
  EXPECT_GT(consensus_.raft()->last_index(), before);
}

// A leader whose clients always have more to apply, and more to write, still writes.
TEST_F(ConsensusTest, ARecordWaitsForOneThingOnly) {
  for (int i = 0; i < 200; ++i) consensus_.propose(now(), state::DeleteEvals{{"none"}, {}}, out_, effects_);
  wake();
  ASSERT_TRUE(disk_answers());
  ASSERT_TRUE(consensus_.raft()->has_more_to_commit()) << "not all is applied at once";
  for (int i = 0; i < 5000; ++i) consensus_.propose(now(), state::DeleteEvals{{"none"}, {}}, out_, effects_);
  ASSERT_TRUE(consensus_.raft()->has_more_to_commit());
  wake();
  wake();
  EXPECT_EQ(batches(), 1U);
  EXPECT_TRUE(consensus_.raft()->has_more_to_commit());
}

TEST_F(ConsensusTest, WhatWasGatheredEndsWithTheOffice) {
  consensus_.change(now(), raft::AddNonvoter{"b", "127.0.0.1:4648"}, out_, effects_);
  for (int i = 0; i < 10; ++i) settle_once();
  const auto asked = consensus_.propose(now(), state::DeleteEvals{{"none"}, {}}, out_, effects_);
  const auto before = consensus_.raft()->last_index();
  consensus_.deliver(now(), "b", raft::Heartbeat{.term = consensus_.raft()->term().next()}, out_, effects_);
  ASSERT_FALSE(consensus_.is_leader());
  const auto failed = std::ranges::find_if(out_, [&](const auto& one) {
    const auto* told = core::base::get_if<Consensus::ProposalFailed>(&one);
    return told != nullptr && told->proposal == asked;
  });
  EXPECT_NE(failed, out_.end());
  for (int i = 0; i < 10; ++i) settle_once();
  // It leads again, with an entry of its own, and no other.
  ASSERT_EQ(consensus_.raft()->last_index(), before.next());
  EXPECT_EQ(consensus_.raft()->log().at(before.next()).kind, raft::EntryKind::noop);
}

TEST_F(ConsensusTest, AChangeOfThePeersComesAfterWhatWasProposedBefore) {
  const auto before = consensus_.raft()->last_index();
  consensus_.propose(now(), state::DeleteEvals{{"none"}, {}}, out_, effects_);
  consensus_.change(now(), raft::AddNonvoter{"b", "127.0.0.1:4648"}, out_, effects_);
  EXPECT_EQ(consensus_.raft()->configuration_index().value, before.value + 2);
}

state::Command newer_command() {
  return state::RestoreSnapshot{.restore_id = "r", .entries = {{state::SnapshotLevel{2, "1.7.0"}}}};
}

TEST_F(ConsensusTest, ALeaderHoldsBackWhatNotAllServersKnowAndSaysSoOnce) {
  consensus_.know({1, "b.global (version 1.6.5)"}, effects_);
  const auto count = [&](std::string_view words) {
    return std::ranges::count_if(effects_, [&](const auto& effect) {
      const auto* line = core::base::get_if<world::Logged>(&effect);
      return line != nullptr && line->message.find(words) != std::string::npos;
    });
  };
  for (int i = 0; i < 3; ++i) consensus_.propose(now(), newer_command(), out_, effects_);
  ASSERT_EQ(out_.size(), 3U);
  EXPECT_EQ(core::base::get<Consensus::ProposalFailed>(out_.front()).error,
            "entries[0].snapshot_level is not supported by all servers in the region and would be lost on: "
            "b.global (version 1.6.5). Upgrade them first, or do not use it");
  EXPECT_EQ(count("that some servers do not support"), 1);
  out_.clear();
  consensus_.know({2, ""}, effects_);
  EXPECT_EQ(count("enabling features that were waiting for older servers"), 1);
  const auto asked = consensus_.propose(now(), newer_command(), out_, effects_);
  while (applied().empty()) settle_once();
  EXPECT_EQ(applied(), std::vector{asked});
  EXPECT_EQ(consensus_.state().level().level, 2U);
  // Who comes with an older release now is too late to be waited for.
  consensus_.know({1, "b.global (version 1.6.5)"}, effects_);
  EXPECT_EQ(consensus_.level(), 2U);
}

TEST(OlderServer, StopsBeforeAnEntryThatItDoesNotKnowAndSaysWhatItNeeds) {
  Consensus consensus({.self = "a", .address = "127.0.0.1:4647", .directory = "wal", .level = 1}, Rng(1));
  std::vector<Consensus::Output> out;
  world::Effects effects;
  const Now now{Instant{} + 1s, WallTime{1}};
  consensus.recover(now, {}, {}, std::nullopt, out, effects);
  const raft::Configuration peers{{{"a", "127.0.0.1:4647", raft::Suffrage::voter}, {"b", "127.0.0.1:4648", {}}}};
  const auto entry = [&](std::uint64_t index, const state::Command& command) {
    const auto encoded = encode_command({command}, 2, Wish::of_a_user, "1.7.0");
    return raft::Entry{{1}, {index}, encoded->kind, encoded->payload};
  };
  raft::AppendEntries append{.term = {1}, .commit = {4}};
  append.entries = std::vector<raft::Entry>{{{1}, {1}, raft::EntryKind::configuration, raft::encode(peers)},
                                            entry(2, state::SetClusterMetadata{"c", WallTime{1}}),
                                            entry(3, newer_command()),
                                            entry(4, state::DeleteEvals{{"none"}, {}})};
  consensus.deliver(now, "b", append, out, effects);
  for (int i = 0; i < 20; ++i) {
    for (const world::Effect& effect : std::exchange(effects, {}))
      if (const auto* batch = core::base::get_if<world::DiskBatch>(&effect))
        consensus.disk_done(now, {batch->token, ""}, out, effects);
    consensus.wake(now, out, effects);
  }
  const auto broken =
      std::ranges::find_if(out, [](const auto& one) { return core::base::holds_alternative<Consensus::Broken>(one); });
  ASSERT_NE(broken, out.end());
  EXPECT_EQ(core::base::get<Consensus::Broken>(*broken).reason,
            "entry 3 of the log cannot be applied: it requires feature level 2 (version 1.7.0), but this server "
            "supports level 1: start that version or a newer one with the same data directory to continue");
  EXPECT_EQ(consensus.state().index(), 2U) << "it went no further";
  EXPECT_EQ(consensus.deadline(), Instant::never());
}

}  // namespace
}  // namespace tests

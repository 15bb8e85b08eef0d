// Tests how a server reacts when a message shows that it or a peer was started from an older copy of its data.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "core/server/consensus/commit_witness.hpp"
#include "core/server/consensus/consensus.hpp"

namespace tests {
namespace {

using namespace core;
using namespace core::server;

// Runs server "a" in a cluster with the voters "a", "b" and "c". Log entry 1 is the Raft configuration, and all later
// entries are commands.
class CommitWitnessTest : public testing::Test {
 protected:
  CommitWitnessTest() { restart(); }

  // Restarts the server with an empty log, keeping the commit record that it stored on disk.
  void restart() {
    consensus_.emplace(Consensus::Config{.self = "a",
                                         .address = "127.0.0.1:4647",
                                         .directory = "server/raft/wal",
                                         .commit_mark = files_["server/raft/committed"]},
                       Rng(1));
    consensus_->recover(now(), {}, {}, std::nullopt, out_, effects_);
    settle();
    out_.clear();
  }
  Now now() const { return {now_, WallTime{1}}; }

  static raft::Entry entry(std::uint64_t term, std::uint64_t index) {
    if (index == 1) {
      const raft::Configuration peers{{{"a", "127.0.0.1:4647", raft::Suffrage::voter},
                                       {"b", "127.0.0.1:4648", raft::Suffrage::voter},
                                       {"c", "127.0.0.1:4649", raft::Suffrage::voter}}};
      return {{term}, {index}, raft::EntryKind::configuration, raft::encode(peers)};
    }
    const state::Command command = state::DeleteEvals{{"eval-" + std::to_string(index)}, {}};
    const auto encoded = encode_command({command}, 1, Wish::of_a_user, "");
    return {{term}, {index}, encoded->kind, encoded->payload};
  }
  // Delivers entries `first` to `last` of `term` from the leader `from`. The preceding entry, if any, has term 1.
  void append(const char* from, std::uint64_t term, std::uint64_t first, std::uint64_t last, std::uint64_t commit) {
    std::vector<raft::Entry> entries;
    for (std::uint64_t index = first; index <= last; ++index) entries.push_back(entry(term, index));
    raft::AppendEntries message{
        .term = {term}, .previous_index = {first - 1}, .previous_term = {first > 1 ? 1U : 0U}, .commit = {commit}};
    message.entries = std::move(entries);
    deliver(from, message);
  }
  void deliver(const char* from, raft::Message message, CommitMark mark = {}) {
    consensus_->peer_holds(from, mark);
    consensus_->deliver(now(), from, std::move(message), out_, effects_);
    settle();
  }
  void pass(Duration time) {
    now_ = now_ + time;
    settle();
  }
  // Runs all work that is due.
  void settle() {
    while (!effects_.empty() || consensus_->deadline() <= now_) {
      for (const world::Effect& effect : std::exchange(effects_, {})) {
        if (const auto* line = core::base::get_if<world::Logged>(&effect)) log_ += line->message + '\n';
        if (const auto* batch = core::base::get_if<world::DiskBatch>(&effect)) carry_out(*batch);
      }
      if (consensus_->deadline() <= now_) consensus_->wake(now(), out_, effects_);
    }
  }
  void carry_out(const world::DiskBatch& batch) {
    for (const world::DiskOp& op : batch.ops)
      if (const auto* write = core::base::get_if<world::WriteAt>(&op)) {
        files_[write->path] = write->bytes;
        written_.push_back(write->path);
      }
    consensus_->disk_done(now(), {batch.token, ""}, out_, effects_);
  }

  // Commits entries 1 to 5 of term 1 and restarts the server. Afterwards the log ends at index `held`, and the commit
  // index is unknown.
  void restart_after_five_commits(std::uint64_t held = 5) {
    append("b", 1, 1, 5, 5);
    pass(200ms);
    restart();
    append("b", 1, 1, held, 0);
  }
  // Commits entries 1 to 3 of term 1, then waits until the election timeout expires and this server requests pre-votes.
  void lose_the_leader() {
    append("b", 1, 1, 3, 3);
    pass(2s);
  }

  template <class Reply>
  bool grants(const char* from, raft::Message request, CommitMark mark = {}) {
    out_.clear();
    deliver(from, std::move(request), mark);
    return std::ranges::any_of(out_, [](const auto& one) {
      const auto* send = core::base::get_if<Consensus::Send>(&one);
      const auto* reply = send != nullptr ? core::base::get_if<Reply>(&send->message) : nullptr;
      return reply != nullptr && reply->granted;
    });
  }
  bool grants_pre_vote(const char* from, std::uint64_t last_index, CommitMark mark = {}) {
    return grants<raft::RequestPreVoteReply>(from, raft::RequestPreVote{{1}, {2}, {last_index}, {1}}, mark);
  }
  bool grants_vote(const char* from, std::uint64_t last_index, std::uint64_t term = 2) {
    return grants<raft::RequestVoteReply>(from, raft::RequestVote{{term}, {last_index}, {1}});
  }
  CommitMark shown_mark() const { return consensus_->mark_for(raft::RequestPreVote{}); }
  std::string why_stopped() const {
    for (const auto& one : out_)
      if (const auto* broken = core::base::get_if<Consensus::Broken>(&one)) return broken->reason;
    return "";
  }
  std::uint64_t lost_entries() const {
    const auto metrics = consensus_->metrics(now_);
    const auto found = std::ranges::find(metrics, "nomad.raft.lost_entries", &base::Metric::name);
    return found != metrics.end() ? found->value.count : UINT64_MAX;
  }

  static constexpr CommitMark fifth{{1}, {5}};
  Instant now_ = Instant{} + 1s;
  std::map<std::string, std::string> files_;  // the last content written to each file
  std::vector<std::string> written_;
  std::string log_;
  std::optional<Consensus> consensus_;
  std::vector<Consensus::Output> out_;
  world::Effects effects_;
};

TEST_F(CommitWitnessTest, TheNoteSurvivesARestartAndCommitsNothing) {
  restart_after_five_commits();
  EXPECT_EQ(shown_mark(), fifth);
  EXPECT_EQ(consensus_->raft()->known_committed().value, 0U);
  EXPECT_EQ(consensus_->mark_for(raft::Heartbeat{}), CommitMark{}) << "only messages about votes carry it";
}

TEST_F(CommitWitnessTest, ACommitThatNoEntryFollowsIsNotedByItself) {
  append("b", 1, 1, 5, 0);
  deliver("b", raft::Heartbeat{.term = {1}, .commit = {5}});
  pass(200ms);
  restart();
  append("b", 1, 1, 5, 0);
  EXPECT_EQ(shown_mark(), fifth);
}

TEST_F(CommitWitnessTest, ANoteAheadOfTheLogCountsOnlyForWhatTheLogHolds) {
  restart_after_five_commits(3);
  EXPECT_EQ(shown_mark(), (CommitMark{{1}, {3}}));
}

TEST_F(CommitWitnessTest, ADamagedNoteProvesNothing) {
  append("b", 1, 1, 5, 5);
  pass(200ms);
  const std::string whole = files_["server/raft/committed"];
  ASSERT_FALSE(whole.empty());
  for (std::size_t at = 0; at < whole.size(); ++at) {
    std::string flipped = whole;
    flipped[at] = static_cast<char>(flipped[at] ^ 1);
    for (const std::string& damaged : {flipped, whole.substr(0, at)}) {
      files_["server/raft/committed"] = damaged;
      restart();
      append("b", 1, 1, 5, 0);
      EXPECT_EQ(shown_mark(), CommitMark{}) << "at byte " << at;
    }
  }
}

TEST_F(CommitWitnessTest, VotesAreWithheldFromACandidateThatLacksWhatAPeerHolds) {
  lose_the_leader();
  ASSERT_TRUE(grants_pre_vote("c", 4)) << "nothing speaks against it yet";
  EXPECT_TRUE(grants_pre_vote("b", 5, fifth));
  EXPECT_FALSE(grants_pre_vote("c", 3));
  EXPECT_FALSE(grants_pre_vote("c", 4));
  EXPECT_FALSE(grants_vote("c", 4));
  EXPECT_TRUE(log_.contains("withholding votes")) << log_;
  EXPECT_EQ(log_.find("withholding votes"), log_.rfind("withholding votes")) << "it is logged once";
  EXPECT_TRUE(grants_vote("b", 5)) << "the vote is still free for the server that holds the entries";
}

TEST_F(CommitWitnessTest, AServerThatLacksWhatAPeerHoldsStartsNoElection) {
  lose_the_leader();
  deliver("b", raft::RequestPreVoteReply{{1}, {2}, false}, fifth);
  deliver("c", raft::RequestPreVoteReply{{1}, {2}, true});
  EXPECT_EQ(consensus_->raft()->term().value, 1U);
}

TEST_F(CommitWitnessTest, AServerThatLacksWhatAPeerHoldsWinsNoElection) {
  lose_the_leader();
  deliver("c", raft::RequestPreVoteReply{{1}, {2}, true});
  ASSERT_EQ(consensus_->raft()->term().value, 2U);
  deliver("b", raft::RequestVoteReply{{2}, false}, fifth);
  deliver("c", raft::RequestVoteReply{{2}, true});
  EXPECT_FALSE(consensus_->is_leader());
}

TEST_F(CommitWitnessTest, AServerThatHoldsAllThatItsPeersHoldIsElected) {
  lose_the_leader();
  deliver("c", raft::RequestPreVoteReply{{1}, {2}, true}, {{1}, {3}});
  deliver("c", raft::RequestVoteReply{{2}, true}, {{1}, {3}});
  EXPECT_TRUE(consensus_->is_leader());
}

TEST_F(CommitWitnessTest, AServerOutsideTheConfigurationCannotStopVotes) {
  lose_the_leader();
  consensus_->peer_holds("stranger", fifth);
  EXPECT_TRUE(grants_vote("c", 3));
}

TEST_F(CommitWitnessTest, WhatAPeerHeldIsForgottenOnceThereIsALeader) {
  lose_the_leader();
  consensus_->peer_holds("b", fifth);
  ASSERT_FALSE(grants_vote("c", 3));
  deliver("c", raft::Heartbeat{.term = {2}, .commit = {3}});
  pass(2s);
  EXPECT_TRUE(grants_vote("c", 3, 3));
}

TEST_F(CommitWitnessTest, AHeartbeatThatCommitsPastTheLogStopsTheServerAndMarksItsFolder) {
  append("b", 2, 1, 3, 0);
  deliver("c", raft::Heartbeat{.term = {1}, .commit = {4}});
  deliver("b", raft::Heartbeat{.term = {2}, .commit = {3}});
  ASSERT_EQ(why_stopped(), "") << "neither a former leader nor the end of the log proves anything";
  deliver("b", raft::Heartbeat{.term = {2}, .commit = {4}});
  EXPECT_TRUE(why_stopped().contains("it had acknowledged entry 4 to the leader, but its log ends at 3"))
      << why_stopped();
  EXPECT_TRUE(why_stopped().contains("Move the directory server away")) << why_stopped();
  EXPECT_EQ(files_["server/raft/older-copy"], why_stopped() + '\n');
  pass(2s);
  EXPECT_FALSE((grants<raft::RequestVoteReply>("c", raft::RequestVote{{3}, {9}, {2}})));
}

TEST_F(CommitWitnessTest, CommittedEntriesAreKeptInAFileBeforeTheyAreReplaced) {
  restart_after_five_commits();
  written_.clear();
  append("c", 2, 4, 4, 0);
  const std::string path = "server/raft/lost/term-1-from-4.jsonl";
  ASSERT_GT(written_.size(), 1U);
  EXPECT_EQ(written_.front(), path);
  const std::string kept = files_[path];
  EXPECT_EQ(std::ranges::count(kept, '\n'), 2) << kept;
  EXPECT_TRUE(kept.contains("eval-4") && kept.contains("eval-5")) << kept;
  EXPECT_TRUE(log_.contains("DATA LOSS")) << log_;
  EXPECT_EQ(why_stopped(), "");
  EXPECT_EQ(consensus_->raft()->log().last_term().value, 2U);
  append("c", 2, 4, 6, 6);
  EXPECT_EQ(lost_entries(), 2U) << "the loss is counted once";
}

TEST_F(CommitWitnessTest, AServerThatHasAppliedTheLostEntriesStops) {
  append("b", 1, 1, 5, 5);
  append("c", 2, 4, 4, 0);
  EXPECT_TRUE(why_stopped().contains("has writes that the leader has lost")) << why_stopped();
  EXPECT_TRUE(files_["server/raft/lost/term-1-from-4.jsonl"].contains("eval-5"));
}

TEST_F(CommitWitnessTest, ASecondLeaderOfTheSameTermStopsTheServerAndMarksItsFolder) {
  restart_after_five_commits();
  deliver("b", raft::Heartbeat{.term = {1}});
  EXPECT_EQ(why_stopped(), "");
  deliver("c", raft::Heartbeat{.term = {1}});
  EXPECT_TRUE(why_stopped().contains("voted twice")) << why_stopped();
  EXPECT_TRUE(log_.contains("DATA LOSS")) << log_;
  EXPECT_TRUE(files_["server/raft/lost/term-1-from-1.jsonl"].contains("eval-5"));
  EXPECT_TRUE(files_["server/raft/older-copy"].contains("voted twice"));
}

TEST_F(CommitWitnessTest, ALeaderThatLeadsItsOwnTermAgainStopsTheServer) {
  append("b", 1, 1, 5, 5);
  append("b", 1, 4, 5, 5);
  EXPECT_EQ(why_stopped(), "");
  raft::Entry other = entry(1, 9);
  other.index = {4};
  raft::AppendEntries message{.term = {1}, .previous_index = {3}, .previous_term = {1}};
  message.entries = std::vector{other};
  deliver("b", message);
  EXPECT_TRUE(why_stopped().contains("older copy")) << why_stopped();
  EXPECT_TRUE(files_["server/raft/lost/term-1-from-4.jsonl"].contains("eval-5"));
}

TEST_F(CommitWitnessTest, ReplacingUncommittedEntriesIsNoLoss) {
  append("b", 1, 1, 5, 3);
  append("c", 2, 4, 4, 4);
  EXPECT_EQ(consensus_->raft()->log().last_term().value, 2U);
  EXPECT_EQ(lost_entries(), 0U);
  EXPECT_EQ(why_stopped(), "");
}

TEST_F(CommitWitnessTest, ALateMessageOfAFormerLeaderIsNoLoss) {
  append("b", 1, 1, 3, 3);
  append("c", 2, 4, 5, 5);
  append("b", 1, 4, 5, 3);
  EXPECT_EQ(lost_entries(), 0U);
  EXPECT_EQ(why_stopped(), "");
}

}  // namespace
}  // namespace tests

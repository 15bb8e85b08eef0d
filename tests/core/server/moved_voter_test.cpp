#include "core/server/consensus/moved_voter.hpp"

#include <gtest/gtest.h>

namespace core::server {
namespace {

class MovedVoterTest : public testing::Test {
 protected:
  MovedVoterTest() {
    for (const char* id : {"a", "b", "moved"}) peers_.servers.push_back({id, "", raft::Suffrage::voter});
    peers_.servers.push_back({"nonvoter", "", raft::Suffrage::nonvoter});
  }
  bool admits(const char* from, const raft::Message& message) {
    return voter_.admits(peers_, "moved", {{2}, {10}}, from, message);
  }
  bool considers(const char* candidate, std::uint64_t last_index) {
    return admits(candidate, raft::RequestPreVote{{2}, {3}, {last_index}, {2}});
  }
  bool counts_vote_of(const char* voter) { return admits(voter, raft::RequestPreVoteReply{{2}, {3}, true}); }

  raft::Configuration peers_;
  MovedVoter voter_;
};

// Only `b` and the disk that this server had before hold the entries up to 20.
TEST_F(MovedVoterTest, ElectsNobodyWhoLacksEntriesOfAnotherVoter) {
  EXPECT_FALSE(considers("a", 10));
  EXPECT_FALSE(counts_vote_of("a"));
  EXPECT_FALSE(admits("a", raft::RequestVote{{3}, {10}, {2}}));
  EXPECT_TRUE(considers("b", 20));
  EXPECT_FALSE(considers("a", 10));
  EXPECT_FALSE(counts_vote_of("a"));
}

TEST_F(MovedVoterTest, StandsOnceAllVotersSupportIt) {
  EXPECT_FALSE(counts_vote_of("a"));
  EXPECT_TRUE(counts_vote_of("b"));
}

TEST_F(MovedVoterTest, AlwaysHearsALeader) { EXPECT_TRUE(admits("a", raft::AppendEntries{})); }

}  // namespace
}  // namespace core::server

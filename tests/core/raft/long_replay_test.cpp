// After a restart, a server with much of its log to apply lets the others stand first.
#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <string>

#include "core/raft/raft.hpp"

namespace core::raft::long_replay {
namespace {

/// Returns a restarted server that has a quorum of pre-votes.
Raft with_pre_votes(std::size_t bytes_to_apply, Instant& now) {
  const Configuration servers{
      {{"a", "a:1", Suffrage::voter}, {"b", "b:1", Suffrage::voter}, {"c", "c:1", Suffrage::voter}}};
  Restored disk{.hard_state = {.term = Term{1}}};
  disk.entries.push_back({Term{1}, Index{1}, EntryKind::configuration, encode(servers)});
  disk.entries.push_back(
      {Term{1}, Index{2}, EntryKind::command, std::make_shared<const std::string>(bytes_to_apply, 'x')});
  Raft raft({.self = "a"}, disk, Rng(1), now);
  Effects ignored;
  now = raft.deadline();
  raft.handle(now, Woken{}, ignored);
  raft.handle(now, MessageReceived{ServerId{"b"}, RequestPreVoteReply{Term{1}, Term{2}, true}}, ignored);
  return raft;
}

TEST(LongReplay, DelaysTheElectionOnce) {
  Instant now;
  EXPECT_EQ(with_pre_votes(1 << 20, now).role(), Role::candidate);

  Raft raft = with_pre_votes(16 << 20, now);
  EXPECT_EQ(raft.role(), Role::pre_candidate);
  EXPECT_GE(raft.deadline(), now + 2 * raft.config().election_timeout);
  Effects ignored;
  raft.handle(raft.deadline(), Woken{}, ignored);
  EXPECT_EQ(raft.role(), Role::candidate);
}

}  // namespace
}  // namespace core::raft::long_replay

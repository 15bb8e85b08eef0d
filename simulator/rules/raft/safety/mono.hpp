// MONO: term, commit index and applied index never go back within a life, nor does what a leader knows its followers
// to match within its term, and a connection that closes tells it nothing of what they lack; a term and a vote that are
// on the disk are still there in the next life, and a vote once given in a term is not given to another.
#pragma once

#include <map>
#include <vector>

#include "simulator/rules/raft/safety/view.hpp"

namespace simulator::raft_rules {

class Mono {
 public:
  explicit Mono(std::size_t servers) : seen_(servers) {}
  static constexpr const char* rule = "MONO";
  Wrong check(const View& view);
  /// For worlds that see messages: a vote that was sent binds across restarts, even if it never reached the disk.
  Wrong check_sent(const std::string& name, const core::raft::Send& send);
  std::uint64_t memory() const { return memory_; }

 private:
  struct Seen {
    std::uint64_t life = 0;
    std::uint64_t disk = 0;
    core::raft::Term term;
    std::optional<core::raft::ServerId> vote;
    core::raft::Index commit;
    std::uint64_t applied = 0;
    core::raft::HardState durable;
    core::raft::Term led;  // the term that the followers are of
    struct Follower {
      core::raft::Index match;
      core::raft::Index next;
      bool is_leaving = false;
    };
    std::map<core::raft::ServerId, Follower> followers;
  };
  static Wrong within_a_life(const Seen& seen, const View& view);
  static Wrong over_lives(const Seen& seen, const View& view);
  static Wrong of_followers(Seen& seen, const View& view);

  std::vector<Seen> seen_;
  std::map<std::pair<std::string, core::raft::Term>, core::raft::ServerId> sent_votes_;  // by voter and term
  std::uint64_t memory_ = 0;
};

}  // namespace simulator::raft_rules

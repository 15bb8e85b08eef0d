// Counts what really happened in the runs of a property test, so that a test which proves nothing shows.
//
//   Campaign campaign;
//   rc::check([&] { ...; campaign.add(cluster); });
//   std::cout << campaign.report();
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace simulator::property {

class GossipPool;
class RaftCluster;

/// Effects, not operations: an operation that did nothing does not count.
enum class RaftSituation : std::uint8_t {
  leader_elected,
  leader_replaced,
  leadership_transferred,
  command_committed,
  log_truncated,
  power_lost,
  write_lost,
  disk_stalled,
  message_lost,
  message_duplicated,
  message_cut_off,
  message_held,
  membership_changed,
  snapshot_taken,
  snapshot_installed,
  read_answered,
  read_refused,
};

enum class GossipSituation : std::uint8_t {
  datagram_lost,
  datagram_cut_off,
  message_stalled,
  member_failed,
  running_member_failed,
  member_left,
  member_restarted,
  snapshot_used,
  member_forced_out,
};

/// How often each situation occurred in one run.
template <class Situation>
class Situations {
 public:
  void note(Situation situation, bool has_happened = true) {
    counts_[static_cast<std::size_t>(situation)] += has_happened ? 1 : 0;
  }
  std::uint64_t count(Situation situation) const { return counts_[static_cast<std::size_t>(situation)]; }

 private:
  std::array<std::uint64_t, 32> counts_{};
};

class Campaign {
 public:
  /// Call it at the end of each run.
  void add(const RaftCluster& cluster);
  void add(const GossipPool& pool);

  /// What no run did, such as "a datagram was lost". Raft's situations count only if a cluster was added, and gossip's
  /// only if a pool was.
  std::vector<std::string> never() const;
  /// A line for each situation, with the number of runs that reached it, or "never".
  std::string report() const;

 private:
  struct Row {
    std::string_view text;
    std::size_t runs = 0;
  };
  void count(std::string_view text, bool was_reached);

  std::size_t runs_ = 0;
  std::vector<Row> rows_;
};

}  // namespace simulator::property

// Generates the operations of one gossip history. It first draws which kinds occur at all, how long the pauses are, and
// which member is affected most, because a history in which everything happens at once shows little.
//
// `Source` is io_sim::Stream or core::Rng.
#pragma once

#include <algorithm>
#include <vector>

#include "simulator/property/gossip_operations.hpp"

namespace simulator::property {

class GossipMix {
 public:
  template <class Source>
  GossipMix(Source& source, std::size_t members) : members_(members) {
    for (const Kind kind :
         {Kind::heal, Kind::kill, Kind::leave, Kind::force_leave, Kind::split, Kind::lose, Kind::stall})
      if (source.chance(0.4)) kinds_.push_back(kind);
    if (source.chance(0.3)) max_pause_ = std::chrono::minutes(4);
    has_favourite_ = source.chance(0.5);
    favourite_ = source.below(members);
    for (const Kind kind : {Kind::cut, Kind::restart})
      if (source.chance(0.3)) kinds_.push_back(kind);
  }

  /// Appends a pause and one operation, or the few that make a restart.
  template <class Source>
  void add_step(Source& source, GossipOperations& out) const {
    out.push_back(PassTime{source.between(std::chrono::milliseconds(100), max_pause_)});
    const Kind kind = kinds_[source.below(kinds_.size())];
    const std::size_t drawn = source.below(members_);
    const std::size_t member = has_favourite_ && source.chance(0.8) ? favourite_ : drawn;
    if (kind == Kind::start) out.push_back(StartMember{member});
    if (kind == Kind::restart) {
      out.push_back(KillMember{member});
      out.push_back(PassTime{source.between(std::chrono::milliseconds(100), std::chrono::seconds(120))});
      if (source.chance(0.3)) out.push_back(KillMember{source.below(members_)});
      out.push_back(
          StartMember{member, source.chance(0.5) ? StartMember::How::alone : StartMember::How::from_snapshot});
    }
    if (kind == Kind::cut) out.push_back(SplitPool{bit(member) | bit(source.below(members_)), true});
    if (kind == Kind::heal) out.push_back(HealPool{});
    if (kind == Kind::kill) out.push_back(KillMember{member});
    if (kind == Kind::leave) out.push_back(LeaveMember{member});
    if (kind == Kind::force_leave) out.push_back(ForceLeaveMember{source.below(members_), member});
    if (kind == Kind::split)
      out.push_back(SplitPool{source.below(std::uint64_t{1} << std::min<std::size_t>(members_, 63))});
    if (kind == Kind::lose) out.push_back(LoseDatagrams{source.below(40)});
    if (kind == Kind::stall)
      out.push_back(StallMember{member, source.between(std::chrono::seconds(1), std::chrono::seconds(10))});
  }

 private:
  enum class Kind { start, heal, kill, leave, force_leave, split, lose, stall, cut, restart };

  static std::uint64_t bit(std::size_t member) { return std::uint64_t{1} << member % 64; }

  std::size_t members_;
  std::vector<Kind> kinds_{Kind::start};
  core::Duration max_pause_ = std::chrono::seconds(10);
  bool has_favourite_ = false;
  std::size_t favourite_ = 0;
};

}  // namespace simulator::property

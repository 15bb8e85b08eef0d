// Explains what a drain does to one allocation.
#pragma once

#include <compare>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <boost/describe/enum.hpp>

#include "core/api/plans/drain_forecast.hpp"

namespace core::api {

/// In the order in which a plan lists them.
enum class DrainAction { unplaced, finish, move, stopping, stop, keep };
BOOST_DESCRIBE_ENUM(DrainAction, unplaced, finish, move, stopping, stop, keep)

struct DrainEffect {
  DrainAction action = DrainAction::move;
  bool waits = false;  // it holds up the drain until the deadline, unless something changes
  std::string text{};  // continues a sentence that begins with the job's name
  std::vector<std::string> notes{};
  friend auto operator<=>(const DrainEffect&, const DrainEffect&) = default;
};

class DrainEffects {
 public:
  /// The arguments must outlive this object.
  DrainEffects(const Call& call, const DrainForecast& forecast);

  /// `alloc` is live in the call's state, on a node that is drained by `drain`.
  DrainEffect of(const model::Allocation& alloc, const model::DrainStrategy& drain);

 private:
  /// What holds up the moves of a group.
  struct Awaited {
    std::string alloc_id;  // empty if no allocation does
    std::string text;      // for the group's other allocations
    std::string own_text;  // for that allocation itself
  };

  DrainEffect of_move(const model::Allocation& alloc, const model::Allocation& next, bool waits, bool has_deadline);
  std::string why_unplaced(const model::Allocation& alloc, const model::AllocMetric& metric) const;
  const Awaited& awaited_by(const model::Allocation& alloc);

  const Call& call_;
  const DrainForecast& forecast_;
  std::set<std::string> volumes_elsewhere_;  // names of the host volumes on nodes that are not draining
  std::map<std::tuple<std::string, std::string, std::string>, Awaited> awaited_;  // by namespace, job and group
};

}  // namespace core::api

#include "core/server/leader/scheduling/rejections.hpp"

namespace core::server {
namespace {

// Limits how many nodes are marked ineligible per window, so that a scheduler bug cannot disable the whole region.
constexpr std::size_t max_given_up = 50;
constexpr Duration given_up_window = std::chrono::minutes(10);

void forget_before(std::deque<Instant>& times, Instant now, Duration window) {
  while (!times.empty() && times.front() + window <= now) times.pop_front();
}

}  // namespace

bool Rejections::add(Instant now, const std::string& node_id) {
  if (!config_.enabled) return false;
  std::deque<Instant>& times = times_[node_id];
  forget_before(times, now, config_.window);
  times.push_back(now);
  if (times.size() < config_.threshold) return false;
  forget_before(marked_ineligible_at_, now, given_up_window);
  if (marked_ineligible_at_.size() >= max_given_up) return false;
  marked_ineligible_at_.push_back(now);
  times_.erase(node_id);
  return true;
}

}  // namespace core::server

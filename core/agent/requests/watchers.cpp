#include "core/agent/requests/watchers.hpp"

#include <algorithm>
#include <iterator>

namespace core::agent {
namespace {

constexpr Duration rest_for_a_step = 30ns;  // pause per budget step, about three times a step's duration
constexpr Duration shortest_rest = 2ms;     // shorter pauses are skipped

}  // namespace

void Watchers::add(std::string key, ApiRequest request) {
  const auto [group, is_new] = groups_.try_emplace(key);
  group->second.members.push_back(std::move(request));
  ++waiting_;
  if (is_new) ready_.push_back(std::move(key));
}

std::optional<Watchers::Ready> Watchers::take_ready() {
  while (!ready_.empty()) {
    std::string key = std::move(ready_.front());
    ready_.pop_front();
    const Group& group = groups_.at(key);
    if (!group.members.empty())
      return Ready{std::move(key), api::secret_of(group.members.front().request),
                   std::ranges::any_of(group.members, &ApiRequest::is_large),
                   group.has_rested || group.members.size() > 1};
    groups_.erase(key);
  }
  return std::nullopt;
}

std::vector<ApiRequest> Watchers::take_members(const std::string& key) {
  std::vector<ApiRequest>& members = groups_.at(key).members;
  const auto end = members.begin() + static_cast<std::ptrdiff_t>(std::min(members.size(), max_together));
  std::vector<ApiRequest> out(std::make_move_iterator(members.begin()), std::make_move_iterator(end));
  members.erase(members.begin(), end);
  waiting_ -= out.size();
  groups_.at(key).has_left_some_out = !members.empty();
  return out;
}

void Watchers::done(const std::string& key, Instant now, std::uint64_t steps) {
  Group& group = groups_.at(key);
  const Duration rest = std::min(longest_rest, rest_for_a_step * static_cast<std::int64_t>(steps));
  // Do not pause if some members did not fit in the computation, because they are still waiting for this change.
  if (rest < shortest_rest || group.has_left_some_out) return ready_.push_back(key);
  group.has_rested = true;
  rests_.emplace(now + rest, key);
}

void Watchers::wake(Instant now) {
  while (!rests_.empty() && rests_.begin()->first <= now)
    ready_.push_back(std::move(rests_.extract(rests_.begin()).value().second));
}

void Watchers::cancel(const CallersLeft& left) {
  for (auto& [key, group] : groups_)
    waiting_ -= std::erase_if(group.members, [&](const ApiRequest& one) { return left.includes(one.caller); });
}

}  // namespace core::agent

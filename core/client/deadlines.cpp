#include "core/client/deadlines.hpp"

#include <algorithm>

namespace core::client {

void Deadlines::set(const std::string& id, Instant deadline) {
  if (const auto known = by_id_.find(id); known != by_id_.end()) {
    if (known->second == deadline) return;
    by_time_.erase({known->second, id});
    by_id_.erase(known);
  }
  if (deadline == Instant::never()) return;
  by_id_.emplace(id, deadline);
  by_time_.emplace(deadline, id);
}

std::vector<std::string> Deadlines::due(Instant now) const {
  std::vector<std::string> out;
  for (auto one = by_time_.begin(); one != by_time_.end() && one->first <= now; ++one) out.push_back(one->second);
  std::ranges::sort(out);
  return out;
}

}  // namespace core::client

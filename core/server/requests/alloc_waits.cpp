#include "core/server/requests/alloc_waits.hpp"

namespace core::server {

void AllocWaits::add(const std::string& node_id, Wait wait) {
  by_time_.emplace(wait.until, node_id);
  by_connection_.emplace(wait.asked.connection, node_id);
  by_node_[node_id].push_back(std::move(wait));
}

void AllocWaits::end_if(const std::string& node_id, base::FunctionRef<bool(const Wait&)> ends) {
  const auto found = by_node_.find(node_id);
  if (found == by_node_.end()) return;
  std::erase_if(found->second, [&](const Wait& wait) {
    if (!ends(wait)) return false;
    by_time_.erase(by_time_.find({wait.until, found->first}));
    by_connection_.erase(by_connection_.find({wait.asked.connection, found->first}));
    return true;
  });
  if (found->second.empty()) by_node_.erase(found);
}

std::size_t AllocWaits::forget(world::StreamId connection) {
  std::size_t looked_at = 0;
  for (;;) {
    const auto next = by_connection_.lower_bound({connection, ""});
    if (next == by_connection_.end() || next->first != connection) return looked_at;
    end_if(std::string(next->second), [&](const Wait& wait) {
      ++looked_at;
      return wait.asked.connection == connection;
    });
  }
}

std::size_t AllocWaits::count_of(const std::string& node_id) const {
  const auto found = by_node_.find(node_id);
  return found == by_node_.end() ? 0 : found->second.size();
}

std::vector<std::string> AllocWaits::nodes() const {
  std::vector<std::string> out;
  for (const auto& [node_id, waits] : by_node_) out.push_back(node_id);
  return out;
}

}  // namespace core::server

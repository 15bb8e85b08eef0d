#include "simulator/drive/visitors/way.hpp"

#include <algorithm>

namespace simulator {

bool is_named_by(std::string_view pattern, std::string_view name) {
  return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1)) : name == pattern;
}

std::vector<NodeId> VisitScene::machines() const {
  std::vector<NodeId> out;
  for (NodeId node = 0; node < cluster.size(); ++node)
    if (cluster.region_of(node) == 0 && (plan.on.all.empty() || std::ranges::any_of(plan.on.all, [&](auto& name) {
                                           return cluster.find(name) == node;
                                         })))
      out.push_back(node);
  return out;
}

core::state::Ref<core::model::Allocation> VisitScene::caller_of(const core::world::TaskKey& key) const {
  auto alloc = committed().alloc(key.alloc_id);
  const bool fits =
      alloc != nullptr && alloc->job != nullptr && (plan.job.empty() || is_named_by(plan.job, alloc->job_id));
  return fits ? alloc : nullptr;
}

bool VisitScene::is_at_work(const io_sim::HostTask& task) const {
  const TrueTime now = cluster.world().now();
  return !task.ended && task.runs_since + task.life.starts_in <= now && task.stops_since > now;
}

void VisitScene::catch_up(checkers::ServiceCaller& caller, const checkers::Deadline& ready, core::Duration lag,
                          const char* excuse) const {
  const TrueTime then = cluster.world().now() - lag;
  if (ready.at <= then)
    caller.knows = {std::max(caller.knows.at, then), excuse};
  else
    caller.knows.excuse = ready.excuse;
}

}  // namespace simulator

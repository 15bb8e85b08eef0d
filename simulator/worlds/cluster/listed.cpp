#include "simulator/worlds/cluster/listed.hpp"

#include <algorithm>

#include "core/model/serving.hpp"
#include "core/model/unresponsive.hpp"

namespace simulator {

bool has_listed_service(const core::model::TaskGroup& group) {
  const auto has_one = [](const auto& owner) {
    return std::ranges::count(owner.services, "nomad", &core::model::Service::provider) > 0;
  };
  return has_one(group) || std::ranges::any_of(group.tasks, has_one);
}

double failing_share(const core::state::State& state, const std::string& namespace_, const std::string& job_id,
                     const std::string& group, const std::function<bool(const core::model::Allocation&)>& answers) {
  struct List {
    double listed = 0;
    double failing = 0;
  };
  List usual;
  List last_resort;
  state.allocs_of_job(namespace_, job_id, [&](const core::state::Ref<core::model::Allocation>& alloc) {
    const auto node = alloc->task_group == group ? state.node(alloc->node_id) : nullptr;
    if (node == nullptr || !core::model::is_serving(*alloc, node.get())) return true;
    List& list = core::model::is_unresponsive(*node) ? last_resort : usual;
    list.listed += 1;
    list.failing += answers(*alloc) ? 0 : 1;
    return true;
  });
  const List& list = usual.listed > 0 ? usual : last_resort;
  return list.listed > 0 ? list.failing / list.listed : 1;
}

}  // namespace simulator

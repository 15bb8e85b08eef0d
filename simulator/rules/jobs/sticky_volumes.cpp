// STICKY: a group claims each sticky host volume that it is placed on, and returns to a claimed volume that it has left
// before it is placed anywhere else. A claim ends only with its job or volume, or at an operator's request.
#include <algorithm>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/volumes.hpp"

namespace simulator::promises {
namespace {

class StickyVolumes final : public Promise {
 public:
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs) {
      if (before != nullptr) continue;
      for (const auto& [alias, request] : spec_of(*after).volumes)
        if (request.sticky && request.type == "host")
          if (const Wrong wrong = judge_placement(change, *after, request.source))
            return fmt::format("{} is placed on {}, {}", title_of(*after), after->node_name, *wrong);
    }
    constexpr auto table = core::state::Table::host_volume_claims;
    Wrong wrong;
    if (change.before.table_index(table) == change.after.table_index(table)) return wrong;
    change.before.rows<Claims>("", [&](const Ref<model::HostVolumeClaim>& claim) {
      if (change.after.row<Claims>(Claims::key(*claim)) == nullptr && !may_end(change.after, *claim))
        wrong = fmt::format("job {} loses its claim on volume {}", claim->job_id, claim->volume_name);
      return !wrong;
    });
    return wrong;
  }

 private:
  using Claims = core::state::HostVolumeClaims;

  bool may_end(const State& state, const model::HostVolumeClaim& claim) const {
    return state.job(claim.namespace_, claim.job_id) == nullptr || past_.was_asked("/v1/volumes/claim/" + claim.id) ||
           state.row<core::state::HostVolumes>(core::state::pair_key(claim.namespace_, claim.volume_id)) == nullptr;
  }

  static Wrong judge_placement(const Change& change, const model::Allocation& alloc, const std::string& name) {
    const auto volume = change.after.host_volume_on(alloc.node_id, name);
    if (std::ranges::count(sticky_volumes(change.after, *alloc.job, alloc.task_group, name), volume) == 0)
      return "but gets no claim on its sticky volume " + name;
    if (is_per_node(*alloc.job) ||
        change.was_right([&](const State& state) { return is_faithful(change, state, alloc, name); }))
      return std::nullopt;
    return fmt::format("although its sticky volume {} is unused on another node", name);
  }

  // Whether the allocation returns to a claimed volume, or the group still uses all its claimed volumes.
  static bool is_faithful(const Change& change, const State& state, const model::Allocation& alloc,
                          const std::string& name) {
    const auto claimed = sticky_volumes(state, *alloc.job, alloc.task_group, name);
    if (std::ranges::count(claimed, alloc.node_id, &model::DynamicHostVolume::node_id) > 0) return true;
    const Allocs earlier = group_in(state, alloc).allocs;
    const Allocs later = group_in(change.after, alloc).allocs;
    return std::ranges::all_of(claimed, [&](const Ref<model::DynamicHostVolume>& volume) {
      const auto is_there = [&](const Alloc& other) {
        return other->node_id == volume->node_id && !other->terminal() && !is_replaced_now(change, *other, alloc);
      };
      return std::ranges::any_of(earlier, is_there) || std::ranges::any_of(later, is_there) ||
             may_have_rejected(state, change.before, *volume);
    });
  }

  static bool is_replaced_now(const Change& change, const model::Allocation& other, const model::Allocation& placed) {
    const Alloc after = other.id == placed.previous_allocation ? change.after.alloc(other.id) : nullptr;
    return after != nullptr && after->server_terminal() && after->alloc_modify_index == placed.create_index;
  }

  // Whether the volume's node has changed since `seen`, so that the plan's part for that node may have been rejected.
  static bool may_have_rejected(const State& seen, const State& now, const model::DynamicHostVolume& volume) {
    bool has_changed = seen.node(volume.node_id) != now.node(volume.node_id) ||
                       now.host_volume_on(volume.node_id, volume.name).get() != &volume;
    now.allocs_of_node(volume.node_id, [&](const Alloc& alloc) {
      has_changed = has_changed || alloc->modify_index > seen.index();
      return !has_changed;
    });
    return has_changed;
  }
};

}  // namespace

std::unique_ptr<Promise> make_sticky_volumes(const Terms& terms, const Past& past) {
  return std::make_unique<StickyVolumes>(terms, past);
}

}  // namespace simulator::promises

#include "core/state/shortlists.hpp"

#include <algorithm>

#include "core/model/host_ports.hpp"
#include "core/state/schema.hpp"

namespace core::state {
namespace {

bool holds_something_exclusive(const model::AllocatedResources& resources) {
  return !model::host_ports_of(resources).empty() || std::ranges::any_of(resources.tasks, [](const auto& task) {
    return !task.second.cpu.reserved_cores.empty() || !task.second.devices.empty();
  });
}

NodeUse share_of(const Ref<model::Allocation>& alloc) {
  if (alloc == nullptr || alloc->client_terminal()) return {};
  const model::Capacity held = model::used_by(alloc->allocated_resources);
  const bool replaces = alloc->client_status == model::ClientStatus::pending && !alloc->previous_allocation.empty();
  return {.used = held,
          .stopping = alloc->server_terminal() ? held : model::Capacity{},
          .exclusive = holds_something_exclusive(alloc->allocated_resources) ? 1 : 0,
          .successors = alloc->handover || replaces ? 1 : 0};
}

bool is_in_transition(const model::Allocation& alloc) {
  return !alloc.server_terminal() && (alloc.handover || alloc.desired_transition.restart_turn != nullptr ||
                                      std::ranges::any_of(alloc.task_states, [](const auto& task) {
                                        return task.second.restart_max_parallel > 0;
                                      }));
}

bool runs_csi_plugin(const model::Job& job) {
  return std::ranges::any_of(job.task_groups, [](const model::TaskGroup& group) {
    return std::ranges::any_of(group.tasks, [](const model::Task& task) { return task.csi_plugin_config.has_value(); });
  });
}

/// Lists the row under `key` for as long as `belongs` holds.
template <class T, class Belongs>
void relist(Shortlists::List<T>& list, const std::string& key, const Ref<T>& before, const Ref<T>& after,
            const Belongs& belongs) {
  if (after != nullptr && belongs(*after))
    list.insert_or_assign(key, after);
  else if (before != nullptr && belongs(*before))
    list.erase(key);
}

}  // namespace

std::string change_key(std::uint64_t modify_index) {
  std::string key(change_key_size, '\0');
  for (std::size_t i = 0; i < change_key_size; ++i)
    key[i] = static_cast<char>(~modify_index >> (8 * (change_key_size - 1 - i)));
  return key;
}

std::uint64_t index_of_change_key(std::string_view key) {
  std::uint64_t inverted = 0;
  for (const char byte : key.substr(0, change_key_size)) inverted = inverted << 8U | static_cast<unsigned char>(byte);
  return ~inverted;
}

NodeUse Shortlists::use_of(std::string_view node_id) const {
  const NodeUse* const use = node_uses_.find(node_id);
  return use != nullptr ? *use : NodeUse{};
}

void Shortlists::change(const Ref<model::Allocation>& before, const Ref<model::Allocation>& after) {
  const model::Allocation& latest = after != nullptr ? *after : *before;
  if (before != nullptr && before->node_id != latest.node_id) {
    add_use(before->node_id, {}, share_of(before));
    add_use(latest.node_id, share_of(after), {});
  } else {
    add_use(latest.node_id, share_of(after), share_of(before));
  }
  relist(allocs_in_transition_, latest.id, before, after, is_in_transition);
  relist(ended_allocs_, latest.id, before, after, [](const model::Allocation& one) { return one.client_terminal(); });
  if (after != nullptr && after->client_terminal()) count_ended(after->eval_id, 1);
  if (before != nullptr && before->client_terminal()) count_ended(before->eval_id, -1);
}

void Shortlists::add_use(const std::string& node_id, const NodeUse& more, const NodeUse& less) {
  if (more == less) return;
  NodeUse use = use_of(node_id);
  (use.used += more.used) -= less.used;
  (use.stopping += more.stopping) -= less.stopping;
  use.exclusive += more.exclusive - less.exclusive;
  use.successors += more.successors - less.successors;
  if (use == NodeUse{})
    node_uses_.erase(node_id);
  else
    node_uses_.insert_or_assign(node_id, use);
}

void Shortlists::count_ended(const std::string& eval_id, std::int64_t more) {
  const std::int64_t* const known = ended_by_eval_.find(eval_id);
  if (const std::int64_t count = (known != nullptr ? *known : 0) + more; count == 0)
    ended_by_eval_.erase(eval_id);
  else
    ended_by_eval_.insert_or_assign(eval_id, count);
}

void Shortlists::change(const Ref<model::Evaluation>& before, const Ref<model::Evaluation>& after) {
  relist(live_evals_, (after != nullptr ? after : before)->id, before, after,
         [](const model::Evaluation& eval) { return !eval.terminal(); });
}

void Shortlists::change(const Ref<model::Job>& before, const Ref<model::Job>& after) {
  const std::string key = Jobs::key(after != nullptr ? *after : *before);
  relist(per_node_jobs_, key, before, after,
         [](const model::Job& job) { return job.type == "system" || job.type == "sysbatch"; });
  relist(periodic_jobs_, key, before, after, [](const model::Job& job) { return job.is_periodic(); });
  relist(csi_plugin_jobs_, key, before, after, runs_csi_plugin);
  if (before != nullptr) {
    scaled_jobs_.erase(key);
    jobs_by_change_.erase(change_key(before->modify_index) + key);
  }
  if (after != nullptr) keep_cold(*after);
}

void Shortlists::keep_cold(const model::Job& job) {
  const std::string key = Jobs::key(job);
  if (std::ranges::any_of(job.task_groups, [](const model::TaskGroup& group) { return group.scaling.has_value(); }))
    scaled_jobs_.insert_or_assign(key, true);
  jobs_by_change_.insert_or_assign(change_key(job.modify_index) + key, true);
}

void Shortlists::change(const Ref<model::Node>& before, const Ref<model::Node>& after) {
  relist(csi_plugin_nodes_, (after != nullptr ? after : before)->id, before, after, [](const model::Node& node) {
    return !node.csi_controller_plugins.empty() || !node.csi_node_plugins.empty();
  });
}

}  // namespace core::state

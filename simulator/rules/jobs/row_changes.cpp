#include "simulator/rules/jobs/row_changes.hpp"

#include <algorithm>

#include "core/describe/compare.hpp"

namespace simulator::promises {

std::string_view first_difference(const core::describe::Type& type, const void* one, const void* other,
                                  FieldNames names, bool among) {
  if (one == other) return {};
  for (const core::describe::Field& field : type.fields)
    if ((std::ranges::find(names, field.name) != names.end()) == among &&
        std::is_neq(core::describe::compare(field.type(), field.in(one), field.in(other))))
      return field.name;
  return {};
}

std::string_view difference_in_file(const model::Job& one, const model::Job& other) {
  return difference_besides(
      one, other,
      {"stop", "status", "status_description", "stable", "version", "submit_time", "create_index", "modify_index",
       "job_modify_index", "version_tag", "redeploy_version", "admission", "nomad_token_id"});
}

const model::ScalingEvent* new_scaling_event(const Change& change, const model::Job& job) {
  const auto row = change.after.scaling_events(job.namespace_, job.id);
  const bool is_new = row != nullptr && !row->events.empty() && row->events[0].create_index == change.after.index();
  return is_new ? row->events.data() : nullptr;
}

bool changes_wait_of(const Change& change, std::string_view namespace_, std::string_view job_id) {
  if (!writes_to(change, core::state::Table::job_gates)) return false;
  const std::string key = core::state::job_key(namespace_, job_id);
  const auto before = change.before.row<core::state::JobGates>(key);
  const auto after = change.after.row<core::state::JobGates>(key);
  const auto is_of_dependency = [](const Ref<model::JobGate>& gate) {
    return gate != nullptr && (gate->stage == model::GateStage::dependency || gate->update != nullptr);
  };
  return before != after && (is_of_dependency(before) || (after != nullptr && after->update != nullptr));
}

}  // namespace simulator::promises

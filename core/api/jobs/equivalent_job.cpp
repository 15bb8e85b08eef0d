#include "core/api/jobs/equivalent_job.hpp"

#include <algorithm>

#include "core/api/jobs/server_fields.hpp"
#include "core/describe/compare.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/state/spec.hpp"

namespace core::api {
namespace {

model::Job in_effect(const model::Job& job) {
  model::Job out = jobspec::in_own_form(job);
  for (model::TaskGroup& group : out.task_groups) {
    group.ephemeral_disk->sticky |= group.ephemeral_disk->migrate;
    for (model::Task& task : group.tasks)
      if (task.vault) task.vault->policies.clear();
  }
  return out;
}

// Compares the fields that most updates change. Nomad and this agent both store them as written.
bool has_same_tasks(const model::TaskGroup& one, const model::TaskGroup& other) {
  return one.count == other.count &&
         std::ranges::equal(one.tasks, other.tasks, [](const model::Task& a, const model::Task& b) {
           return a.config == b.config && a.env == b.env;
         });
}

}  // namespace

void keep_if_equivalent(model::Job& job, const model::Job* stored) {
  if (stored == nullptr || !std::ranges::equal(stored->task_groups, job.task_groups, has_same_tasks)) return;
  if (describe::equal(stored->task_groups, job.task_groups) && describe::equal(stored->update, job.update)) return;
  if (state::spec_changed(in_effect(*stored), in_effect(job))) return;
  job = *stored;
  reset_server_fields(job, stored);
}

}  // namespace core::api

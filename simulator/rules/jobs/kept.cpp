// KEPT: what an operator has set stays set until an operator changes it.
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

bool has_stable_version(const State& state, const model::Job& job) {
  bool found = false;
  state.job_versions(job.namespace_, job.id, [&](const auto& version) { return !(found = version->stable); });
  return found;
}

// Whether this version was requested earlier, and has waited for its dependencies.
bool was_waiting_update(const State& state, const model::Job& job) {
  const auto gate = gate_in(state, job);
  return gate != nullptr && gate->waits() && gate->update != nullptr && gate->update->submit_time == job.submit_time;
}

struct Kept final : Promise {
  using Promise::Promise;

  Wrong changed(const Change& change) override {
    Wrong wrong;
    const auto keep = [&](bool changes, const char* what, const char* route, const std::string& id = "") {
      if (changes && !judged(past_.is_requested(route + id + '*'))) wrong = what + id + " changes without a request";
    };
    for (const auto& [before, after] : change.nodes)
      if (before && after && before->scheduling_eligibility == model::Eligibility::ineligible &&
          !past_.has_left(after->id))
        keep(after->scheduling_eligibility == model::Eligibility::eligible, "the eligibility of ", "/v1/node/",
             after->id);
    // A failed deployment may revert its job.
    for (const auto& [before, after] : change.jobs)
      if (before && after && change.deployments.empty() && !was_waiting_update(change.before, *after))
        keep(before->stop != after->stop || before->version != after->version, "a job", "/v1/job");
    for (const auto& [before, after] : change.jobs)
      if (before && after && before->version != after->version && has_stable_version(change.before, *after) &&
          !has_stable_version(change.after, *after))
        return "job " + after->id + " loses its last stable version";
    for (const auto& [before, after] : change.deployments)
      if (before && after && before->status == model::DeploymentStatus::paused)
        keep(after->status == model::DeploymentStatus::running, "the pause of ", "/v1/deployment/pause/", after->id);
    for (const auto& [before, after] : change.variables)
      if (!after && !excused("the leader deletes the ingress's records",
                             before->namespace_ == "nomad-ingress" && before->path.contains('/')))
        keep(true, "the variable ", "/v1/var/", before->path);
    const std::uint64_t configured = change.before.scheduler_config().modify_index;
    keep(configured > 0 && configured != change.after.scheduler_config().modify_index, "the scheduler's configuration",
         "/v1/operator/");
    if (const auto before = change.before.autopilot())
      keep(before->modify_index != change.after.autopilot()->modify_index, "autopilot's configuration",
           "/v1/operator/");
    return wrong;
  }
};

}  // namespace

std::unique_ptr<Promise> make_kept(const Terms& terms, const Past& past) { return std::make_unique<Kept>(terms, past); }

}  // namespace simulator::promises

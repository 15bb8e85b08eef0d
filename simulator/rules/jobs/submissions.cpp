// ACCEPTED: an update that waits is listed among the job's versions, and stays until it starts, fails, or an operator
// stops the job or submits it again. A submission that checks an older index does not replace it. A version that has
// run comes back without a wait when an operator reverts to it or starts it.
//
// A generated job file names the index that its request checks in `meta.sim_checked_index`. A generated `job start`
// names the index of the stopped job in the query `sim_start`.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

std::vector<Ref<model::JobGate>> dependency_gates(const State& state) {
  std::vector<Ref<model::JobGate>> out;
  state.rows<core::state::JobGates>("", [&](const Ref<model::JobGate>& gate) {
    if (gate->stage == model::GateStage::dependency) out.push_back(gate);
    return true;
  });
  return out;
}

template <class Is>
Ref<model::Job> find_version(const State& state, const model::Job& job, const Is& is) {
  Ref<model::Job> found;
  state.submitted_versions(job.namespace_, job.id, [&](const Ref<model::Job>& version) {
    if (is(*version)) found = version;
    return found == nullptr;
  });
  return found;
}

bool is_among_versions(const State& state, const model::Job& update) {
  return find_version(state, update, [&](const model::Job& one) {
           return one.submit_time == update.submit_time && one.meta == update.meta;
         }) != nullptr;
}

class Submissions final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    for (const Group& group : moment.groups)
      for (const Alloc& alloc : group.allocs) placed_.emplace(alloc->job->create_index, alloc->job->version);
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.allocs)
      if (before == nullptr && after->job->dependencies) placed_.emplace(after->job->create_index, after->job->version);
    if (change.after.table_index(core::state::Table::job_gates) != change.after.index()) return std::nullopt;
    for (const Ref<model::JobGate>& gate : dependency_gates(change.before))
      if (const Wrong wrong = gate->update != nullptr ? judge_update(change, *gate) : std::nullopt)
        return fmt::format("the waiting update of job {} {}", gate->job_id, *wrong);
    for (const Ref<model::JobGate>& gate : dependency_gates(change.after))
      if (const auto version = gate->create_index == change.after.index() ? returns_to(change, *gate) : std::nullopt)
        if (judged(placed_.contains({change.after.job(gate->namespace_, gate->job_id)->create_index, *version})) &&
            !excused("older servers", terms_.has_older_servers))
          return fmt::format("job {} waits to return to version {}, which has already run", gate->job_id, *version);
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    for (const Ref<model::JobGate>& gate : dependency_gates(moment.state))
      if (gate->update != nullptr && judged(!is_among_versions(moment.state, *gate->update)) &&
          !excused("older servers", terms_.has_older_servers && moment.state.level().level < level_of_versions))
        debts.push_back(fmt::format("the waiting update of job {} is not among its versions", gate->job_id));
  }

 private:
  static constexpr std::uint32_t level_of_versions = core::state::level_of_admissions;

  Wrong judge_update(const Change& change, const model::JobGate& gate) const {
    const model::Job& update = *gate.update;
    const auto later = gate_in(change.after, update);
    if (later != nullptr && later->update != nullptr && later->update->submit_time == update.submit_time)
      return std::nullopt;
    const auto job = change.after.job(gate.namespace_, gate.job_id);
    if (job == nullptr || job->stop || job->is_periodic() || job->is_parameterized()) return std::nullopt;
    const bool is_submitted = std::ranges::any_of(change.evals, [&](const Edit<model::Evaluation>& one) {
      return one.before == nullptr && one.after->job_id == gate.job_id &&
             one.after->triggered_by == model::EvalTrigger::job_register;
    });
    const bool has_started = job->submit_time == update.submit_time && job->meta == update.meta;
    if (judged(!has_started && !is_submitted)) return "is lost, although no submission has replaced it";
    const model::Job& successor = later != nullptr && later->update != nullptr ? *later->update : *job;
    const auto checked = successor.meta.find("sim_checked_index");
    if (checked == successor.meta.end() ||
        find_version(change.before, update, [&](const model::Job& one) { return one.meta == successor.meta; }))
      return std::nullopt;
    if (!judged(core::base::parse_number<std::uint64_t>(checked->second).value_or(0) < gate.create_index) ||
        excused("older servers", terms_.has_older_servers && !is_among_versions(change.before, update)))
      return std::nullopt;
    return "is replaced by a submission that checks the older index " + checked->second;
  }

  // Returns the version that an operator has asked back with the write that made the gate.
  std::optional<std::uint64_t> returns_to(const Change& change, const model::JobGate& gate) const {
    const auto before = change.before.job(gate.namespace_, gate.job_id);
    if (before == nullptr) return std::nullopt;
    const auto start = past_.last_asked(fmt::format("/v1/job/{}?sim_start={}", gate.job_id, before->job_modify_index));
    if (start && past_.last_asked("/v1/jobs") < start && before->stop && before->version > 0) {
      // A revert to a stopped version also stops the job, but with another file.
      const auto stopped = change.before.job_version(gate.namespace_, gate.job_id, before->previous_version());
      if (stopped != nullptr && stopped->meta == before->meta &&
          before->meta == change.after.job(gate.namespace_, gate.job_id)->meta)
        return stopped->version;
    }
    std::optional<std::uint64_t> out;
    change.after.rows<core::state::HistoryEntries>("", [&](const Ref<model::HistoryEntry>& entry) {
      if (entry->index == change.after.index() && entry->kind == model::HistoryKind::reverted) out = entry->to;
      return !out;
    });
    return out;
  }

  std::set<std::pair<std::uint64_t, std::uint64_t>> placed_;  // a job's create index, and a version that was placed
};

}  // namespace

std::unique_ptr<Promise> make_submissions(const Terms& terms, const Past& past) {
  return std::make_unique<Submissions>(terms, past);
}

}  // namespace simulator::promises

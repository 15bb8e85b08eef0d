// SLOTS: at most `max_concurrent` children of a job have processes at once, whatever operators do to them.
// Processes that the servers have given up with their node do not count.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class ProcessSlots final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    moment.state.jobs("*", "", [&](const Ref<model::Job>& job) {
      moment.state.job_versions(job->namespace_, job->id, [&](const Ref<model::Job>& version) {
        note_limit(*version);
        return true;
      });
      return true;
    });
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.jobs)
      if (after != nullptr) note_limit(*after);
    return std::nullopt;
  }

  Wrong starting(const Moment& moment, const Process& process) override {
    const Alloc own = moment.state.alloc(process.alloc_id);
    if (own == nullptr || own->job->parent_id.empty()) return std::nullopt;
    const auto limit = limits_.find({own->namespace_, own->job->parent_id});
    if (limit == limits_.end() || limit->second == INT32_MAX || !counts(moment.state, own) || past_.is_inherited(*own))
      return std::nullopt;
    std::set<std::string> running{own->job_id};
    for (const Process& other : moment.hosts.processes().value_or(std::vector<Process>{}))
      if (const Alloc alloc = moment.state.alloc(other.alloc_id);
          alloc != nullptr && alloc->namespace_ == own->namespace_ && alloc->job->parent_id == own->job->parent_id &&
          counts(moment.state, alloc))
        running.insert(alloc->job_id);
    if (!judged(std::ssize(running) > limit->second)) return std::nullopt;
    // Release 0.5 lets an evaluation revive a child without a slot.
    const auto was_evaluated = [&](const std::string& id) {
      return past_.last_asked("/v1/job/" + id + "/evaluate").has_value();
    };
    if (excused("older servers", terms_.has_older_servers && std::ranges::any_of(running, was_evaluated)))
      return std::nullopt;
    return fmt::format("{} have processes at once, although max_concurrent is {}", fmt::join(running, ", "),
                       limit->second);
  }

 private:
  static bool counts(const State& state, const Alloc& alloc) {
    return !excused("the servers have given the allocation up",
                    alloc->client_status == model::ClientStatus::lost ||
                        (alloc->client_terminal() && !is_on_ready_node(state, *alloc)) ||
                        std::ranges::count(alloc->alloc_states, "lost", &model::AllocStateChange::value) > 0);
  }

  // A lower limit stops no child, so the highest one counts.
  void note_limit(const model::Job& job) {
    const std::int32_t limit = job.is_parameterized() ? job.parameterized_job->max_concurrent
                               : job.periodic         ? job.periodic->max_concurrent
                                                      : 0;
    if (!job.is_parameterized() && !job.periodic && !limits_.contains({job.namespace_, job.id})) return;
    std::int32_t& highest = limits_[{job.namespace_, job.id}];
    highest = std::max(highest, limit > 0 ? limit : INT32_MAX);
  }

  std::map<std::pair<std::string, std::string>, std::int32_t> limits_;  // by the parent's namespace and ID
};

}  // namespace

std::unique_ptr<Promise> make_slots(const Terms& terms, const Past& past) {
  return std::make_unique<ProcessSlots>(terms, past);
}

}  // namespace simulator::promises

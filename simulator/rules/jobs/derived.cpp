// DERIVED: hashes, totals, indexes, packed rows and snapshots equal what the rows give again. A comparison visits all
// rows, so it waits for as many writes as there are rows.
#include "core/state/restore.hpp"
#include "core/state/shortlists.hpp"
#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

bool has_right_shortlists(const State& hot) {
  core::state::Shortlists lists;
  const auto add = [&]<class Row>(const Ref<Row>& row) { return lists.change(Ref<Row>(), row), true; };
  hot.hot_allocs(add);
  hot.hot_evals(add);
  hot.hot_jobs("*", "", add);
  hot.hot_jobs("*", "", [&](const auto& job) { return add(hot.job_summary(job->namespace_, job->id)); });
  hot.nodes("", add);
  hot.deployments("", [&](const auto& deployment) { return lists.count(*deployment, 1), true; });
  return lists == hot.shortlists();
}

// Every entry of every index, with the version of the row that it leads to.
std::multiset<std::pair<std::string, std::uint64_t>> indexed_in(const State& state) {
  std::multiset<std::pair<std::string, std::uint64_t>> out;
  const auto add = [&](const auto& row) { return out.emplace(row->id, row->modify_index), true; };
  state.nodes("", [&](const auto& node) {
    return state.allocs_of_node(node->id, add), state.live_allocs_of_node(node->id, add), true;
  });
  state.allocs_with_services("*", add);
  state.jobs("*", "", [&](const auto& job) {
    state.allocs_of_job(job->namespace_, job->id, add);
    state.evals_of_job(job->namespace_, job->id,
                       [&](const auto& eval) { return state.allocs_of_eval(eval->id, add), add(eval); });
    state.deployments_of_job(job->namespace_, job->id, add);
    for (const model::TaskGroup& group : job->task_groups)
      out.emplace(group.name, state.serving_if_reachable(job->namespace_, job->id, group.name));
    return true;
  });
  return out;
}

struct Derived final : Promise {
  using Promise::Promise;

  Wrong looked(const Moment& moment) override {
    const State& state = moment.state;
    if (state.index() < compared_at + 16 + 3 * state.node_count() + state.alloc_count() + state.eval_count())
      return std::nullopt;
    compared_at = state.index();
    core::state::Restore restore;
    state.dump([&](const auto& record) { return restore.add(record).has_value(); });
    const auto restored = std::move(restore).finish();
    if (judged(!restored || restored->hash() != state.hash())) return "a snapshot restores to another state";
    if (indexed_in(State(state)) != indexed_in(*restored)) return "an index differs from the rows";
    const State hot = state.with_dead_jobs_cold(true).with_dead_jobs_cold(false);
    if (hot.recomputed_hash() != state.hash()) return "packed rows differ from the originals";
    return has_right_shortlists(hot) ? Wrong() : "a total or a shortlist differs from the rows";
  }

  std::uint64_t compared_at = 0;
};

}  // namespace

std::unique_ptr<Promise> make_derived(const Terms& terms, const Past& past) {
  return std::make_unique<Derived>(terms, past);
}

}  // namespace simulator::promises

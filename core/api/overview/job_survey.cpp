#include "core/api/overview/job_survey.hpp"

#include <algorithm>
#include <utility>

#include "core/state/shortlists.hpp"

namespace core::api {
namespace {

std::string_view namespace_in(std::string_view job_key) { return job_key.substr(0, job_key.find('\0')); }

// Unlike State::job(), this retains no cold job.
bool visit_job(const state::State& state, std::string_view key, const state::State::Scan<model::Job>& visit) {
  bool goes_on = true;
  const auto visit_first = [&](const model::Job& job, state::Ref<model::Job> owner) {
    if (job.namespace_ == namespace_in(key) && job.id == key.substr(job.namespace_.size() + 1))
      goes_on = visit(job, std::move(owner));
    return false;
  };
  state.scan_jobs("*", "", visit_first, key);
  return goes_on;
}

}  // namespace

JobSurvey::JobSurvey(const Call& call, ClusterFacts& cluster) : call_(call) {
  const state::State& state = call.state();
  const state::Shortlists& lists = state.shortlists();
  for (auto it = lists.census().exceptions().begin(); !it.at_end() && !call.budget.is_used_up(); ++it) choose(it->key);
  state.rows<state::JobGates>("", [&](const state::Ref<model::JobGate>& gate) {
    choose(state::JobGates::key(*gate));
    return !call.budget.is_used_up();
  });
  state::for_each_listed(lists.retry_evals(),
                         [&](const auto& eval) { choose(state::job_key(eval->namespace_, eval->job_id)); });
  for (const auto& [namespace_, id] : cluster.jobs_on_unsettled_nodes()) choose(state::job_key(namespace_, id));
}

void JobSurvey::choose(std::string_view key) {
  if (call_.is_listed(namespace_in(key)) && call_.budget.spend(10, 64 + key.size())) keys_.emplace(key);
}

void JobSurvey::add_latest(std::size_t count) {
  std::multiset<std::pair<std::int64_t, std::uint64_t>> latest;  // the time and the index of submissions
  call_.state().shortlists().jobs_by_change().for_each_from("", [&](std::string_view key, bool /*listed*/) {
    key.remove_prefix(state::change_key_size);
    if (!call_.is_listed(namespace_in(key))) return !call_.budget.is_used_up();
    return visit_job(call_.state(), key, [&](const model::Job& job, const state::Ref<model::Job>& /*owner*/) {
      const auto is_later = [&](const auto& one) {
        return one.first > job.submit_time && one.second > job.modify_index;
      };
      if (latest.size() == count && std::ranges::all_of(latest, is_later)) return false;
      choose(key);
      latest.emplace(job.submit_time, job.job_modify_index);
      if (latest.size() > count) latest.erase(latest.begin());
      return true;
    });
  });
}

void JobSurvey::add_first(const Page& page) {
  const state::JobCensus& census = call_.state().shortlists().census();
  for (auto in = census.tallies().begin(); !in.at_end() && !call_.budget.is_used_up(); ++in) {
    if (!call_.is_listed(in->key)) continue;
    const std::string prefix = in->key + '\0';
    const std::size_t before = keys_.size();
    for (auto it = census.by_name().lower_bound(prefix); !it.at_end() && it->key.starts_with(prefix); ++it) {
      if (page.ends_within(keys_.size() - before) || call_.budget.is_used_up()) break;
      choose(state::job_key(in->key, state::JobCensus::id_in(it->key)));
    }
  }
}

state::JobCensus::Tally JobSurvey::visit(const state::State::Scan<model::Job>& visit) const {
  state::JobCensus::Tally others;
  for (auto in = call_.state().shortlists().census().tallies().begin(); !in.at_end(); ++in) {
    if (!call_.is_listed(in->key)) continue;
    others.stopped += in->value.stopped;
    others.complete += in->value.complete;
    others.serving += in->value.serving;
    others.instances += in->value.instances;
  }
  const auto take = [&](const model::Job& job, state::Ref<model::Job> owner) {
    others.count(job, -1);
    return visit(job, std::move(owner)) && spend_on_row(call_.budget);
  };
  for (const std::string& key : keys_)
    if (!visit_job(call_.state(), key, take)) break;
  return others;
}

}  // namespace core::api

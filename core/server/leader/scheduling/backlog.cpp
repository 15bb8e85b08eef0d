#include "core/server/leader/scheduling/backlog.hpp"

#include <algorithm>
#include <functional>

#include "core/base/check.hpp"
#include "core/describe/hash.hpp"
#include "core/scheduler/selector.hpp"
#include "core/server/leader/scheduling/evaluations.hpp"
#include "core/state/shortlists.hpp"

namespace core::server {
namespace {

std::array<std::int64_t, 4> amounts_of(const model::Capacity& of) {
  return {of.cpu, of.memory_mb, of.disk_mb, of.allocs};
}

// Adds all that decides whether a node can take the group, except for its size.
void add_needs(describe::Hasher& needs, const model::Job& job, const model::TaskGroup& group) {
  needs.add(describe::hash_of(group.constraints));
  needs.add(describe::hash_of(group.networks));
  for (const auto& [name, volume] : group.volumes) {
    needs.add(describe::hash_of(volume));
    needs.add(job.namespace_);
    if (volume.sticky || volume.per_alloc) needs.add(job.id);
  }
  for (const model::Task& task : group.tasks) {
    needs.add(task.driver);
    needs.add(describe::hash_of(task.constraints));
    needs.add(describe::hash_of(task.volume_mounts));
    model::Resources rest = task.resources.value_or(model::Resources{});
    rest.cpu = 0;
    rest.memory_mb = 0;
    rest.memory_max_mb = 0;
    needs.add(describe::hash_of(rest));
  }
}

bool reserves_cores(const model::TaskGroup& group) {
  return std::ranges::any_of(group.tasks,
                             [](const model::Task& task) { return task.resources && task.resources->cores > 0; });
}

}  // namespace

std::optional<Backlog::Place> Backlog::place_of(const state::State& state, const model::Evaluation& eval) {
  const auto job = state.job(eval.namespace_, eval.job_id);
  if (job == nullptr || !job->is_batch() || job->stop || holds_resources(state, job->namespace_, job->id))
    return std::nullopt;
  const bool is_blocked = eval.status == model::EvalStatus::blocked;
  const Eval failures = is_blocked ? last_failures(state, eval) : nullptr;
  if (is_blocked && (failures == nullptr || eval.snapshot_index < job->job_modify_index)) return std::nullopt;

  Place out{.order = {job->job_modify_index, state::Jobs::key(*job)}};
  describe::Hasher needs;
  needs.add(static_cast<std::uint64_t>(eval.priority));
  needs.add(static_cast<std::uint64_t>(job->priority));
  needs.add(job->node_pool);
  needs.add(describe::hash_of(job->datacenters));
  needs.add(describe::hash_of(job->constraints));
  const bool preempts = state.scheduler_config().preemption_config.batch_scheduler_enabled;
  // It may have been planned without preemption, and a line follows only capacity.
  if (is_blocked && preempts && eval.snapshot_index < state.scheduler_config().modify_index) return std::nullopt;
  for (const model::TaskGroup& group : job->task_groups) {
    if (is_blocked ? !failures->failed_tg_allocs.contains(group.name) : group.count == 0) continue;
    add_needs(needs, *job, group);
    const Size size = amounts_of(model::used_by(scheduler::resources_of(group)));
    // Where free capacity does not tell what fits, each size has its own line, which tries every changed node.
    if (preempts || job->task_groups.size() > 1 || reserves_cores(group))
      for (const std::int64_t amount : size) needs.add(static_cast<std::uint64_t>(amount));
    // If no node qualified, the job also tries a full one, so that it reports the new reason.
    else if (!is_blocked || failures->failed_tg_allocs.at(group.name).nodes_exhausted > 0)
      out.size = size;
  }
  out.line = needs.value();
  return out;
}

bool Backlog::add(const state::State& state, const Eval& eval) {
  auto place = place_of(state, *eval);
  if (!place) return false;
  const Indexed unseen{eval->snapshot_index + 1, ""};
  const auto [found, is_new] = lines_.try_emplace(place->line);
  Line& line = found->second;
  line.cursor = is_new ? unseen : std::min(line.cursor, unseen);
  line.failed_at = eval->snapshot_index;
  line.failed_size = place->size;
  std::set<Indexed>& equal = line.by_size[place->size];
  if (equal.empty())
    for (std::size_t i = 0; i < place->size.size(); ++i) line.amounts[i].insert(place->size[i]);
  else
    line.oldest.erase(*equal.begin());
  equal.insert(place->order);
  line.oldest.emplace(*equal.begin(), place->size);
  active_.insert(place->line);
  place->eval = eval;
  check(places_.emplace(place->order.second, *place).second, "a job has one place in the backlog");
  return true;
}

Backlog::Eval Backlog::remove(const std::string& job_key) {
  const auto found = places_.extract(job_key);
  if (!found) return nullptr;
  const Place& place = found.mapped();
  Line& line = lines_.at(place.line);
  std::set<Indexed>& equal = line.by_size.at(place.size);
  equal.erase(place.order);
  line.oldest.erase(place.order);
  if (equal.empty()) {
    line.by_size.erase(place.size);
    for (std::size_t i = 0; i < place.size.size(); ++i) line.amounts[i].erase(line.amounts[i].find(place.size[i]));
  } else {
    line.oldest.emplace(*equal.begin(), place.size);
  }
  active_.insert(place.line);  // wake() deletes it if it is empty
  return place.eval;
}

void Backlog::capacity_changed(const state::State& state, const std::string& node_id) {
  changes_.erase({std::exchange(changed_at_[node_id], state.index()), node_id});
  changes_.emplace(state.index(), node_id);
  if (!changed_since_) changed_since_ = Indexed{state.index(), ""};
  if (changes_.size() > 2 * state.node_count())
    std::erase_if(changes_, [&](const Indexed& change) {
      return state.node(change.second) == nullptr && changed_at_.erase(change.second) > 0;
    });
}

const Backlog::Place* Backlog::first_that_fits(const state::State& state, const Line& line,
                                               const Indexed& change) const {
  const auto node = state.node(change.second);
  if (node == nullptr || !node->ready()) return nullptr;
  model::Capacity unused = model::capacity_of(*node);
  unused -= state.shortlists().use_of(node->id).used;
  const auto fits = [room = amounts_of(unused)](const Size& size) {
    return size == Size{} || std::ranges::equal(size, room, std::less_equal());
  };
  Size smallest{};
  for (std::size_t i = 0; i < smallest.size(); ++i) smallest[i] = *line.amounts[i].begin();
  if (!fits(smallest) || (change.first <= line.failed_at && fits(line.failed_size))) return nullptr;
  const auto first = std::ranges::find_if(line.oldest, [&](const auto& one) { return fits(one.second); });
  if (first == line.oldest.end()) return nullptr;
  const Place& place = places_.at(first->first.second);
  const auto verdict = place.eval->class_eligibility.find(node->computed_class);
  const bool is_refused = verdict != place.eval->class_eligibility.end() && !verdict->second;
  // A node's devices change while its class stays.
  return is_refused && node->node_resources.devices.empty() ? nullptr : &place;
}

Backlog::Eval Backlog::next_of(const state::State& state, Line& line) {
  for (auto change = changes_.lower_bound(line.cursor); change != changes_.end() && !line.oldest.empty();) {
    line.cursor = *change;
    const Place* const place = first_that_fits(state, line, *change);
    if (place == nullptr) {
      ++change;
      continue;
    }
    // The state cancels a blocked evaluation by itself when a later one has placed the job.
    Eval stored = state.eval(remove(place->order.second)->id);
    if (stored != nullptr && stored->status == model::EvalStatus::blocked) return stored;
  }
  line.cursor = {state.index() + 1, ""};
  return nullptr;
}

std::vector<Backlog::Eval> Backlog::wake(const state::State& state,
                                         base::FunctionRef<bool(const std::string&)> is_running) {
  std::vector<Eval> out;
  if (const auto since = std::exchange(changed_since_, std::nullopt))
    for (auto& [id, line] : lines_) {
      line.cursor = std::min(line.cursor, *since);
      active_.insert(id);
    }
  std::erase_if(active_, [&](LineId id) {
    Line& line = lines_.at(id);
    if (is_woken(line.woken) && is_running(line.woken)) return false;
    woken_.erase(std::exchange(line.woken, {}));
    const Eval next = next_of(state, line);
    if (next == nullptr) {
      if (line.oldest.empty()) lines_.erase(id);
      return true;
    }
    line.woken = next->id;
    woken_.insert(next->id);
    out.push_back(next);
    return false;
  });
  return out;
}

bool Backlog::defer(const state::State& state, const model::Evaluation& eval) {
  const bool is_new =
      eval.triggered_by == model::EvalTrigger::job_register || eval.triggered_by == model::EvalTrigger::periodic_job;
  if ((active_.empty() && deferred_.empty()) || !is_new || eval.status != model::EvalStatus::pending) return false;
  const auto place = place_of(state, eval);
  if (!place) return false;
  const Indexed order{eval.create_index, eval.id};
  const auto others = deferred_.find(place->line);
  if (!active_.contains(place->line) && (others == deferred_.end() || order < *others->second.begin())) return false;
  deferred_[place->line].insert(order);
  return true;
}

Backlog::Eval Backlog::take_deferred(const state::State& state) {
  for (;;) {
    const auto line = std::ranges::find_if(deferred_, [&](const auto& one) { return !active_.contains(one.first); });
    if (line == deferred_.end()) return nullptr;
    Eval eval = state.eval(line->second.begin()->second);
    line->second.erase(line->second.begin());
    if (line->second.empty()) deferred_.erase(line);
    if (eval != nullptr && eval->status == model::EvalStatus::pending) return eval;
  }
}

std::vector<Backlog::Eval> Backlog::evals() const {
  std::vector<Eval> out;
  out.reserve(places_.size());
  for (const auto& [key, place] : places_) out.push_back(place.eval);
  return out;
}

}  // namespace core::server

#include "core/state/cooling.hpp"

#include <concepts>
#include <utility>
#include <variant>

#include "core/state/bulk_packing.hpp"
#include "core/state/shortlists.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

constexpr std::size_t min_rows_packed = 128;         // minimum packing budget per command
constexpr std::uint64_t entries_packed_early = 100;  // how much younger the jobs may be that go with one that is due
constexpr std::size_t max_rows_of_a_packed = 4096;   // larger jobs stay hot, because a job is packed as a whole
constexpr std::string_view view_of_a_job = "job:";   // prefix of a job's watch key (watch.hpp)

/// Finds the cold jobs whose rows a command reads or writes. Commands that use only non-terminal rows need none.
class ColdJobsNamed {
 public:
  explicit ColdJobsNamed(const Tables& tables) : tables_(tables), cold_(tables.cold()) {}

  std::vector<std::string> by(const Command& command) && {
    base::visit(
        [this](const auto& one) {
          if constexpr (requires { one.evals; }) evals(one.evals);
          if constexpr (requires { one.eval; })
            if (one.eval) eval(*one.eval);
          if constexpr (requires { one.job_id; }) job(one.namespace_, one.job_id);
          if constexpr (requires { also(one); }) also(one);
        },
        command);
    return std::move(keys_);
  }

 private:
  void also(const RegisterJob& command) {
    const model::Job& wanted = command.job;
    job(&wanted);
    if (!command.once_per_token) return;
    cold_.dispatched_with(job_key(wanted.namespace_, wanted.parent_id), wanted.dispatch_idempotency_token,
                          [this](const PackedJob& sibling) {
                            job(sibling.job().get());
                            return true;
                          });
  }
  void also(const LaunchJob& command) {
    if (command.child) job(&*command.child);
  }
  void also(const ChangeGates& command) {
    for (const GateChange& change : command.changes) {
      job(change.namespace_, change.job_id);
      if (change.eval) eval(*change.eval);
    }
  }
  void also(const DeleteEvals& command) {
    for (const std::string& id : command.eval_ids) eval(id);
    for (const std::string& id : command.alloc_ids) alloc(id);
    for (const JobName& name : command.jobs) job(name.namespace_, name.job_id);
  }
  void also(const ApplyPlanResult& command) {
    eval(command.eval_id);
    job(command.job.get());
    evals(command.preemption_evals);
    for (const model::AllocStop& stop : command.stops) alloc(stop.alloc_id);
    for (const model::Allocation& placed : command.placements) {
      alloc(placed.id);
      alloc(placed.previous_allocation);
      job(placed.job.get());
    }
    if (command.deployment != nullptr) job(command.deployment->namespace_, command.deployment->job_id);
    for (const model::DeploymentChange& change : command.deployment_changes) deployment(change.deployment_id);
  }
  void also(const UpdateAllocsFromClient& command) {
    for (const model::Allocation& reported : command.allocs) alloc(reported.id);
  }
  void also(const UpdateDesiredTransition& command) {
    for (const auto& [id, transition] : command.transitions) alloc(id);
  }
  void also(const UpdateDeployment& command) {
    deployment(command.deployment_id);
    if (command.change) deployment(command.change->deployment_id);
    job(command.job.get());
    for (const std::string& id : command.healthy) alloc(id);
    for (const std::string& id : command.unhealthy) alloc(id);
  }

  void job(std::string_view namespace_, std::string_view id) {
    if (std::string key = job_key(namespace_, id); cold_.jobs().contains(key)) keys_.push_back(std::move(key));
  }
  void job(const model::Job* named) {
    if (named != nullptr) job(named->namespace_, named->id);
  }
  void eval(const std::string& id) {
    if (const PackedRow* const found = cold_.evals().find(id)) job_of(*found->job->eval_at(found->row));
  }
  void eval(const model::Evaluation& named) {
    eval(named.id);
    job_of(named);
  }
  void evals(const std::vector<model::Evaluation>& named) {
    for (const model::Evaluation& one : named) eval(one);
  }
  // Finds a cold allocation's job through one of the job's evaluations, which are the cheapest rows to unpack. A cold
  // job with allocations always has an evaluation.
  void alloc(const std::string& id) {
    if (const PackedRow* const found = cold_.allocs().find(id)) job_of(*found->job->eval_at(found->job->evals().begin));
  }
  void deployment(const std::string& id) {
    if (const auto* const found = tables_.rows<Deployments>().find(id))
      job(found->value->namespace_, found->value->job_id);
  }
  void job_of(const model::Evaluation& named) { job(named.namespace_, named.job_id); }

  const Tables& tables_;
  const ColdTables& cold_;
  std::vector<std::string> keys_;
};

bool is_in_a_hot_list(const Shortlists& lists, const std::string& job_key) {
  return lists.per_node_jobs().contains(job_key) || lists.periodic_jobs().contains(job_key) ||
         lists.csi_plugin_jobs().contains(job_key);
}

}  // namespace

void Cooling::before(const Command& command, std::uint64_t log_index, Tables& tables) {
  if (tables.cold().jobs().empty()) return;
  for (const std::string& key : ColdJobsNamed(tables).by(command)) {
    if (!tables.cold().jobs().contains(key)) continue;  // listed twice and already unpacked
    tables.unpack_job(key);
    note(key, log_index, tables);
  }
}

void Cooling::after(const std::vector<Touched>& touched, std::uint64_t log_index, Tables& tables) {
  for (const auto& [table, key] : touched) {
    if (table == Table::jobs) note(key, log_index, tables);
    if (table == Table::jobs && key == watch::any_row(table).key)  // after a restore
      for (const auto& job : tables.rows<Jobs>()) note(job.key, log_index, tables);
    if ((table == Table::evals || table == Table::allocs) && key.starts_with(view_of_a_job))
      note(std::string_view(key).substr(view_of_a_job.size()), log_index, tables);
  }
  if (dead_.empty() || log_index < entries_until_packed) return;
  const auto oldest_is_up_to = [&](const std::string& index) {
    return !dead_.empty() && dead_.begin()->key.compare(0, index.size(), index) <= 0;
  };
  if (!oldest_is_up_to(sortable(log_index - entries_until_packed))) return;
  // Jobs that are packed together change the same tree nodes, which are then copied and loaded once for all of them.
  const std::string due = sortable(log_index - entries_until_packed + entries_packed_early);
  // Pack more rows after a larger command, so that jobs are packed as fast as they end.
  for (std::size_t rows = 0; rows < min_rows_packed + touched.size() && oldest_is_up_to(due); ++rows) {
    const std::string entry = dead_.begin()->key;
    dead_.erase(entry);
    rows += tables.pack_job(entry.substr(due.size()));
  }
}

void Cooling::note(std::string_view job_key, std::uint64_t log_index, const Tables& tables) {
  const auto* const row = tables.rows<Jobs>().find(job_key);
  if (row != nullptr && row->value->status == model::JobStatus::dead)
    dead_.insert_or_assign(sortable(log_index).append(job_key), true);
}

JobRows Tables::rows_to_pack(const std::string& key) const {
  const auto* const row = rows<Jobs>().find(key);
  const JobUse use = job_use(key);
  if (row == nullptr || row->value->status != model::JobStatus::dead || use.allocs + use.evals > max_rows_of_a_packed)
    return {};
  JobRows all{row->value, {}, {}, {}};
  const std::string prefix = pair_key(key, "");
  for_each_prefixed(rows<JobVersions>(), prefix,
                    [&](const auto& one) { return all.versions.push_back(one.value), true; });
  for_each_prefixed(evals_by_job_, prefix, [&](const auto& eval) { return all.evals.push_back(eval), true; });
  for_each_prefixed(allocs_by_job_, prefix, [&](const auto& alloc) { return all.allocs.push_back(alloc), true; });
  return all;
}

std::size_t Tables::pack_job(const std::string& key) {
  JobRows all = rows_to_pack(key);
  const std::size_t looked_at = all.versions.size() + all.evals.size() + all.allocs.size();
  if (all.job == nullptr || !ColdTables::can_hold(all)) return looked_at;
  cold_.add(all);
  erase_packed(std::move(all));
  return looked_at;
}

// Packing does not change the state hash, because the rows are still part of the state.
void Tables::erase_packed(JobRows all) {
  const std::string key = Jobs::key(*all.job);
  const std::string prefix = pair_key(key, "");
  const auto sum = sum_;
  // The rows leave their tables directly, because the shortlists with ended jobs and evaluations include cold ones.
  // Only a job in a list of hot rows is taken out of all lists and put back.
  if (is_in_a_hot_list(shortlists(), key)) {
    erase<Jobs>(key);
    writable_shortlists().keep_cold(*all.job);
  } else {
    static_cast<Kept<Jobs>&>(plain_).rows.erase(key);
  }
  for (const auto& version : all.versions)
    static_cast<Kept<JobVersions>&>(plain_).rows.erase(JobVersions::key(*version));
  for (const auto& eval : std::exchange(all.evals, {})) {
    evals_by_job_.erase(prefix + eval->id);
    static_cast<Kept<Evals>&>(plain_).rows.erase(eval->id);
  }
  writable_shortlists().count_cold(all, 1);
  for (const auto& alloc : all.allocs) erase_alloc(alloc->id);
  job_use_.erase(key);
  sum_ = sum;
}

void Tables::unpack_job(const std::string& key) {
  const JobRows all = cold_.take(key);
  const auto sum = sum_;
  writable_shortlists().leave_cold(*all.job);
  put<Jobs>(all.job);
  for (const auto& version : all.versions) put<JobVersions>(version);
  for (const auto& eval : all.evals) put<Evals>(eval);
  for (const auto& alloc : all.allocs) put(compacted(*alloc));
  writable_shortlists().count_cold(all, -1);
  sum_ = sum;
}

void Tables::pack_dead_jobs() {
  BulkPacking packing(*this);
  packing.pack(*this, 0, 1);
  packing.add_cold(*this);
  packing.erase_hot(*this);
}

void Tables::unpack_all_jobs() {
  while (!cold_.jobs().empty()) unpack_job(std::string(cold_.jobs().begin()->key));
}

}  // namespace core::state

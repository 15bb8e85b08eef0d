#include "core/state/cold_tables.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/model/volume_use.hpp"
#include "core/state/tables.hpp"

namespace core::state {
namespace {

std::string age_prefix(Aging kind, std::int64_t unix_ns) {
  return static_cast<char>(kind) + sortable(static_cast<std::uint64_t>(unix_ns) ^ (std::uint64_t{1} << 63));
}

std::string token_prefix(std::string_view parent_key, std::string_view token) {
  return pair_key(parent_key, sortable(token.size())).append(token);
}

std::string token_key(const model::Job& job) {
  return token_prefix(job_key(job.namespace_, job.parent_id), job.dispatch_idempotency_token) + job.id;
}

// The allocations of a batch job's current version record that its work is done, so they are collected only with the
// job.
std::set<std::string_view> evals_that_go_with_the_job(const JobRows& rows) {
  std::set<std::string_view> out;
  if (!has_ended(*rows.job) || rows.job->stop) return out;
  const auto is_current = [&](const model::Allocation& alloc) {
    return alloc.job != nullptr && alloc.job->create_index == rows.job->create_index &&
           alloc.job->version == rows.job->version;
  };
  for (const auto& alloc : rows.allocs) out.insert(alloc->eval_id);
  for (const auto& alloc : rows.allocs)
    if (!is_current(*alloc)) out.erase(alloc->eval_id);
  return out;
}

// A job is collected when its newest row is old enough. Evaluations are collected individually, with their allocations.
std::vector<std::string> age_keys(const JobRows& rows, const std::string& key) {
  std::map<Aging, std::int64_t> times;
  std::int64_t newest = rows.job->submit_time;
  const std::set<std::string_view> staying = evals_that_go_with_the_job(rows);
  for (const auto& eval : rows.evals) {
    newest = std::max(newest, eval->modify_time);
    if (staying.contains(eval->id)) continue;
    const Aging kind = model::job_type(eval->type) == model::JobType::batch ? Aging::batch_evals : Aging::other_evals;
    std::int64_t& oldest = times.try_emplace(kind, eval->modify_time).first->second;
    oldest = std::min(oldest, eval->modify_time);
  }
  for (const auto& alloc : rows.allocs) newest = std::max(newest, alloc->modify_time);
  if (has_ended(*rows.job)) times[Aging::whole_job] = newest;
  std::vector<std::string> out;
  for (const auto& [kind, time] : times) out.push_back(age_prefix(kind, time) + key);
  return out;
}

}  // namespace

std::string sortable(std::uint64_t number) {
  std::string out(sizeof number, '\0');
  for (std::size_t i = out.size(); i > 0; --i, number >>= 8) out[i - 1] = static_cast<char>(number);
  return out;
}

ColdTables::ColdTables() = default;
ColdTables::ColdTables(const ColdTables& other) = default;
ColdTables::ColdTables(ColdTables&& other) noexcept = default;
ColdTables& ColdTables::operator=(const ColdTables& other) = default;
ColdTables& ColdTables::operator=(ColdTables&& other) noexcept = default;
ColdTables::~ColdTables() = default;

bool ColdTables::can_hold(const JobRows& rows) {
  if (rows.job->status != model::JobStatus::dead || (!rows.job->stop && model::runs_csi_plugin(*rows.job)))
    return false;
  const auto id_of = [](const Ref<model::Evaluation>& eval) -> const std::string& { return eval->id; };
  return std::ranges::all_of(rows.evals, [](const auto& eval) { return eval->terminal(); }) &&
         std::ranges::all_of(rows.allocs, [&](const auto& alloc) {
           return alloc->client_terminal() && std::ranges::binary_search(rows.evals, alloc->eval_id, {}, id_of);
         });
}

void ColdTables::add(const JobRows& rows) { add(rows, std::make_shared<const PackedJob>(rows)); }

void ColdTables::add(const JobRows& rows, const Ref<PackedJob>& packed) {
  const std::string key = Jobs::key(*rows.job);
  jobs_.insert_or_assign(key, packed);
  std::size_t row = packed->evals().begin;
  for (const auto& eval : rows.evals) evals_.insert_or_assign(eval->id, {packed, row++, eval->create_index});
  for (const auto& alloc : rows.allocs) {
    allocs_.insert_or_assign(alloc->id, {packed, row++, alloc->create_index});
    allocs_by_node_.insert_or_assign(pair_key(alloc->node_id, alloc->id), alloc->alloc_modify_index);
  }
  for (const std::string& age : age_keys(rows, key)) by_age_.insert_or_assign(age, packed);
  if (!rows.job->dispatch_idempotency_token.empty()) by_token_.insert_or_assign(token_key(*rows.job), packed);
}

JobRows ColdTables::take(std::string_view job_key) {
  const std::string key(job_key);
  JobRows rows = (*jobs_.find(key))->unpack_all();
  jobs_.erase(key);
  for (const auto& eval : rows.evals) evals_.erase(eval->id);
  for (const auto& alloc : rows.allocs) {
    allocs_.erase(alloc->id);
    allocs_by_node_.erase(pair_key(alloc->node_id, alloc->id));
  }
  for (const std::string& age : age_keys(rows, key)) by_age_.erase(age);
  if (!rows.job->dispatch_idempotency_token.empty()) by_token_.erase(token_key(*rows.job));
  return rows;
}

void ColdTables::unchanged_since(Aging kind, WallTime until, Visit visit) const {
  const std::string last = age_prefix(kind, until.unix_ns);
  by_age_.for_each_from(last.substr(0, 1), [&](const std::string& key, const Ref<PackedJob>& job) {
    return key.compare(0, last.size(), last) <= 0 && visit(*job);
  });
}

void ColdTables::dispatched_with(std::string_view parent_key, std::string_view token, Visit visit) const {
  for_each_prefixed(by_token_, token_prefix(parent_key, token), [&](const Ref<PackedJob>& job) { return visit(*job); });
}

}  // namespace core::state

#include "core/state/state.hpp"

#include <variant>

#include "core/state/apply.hpp"

namespace core::state {
namespace {

template <class Rows>
auto find_row(const Rows& rows, std::string_view key) {
  const auto* row = rows.find(key);
  return row != nullptr ? row->value : nullptr;
}

template <class T>
auto visit_row(const State::Visit<T>& visit) {
  return [&visit](const auto& row) { return visit(row.value); };
}

constexpr std::uint32_t level_of_later_writes = 6;

}  // namespace

Applied State::apply(std::uint64_t log_index, const Command& command) {
  check(log_index > this->log_index(), "each entry of the log is applied once, in order");
  index_ = log_index + ahead_;
  unpacked_.clear();
  cooling_.before(command, log_index, tables_);
  Apply apply(tables_, index_);
  if (keeps_history()) apply.keep_history();
  if (keeps_full_history()) apply.keep_full_history();
  if (level_.level >= level_of_later_writes) apply.keep_later_writes();
  Applied applied = apply.run(command);
  cooling_.after(applied.touched, log_index, tables_);
  ahead_ += apply.index() - index_;
  index_ = apply.index();
  return applied;
}

bool State::is_large() const {
  constexpr std::size_t many_rows = 1000;
  std::size_t rows = tables_.allocs().size();
  PlainTables::for_each([&]<class Of>(Of) { return rows += tables_.rows<Of>().size(), true; });
  return rows >= many_rows || tables_.staged() != nullptr;
}

std::uint64_t State::recomputed_hash() const {
  return tables_.cold().jobs().empty() ? tables_.recomputed_hash() : with_dead_jobs_cold(false).recomputed_hash();
}

State State::with_dead_jobs_cold(bool are_cold) const {
  State copy = *this;
  if (are_cold)
    copy.tables_.pack_dead_jobs();
  else
    copy.tables_.unpack_all_jobs();
  return copy;
}

Ref<model::Node> State::node(std::string_view id) const { return find_row(tables_.rows<Nodes>(), id); }
Ref<model::JobSummary> State::job_summary(std::string_view namespace_, std::string_view id) const {
  return find_row(tables_.rows<JobSummaries>(), job_key(namespace_, id));
}
Ref<model::Deployment> State::deployment(std::string_view id) const {
  return find_row(tables_.rows<Deployments>(), id);
}

void State::nodes_from(std::string_view id_prefix, const Visit<model::Node>& visit, std::string_view from) const {
  for_each_prefixed(tables_.rows<Nodes>(), id_prefix, visit_row<model::Node>(visit), from);
}

void State::allocs_of_service(std::string_view namespace_, std::string_view name,
                              const Visit<model::Allocation>& visit) const {
  for_each_prefixed(tables_.allocs_by_service(), pair_key(service_key(namespace_, name), ""), visit);
}

void State::allocs_with_services(std::string_view namespace_, const Visit<model::Allocation>& visit) const {
  for_each_prefixed(tables_.allocs_by_service(), namespace_ == "*" ? "" : pair_key(namespace_, ""), visit);
}

void State::unreachable_allocs_of_service(std::string_view namespace_, std::string_view name,
                                          const Visit<model::Allocation>& visit) const {
  const std::string key = name.empty() ? std::string(namespace_) : service_key(namespace_, name);
  for_each_prefixed(tables_.unreachable_allocs_by_service(), key == "*" ? "" : pair_key(key, ""), visit);
}

std::uint64_t State::serving_if_reachable(std::string_view namespace_, std::string_view job_id,
                                          std::string_view group) const {
  const std::uint64_t* const count = tables_.serving_by_group().find(pair_key(job_key(namespace_, job_id), group));
  return count != nullptr ? *count : 0;
}

void State::deployments(std::string_view id_prefix, const Visit<model::Deployment>& visit) const {
  for_each_prefixed(tables_.rows<Deployments>(), id_prefix, visit_row<model::Deployment>(visit));
}

void State::deployments_of_job(std::string_view namespace_, std::string_view job_id,
                               const Visit<model::Deployment>& visit) const {
  for_each_prefixed(tables_.deployments_by_job(), pair_key(job_key(namespace_, job_id), ""), visit);
}

Ref<model::Deployment> State::latest_deployment(std::string_view namespace_, std::string_view job_id) const {
  Ref<model::Deployment> latest;
  deployments_of_job(namespace_, job_id, [&](const Ref<model::Deployment>& deployment) {
    if (latest == nullptr || latest->create_index < deployment->create_index) latest = deployment;
    return true;
  });
  return latest;
}

model::SchedulerConfig State::scheduler_config() const {
  const auto found = find_row(tables_.rows<SchedulerConfigs>(), "config");
  if (found != nullptr) return *found;
  model::SchedulerConfig from_the_start;
  from_the_start.preemption_config.system_scheduler_enabled = true;
  return from_the_start;
}

Ref<model::PeriodicLaunch> State::periodic_launch(std::string_view namespace_, std::string_view job_id) const {
  return find_row(tables_.rows<PeriodicLaunches>(), job_key(namespace_, job_id));
}

Ref<model::JobScalingEvents> State::scaling_events(std::string_view namespace_, std::string_view job_id) const {
  return find_row(tables_.rows<ScalingEvents>(), job_key(namespace_, job_id));
}

}  // namespace core::state

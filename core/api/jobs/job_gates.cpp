#include "core/api/jobs/job_gates.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/server/leader/gates/batch_queue.hpp"
#include "core/server/leader/gates/dependencies.hpp"
#include "core/server/leader/gates/gate_status.hpp"
#include "core/state/gates.hpp"
#include "core/state/spec.hpp"

namespace core::api {
namespace {

namespace json = boost::json;
using state::Table;

const cron::TimeZones* zones_of(const Call& call) { return call.view.job_limits().time_zones.get(); }

// A stored version remembers the run with its `meta` for longer than the other job does.
std::optional<model::DependencyRun> remembered_run(const state::State& state, const model::Job& job,
                                                   const server::WantedRun& wanted) {
  std::optional<model::DependencyRun> out;
  if (wanted.meta.empty() || wanted.status == "jobRunning") return out;
  state.job_versions(job.namespace_, job.id, [&](const state::Ref<model::Job>& version) {
    const auto dependencies = server::dependencies_of(*version);
    if (version->admission != nullptr && version->admission->met_by.size() == dependencies.size())
      for (std::size_t i = 0; i < dependencies.size(); ++i)
        if (server::WantedRun(*version, dependencies[i]) == wanted) out = version->admission->met_by[i];
    return !out;
  });
  return out;
}

model::JobAdmission admission_of(const Call& call, const model::Job& job) {
  model::JobAdmission out;
  if (job.is_periodic() || job.is_parameterized()) return out;  // each child waits for itself
  for (const model::JobDependency& one : server::dependencies_of(job)) {
    const server::WantedRun wanted(job, one);
    const auto found = server::dependency_state(call.state(), wanted, zones_of(call));
    const auto run = found.verdict == server::DependencyState::Verdict::met ? found.run
                     : found.is_absent                                      ? remembered_run(call.state(), job, wanted)
                                                                            : std::nullopt;
    if (!run) return {.unmet = true};
    out.met_by.push_back(*run);
  }
  return out;
}

json::object gate_json(const Call& call, const model::JobGate& gate) {
  const auto job = state::waiting_version(call.state(), gate);
  const server::GateStatus status = server::gate_status(call.state(), gate, call.now.wall);
  json::array dependencies;
  if (job->dependencies)
    for (const model::JobDependency& one : job->dependencies->jobs) {
      const auto found = server::dependency_state(call.state(), {*job, one}, zones_of(call));
      dependencies.emplace_back(json::object{{"Name", one.name},
                                             {"Status", one.status},
                                             {"Match", json::array(one.match.begin(), one.match.end())},
                                             {"Met", found.verdict == server::DependencyState::Verdict::met},
                                             {"Description", found.description}});
    }
  const auto deadline = server::dependency_deadline(gate, *job);
  return {{"Stage", describe::text_of(gate.stage)},
          {"Description", status.description},
          {"Position", status.position},
          {"Waiting", status.waiting},
          {"IsUpdate", gate.update != nullptr},
          {"Version", gate.update == nullptr || job->is_unapplied_update() ? json::value(job->version) : json::value()},
          {"Skipped", gate.skipped},
          {"EvalID", gate.eval_id},
          {"Since", describe::to_json(gate.since)},
          {"Deadline", deadline ? describe::to_json(*deadline) : json::value()},
          {"Dependencies", std::move(dependencies)}};
}

std::string_view queue_type(const model::NodePool* pool) {
  if (pool == nullptr || !pool->batch_queue_config) return "passthrough";
  return pool->batch_queue_config->fifo ? "fifo" : "dynamic_priority";
}

json::object workload_json(const server::QueuedJob& one, bool is_dynamic) {
  json::object out{{"JobID", one.gate->job_id},
                   {"Namespace", one.gate->namespace_},
                   {"Status", one.gate->waits() ? "queued" : "placing"},
                   {"Position", one.position},
                   {"CreatedAt", one.gate->since.unix_ns},
                   {"CreateIndex", one.gate->create_index}};
  if (is_dynamic)
    out.insert({{"Tenant", one.tenant},
                {"BasePriority", one.priority.base},
                {"AdjustedPriority", one.priority.total()},
                {"FairshareAdjustment", one.priority.fairshare},
                {"AgeAdjustment", one.priority.age},
                {"CpuAdjustment", one.priority.cpu},
                {"MemoryAdjustment", one.priority.memory}});
  return out;
}

json::object share_json(const model::Capacity& share) { return {{"cpu", share.cpu}, {"memory", share.memory_mb}}; }

Outcome read_queue(const Call& call, const std::function<Answer()>& make) {
  return read(call, std::max(index_of(call, Table::job_gates), index_of(call, Table::node_pools)),
              {everything(Table::job_gates), everything(Table::node_pools)}, make);
}

}  // namespace

Outcome job_gate(Call& call) {
  const auto job = call.state().job(call.namespace_(), call.id);
  const auto gate = job != nullptr ? state::gate_of(call.state(), *job) : nullptr;
  return read(call, std::max(index_of(call, Table::job_gates), index_of(call, Table::jobs)),
              {everything(Table::job_gates), everything(Table::jobs)}, [&] {
                if (job == nullptr) return failure(404, "job not found");
                return json_answer(call, gate != nullptr ? json::value(gate_json(call, *gate)) : json::value());
              });
}

// A page's token is the number of jobs before it, because priorities change between requests.
Outcome queue_jobs(Call& call) {
  const auto per_page = call.query.number("per_page", 0);
  const auto first = call.query.number("next_token", 0);
  if (!per_page || !first) return failure(400, "per_page and next_token must be whole numbers");
  return read_queue(call, [&] {
    const auto pool = call.state().row<state::NodePools>(call.query.get("node_pool"));
    std::vector<server::QueuedJob> jobs;
    if (pool != nullptr) jobs = server::queued_jobs(call.state(), *pool, call.now.wall);
    std::erase_if(jobs, [&](const server::QueuedJob& one) {
      return call.query.has("namespace") ? !call.is_listed(one.gate->namespace_) : !call.may_see(one.gate->namespace_);
    });
    if (call.query.get("sort") != "priority")
      std::ranges::sort(jobs, {},
                        [](const server::QueuedJob& one) { return std::tie(one.gate->job_id, one.gate->namespace_); });
    const std::string_view type = queue_type(pool.get());
    json::array page;
    std::uint64_t next = *first;
    for (; next < jobs.size() && (*per_page == 0 || page.size() < *per_page); ++next)
      page.emplace_back(workload_json(jobs[next], type == "dynamic_priority"));
    Answer out = json_answer(call, json::object{{"Type", type}, {"Workloads", std::move(page)}});
    if (next < jobs.size()) out.headers["X-Nomad-NextToken"] = std::to_string(next);
    return out;
  });
}

Outcome queue_status(Call& call) {
  return read_queue(call, [&] {
    const auto pool = call.state().row<state::NodePools>(call.query.get("node_pool"));
    json::object out{{"Type", queue_type(pool.get())}, {"Status", nullptr}};
    if (queue_type(pool.get()) != "dynamic_priority") return json_answer(call, out);
    const server::TenantShares shares = server::tenant_shares(call.state(), *pool, call.now.wall);
    const std::int64_t total = std::max<std::int64_t>(shares.total.cpu + shares.total.memory_mb, 1);
    json::array& tenants = out["Status"].emplace_array();
    for (const auto& [tenant, share] : shares.by_tenant)
      tenants.emplace_back(json::object{{"TenantID", tenant},
                                        {"PercentageUsed", 100 * (share.cpu + share.memory_mb) / total},
                                        {"TenantFairshare", share_json(share)},
                                        {"TotalFairshare", share_json(shares.total)}});
    return json_answer(call, out);
  });
}

std::string refusal_of_dependencies(const Call& call, const model::Job& job) {
  if (!job.dependencies) return {};
  const state::State& state = call.state();
  for (const model::JobDependency& one : job.dependencies->jobs) {
    const auto target = state.job(job.namespace_, one.name);
    if (target == nullptr) continue;
    if (const std::string why = server::refusal_of_target(job, *target, one); !why.empty())
      return fmt::format("invalid dependency: job \"{}\" {}", one.name, why);
    if (target->is_periodic() && !call.view.knows_admissions())
      return fmt::format("invalid dependency: job \"{}\" is periodic, which needs version 0.6.0 on all servers",
                         one.name);
  }
  // The state refuses a cycle, but a write that it refuses is taken for a conflict and repeated.
  return state::State(state).apply(state.log_index() + 1, state::RegisterJob{job, {}, {}, {}, {}}).error;
}

void judge_dependencies(const Call& call, state::RegisterJob& command, const model::Job* returning) {
  model::Job& job = command.job;
  job.admission.reset();
  if (!job.dependencies) return;
  model::JobAdmission admission;
  if (returning == nullptr || !state::was_admitted(call.state(), *returning))
    admission = admission_of(call, job);
  else if (returning->admission != nullptr)
    admission.met_by = returning->admission->met_by;
  command.skips_dependencies = !admission.unmet;
  if (call.view.knows_admissions()) job.admission = std::make_shared<const model::JobAdmission>(std::move(admission));
}

std::uint64_t checked_index(const state::State& state, const model::Job* stored) {
  return stored != nullptr ? state::checked_index(*stored, state::gate_of(state, *stored).get()) : 0;
}

void warn_of_discarded_update(const state::State& state, const model::Job& job, std::vector<std::string>& warnings) {
  const auto gate = state::gate_of(state, job);
  if (!state::has_waiting_update(gate.get())) return;
  const model::Job& waiting = *gate->update;
  model::Job compared = job;
  compared.nomad_token_id = waiting.nomad_token_id;
  if (state::spec_changed(waiting, std::move(compared)))
    warnings.push_back(
        fmt::format("This discards {}, which waits for its dependencies",
                    waiting.is_unapplied_update() ? fmt::format("version {}", waiting.version) : "an update"));
}

void warn_of_wait(Call& call, const model::Job& job, std::vector<std::string>& warnings) {
  const bool queues = state::queue_tenant(call.state().row<state::NodePools>(job.node_pool).get(), job).has_value();
  if (job.is_periodic() || job.is_parameterized() || (!queues && !admission_of(call, job).unmet)) return;
  state::RegisterJob trial{job, {}, new_eval(call, job, model::EvalTrigger::job_register), call.now.wall, {}};
  judge_dependencies(call, trial);
  state::State after = call.state();
  after.apply(after.log_index() + 1, std::move(trial));
  if (const auto gate = state::gate_of(after, job); gate != nullptr && gate->waits())
    warnings.push_back(server::gate_status(after, *gate, call.now.wall).description);
}

}  // namespace core::api

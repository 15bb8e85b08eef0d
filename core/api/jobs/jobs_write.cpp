// Routes that parse, validate, register and plan jobs.
#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/monotonic_resource.hpp>

#include "core/api/jobs/equivalent_job.hpp"
#include "core/api/jobs/gateway_entries.hpp"
#include "core/api/jobs/job_advice.hpp"
#include "core/api/jobs/job_gates.hpp"
#include "core/api/jobs/job_holds.hpp"
#include "core/api/jobs/job_intake.hpp"
#include "core/api/jobs/job_source.hpp"
#include "core/api/jobs/job_text.hpp"
#include "core/api/jobs/parsed_job.hpp"
#include "core/api/jobs/server_fields.hpp"
#include "core/api/jobs/spec.hpp"
#include "core/api/namespaces/namespaces.hpp"
#include "core/api/overview/ingress_problems.hpp"
#include "core/api/plans/jobs_plan.hpp"
#include "core/api/routes.hpp"
#include "core/api/shapes.hpp"
#include "core/api/volumes/routes.hpp"
#include "core/describe/json.hpp"
#include "core/jobspec/canonicalize.hpp"
#include "core/jobspec/connect.hpp"
#include "core/model/consul_wish.hpp"
#include "core/scheduler/sticky_volumes.hpp"
#include "core/server/leader/launches.hpp"
#include "core/server/requests/dry_run.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/gates.hpp"
#include "core/state/spec.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

// The default region in job files. Every region treats it as its own name.
constexpr std::string_view any_region = "global";

struct Intake {
  model::Job job;
  std::vector<std::string> warnings;
};

// Returns the size of the arena for parsing a job's JSON, which has hundreds of small values. Values in the arena must
// not outlive the handler; assigning one to a model field makes a copy.
std::size_t arena_bytes(const Request& request) {
  return std::min<std::size_t>(4096 + 4 * request.body.size(), 1 << 20);
}

// Returns the first non-empty value in Nomad's order of precedence: query, request, job.
std::string first_named(std::string in_query, const std::string& in_request, const std::string& in_job) {
  if (!in_query.empty()) return in_query;
  return !in_request.empty() ? in_request : in_job;
}

// Rejects a job whose IDs, names or modes are too long. These strings are copied into nested blocks, as defaults or in
// messages, so a long one would multiply memory use.
std::optional<Answer> refusal_of_names(const model::Job& job) {
  constexpr std::size_t max_name_bytes = 1024;
  std::size_t longest = std::max({job.id.size(), job.name.size(), job.namespace_.size(), job.type.size(),
                                  job.update ? job.update->health_check.size() : 0});
  const auto look_at = [&](const auto& owner) {
    longest = std::max({longest, owner.name.size(), owner.restart_policy ? owner.restart_policy->mode.size() : 0});
    for (const model::Service& service : owner.services)
      longest = std::max({longest, service.name.size(), service.on_update.size()});
  };
  for (const model::TaskGroup& group : job.task_groups) {
    look_at(group);
    for (const model::Task& task : group.tasks) look_at(task);
  }
  if (longest <= max_name_bytes) return std::nullopt;
  return failure(400, fmt::format("an ID, name or mode in the job is {} bytes long, but the limit is {} bytes", longest,
                                  max_name_bytes));
}

// Returns the size error that registering the job would produce, if any.
std::string refusal_of_size(const model::Job& job) {
  state::RegisterJob command;
  command.job = job;
  return server::refusal_of_rows(std::move(command));
}

// Moves the Job out of the body and fills in its defaults. Returns an outcome if the job is rejected or belongs to
// another region. The caller must have `needed` in the job's namespace.
std::expected<model::Job, Outcome> job_in(const Call& call, json::object& body, acl::NamespaceCapability needed) {
  const json::value* given = member(body, "Job");
  if (given == nullptr) return std::unexpected(failure(400, "Job must be specified"));
  const auto asked_region = text_member(body, "Region");
  if (!asked_region) return std::unexpected(asked_region.error());
  const auto asked_namespace = text_member(body, "Namespace");
  if (!asked_namespace) return std::unexpected(asked_namespace.error());
  // If the query names a region, the router has already forwarded the request there.
  const auto in_job = [&](std::string_view name) {
    return given->is_object() ? text_member(given->get_object(), name).value_or("") : "";
  };
  const std::string region = first_named(call.query.get("region"), *asked_region, in_job("Region"));
  if (!region.empty() && region != any_region && region != call.view.region() && call.query.get("region").empty())
    return std::unexpected(ToRegion{region});
  std::string namespace_ = job_named_in(call.query, body).namespace_;
  if (!call.may(needed, namespace_)) return std::unexpected(denied_without(needed.name(), namespace_));
  auto job = job_of_json(std::move(*const_cast<json::value*>(given)));
  if (!job) return std::unexpected(failure(400, job.error()));
  if (!call.id.empty() && call.id != job->id) return std::unexpected(failure(400, "Job ID does not match name"));
  job->region = call.view.region();
  job->namespace_ = std::move(namespace_);
  if (auto refusal = refusal_of_names(*job)) return std::unexpected(std::move(*refusal));
  const auto stored = call.view.state() != nullptr ? call.state().job(job->namespace_, job->id) : nullptr;
  reset_server_fields(*job, stored.get());
  // A client agent has no state store, so it cannot look up the namespace.
  const auto in = call.view.state() != nullptr ? call.state().find_namespace(job->namespace_) : nullptr;
  if (in != nullptr) take_default_pool(*in, *job);
  if (job->priority == 0) job->priority = call.view.job_limits().default_priority;
  jobspec::canonicalize(*job, job->region, job->namespace_);
  jobspec::add_proxies(*job);
  jobspec::add_consul_identities(*job, call.view.consul_identities());
  jobspec::add_vault_identities(*job, call.view.vaults());
  jobspec::add_implied_constraints(*job);
  return std::move(*job);
}

// Returns a warning if the job has Consul services but no client has detected Consul. The job still runs, but those
// services are not registered.
std::optional<std::string> consul_warning(const model::Job& job, const state::State& state) {
  std::string groups;
  for (const model::TaskGroup& group : job.task_groups)
    if (std::ranges::any_of(group.constraints, model::is_wish_for_consul))
      groups += fmt::format("{}\"{}\"", groups.empty() ? "" : ", ", group.name);
  if (groups.empty()) return std::nullopt;
  bool found = false;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    found = node->attributes.contains(model::consul_attribute);
    return !found;
  });
  if (found) return std::nullopt;
  return fmt::format(
      "no client has Consul, so Consul services will not be registered; use provider = \"nomad\" instead (group {})",
      groups);
}

// The warning starts with Nomad's text, which scripts match.
void warn_of_memory_max(const state::State& state, const model::Job& job, std::vector<std::string>& warnings) {
  if (server::settings_of_pool(state, job.node_pool).memory_oversubscription_enabled) return;
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Task& task : group.tasks)
      if (task.resources && task.resources->memory_max_mb != 0)
        warnings.push_back(fmt::format(
            "Memory oversubscription is not enabled; Task \"{}.{}\" memory_max value will be ignored. Turn it on "
            "with `nomad operator scheduler set-config -memory-oversubscription=true`, or in the node pool.",
            group.name, task.name));
}

std::expected<Intake, Outcome> checked_job(const Call& call, json::object& body, acl::NamespaceCapability needed) {
  auto job = job_in(call, body, needed);
  if (!job) return std::unexpected(std::move(job.error()));
  const std::string missing = volumes::missing_capability(call, *job);
  if (needed.name() == "register-job" && !missing.empty()) return std::unexpected(denied_without(missing));
  if (job->id.empty()) return std::unexpected(failure(400, "Job ID hasn't been provided"));
  auto warnings = admit_job(call, *job);
  if (!warnings) return std::unexpected(std::move(warnings.error()));
  advise_on_job(call.state(), *job, *warnings);
  warn_of_hosts(call, *job, *warnings);
  if (!missing.empty()) warnings->push_back("this token cannot run the job, which needs " + missing);
  if (const std::string why = refusal_of_dependencies(call, *job); !why.empty())
    return std::unexpected(failure(400, why));
  keep_if_equivalent(*job, call.state().job(job->namespace_, job->id).get());
  return Intake{std::move(*job), std::move(*warnings)};
}

// Reads "EnforceIndex" and "JobModifyIndex". Errors name the invalid field.
std::expected<std::optional<std::uint64_t>, Answer> enforced_index(const json::object& body) {
  const auto enforce = bool_member(body, "EnforceIndex");
  if (!enforce) return std::unexpected(enforce.error());
  if (!*enforce) return std::nullopt;
  const auto index = number_member(body, "JobModifyIndex");
  if (!index || *index < 0) return std::unexpected(failure(400, "JobModifyIndex: expected a whole number"));
  return static_cast<std::uint64_t>(*index);
}

// Selects which values of the stored job a registration preserves.
struct Preserved {
  bool counts = false;
  bool resources = false;
};

std::expected<Preserved, Answer> preserved_in(const json::object& body) {
  const auto counts = bool_member(body, "PreserveCounts");
  if (!counts) return std::unexpected(counts.error());
  const auto resources = bool_member(body, "PreserveResources");
  if (!resources) return std::unexpected(resources.error());
  return Preserved{*counts, *resources};
}

void preserve(const Preserved& what, const model::Job& stored, model::Job& job) {
  for (model::TaskGroup& group : job.task_groups) {
    const model::TaskGroup* const before = stored.find_group(group.name);
    if (before == nullptr) continue;
    if (what.counts) group.count = before->count;
    if (!what.resources) continue;
    for (model::Task& task : group.tasks) {
      const auto same = std::ranges::find(before->tasks, task.name, &model::Task::name);
      if (same != before->tasks.end()) task.resources = same->resources;
    }
  }
}

json::value metrics_json(const std::map<std::string, model::AllocMetric>& metrics) {
  if (metrics.empty()) return nullptr;
  json::object out;
  for (const auto& [group, metric] : metrics) out[group] = describe::to_json(metric);
  return out;
}

// Charges the budget for scheduling in advance, because the scheduler cannot be interrupted. Assumes the worst case:
// every group is checked against every node, and every allocation is placed.
bool spend_on_planning(const Call& call, const model::Job& job) {
  const std::uint64_t nodes = call.state().node_count();
  const bool on_all_nodes = job.is_per_node();
  for (const model::TaskGroup& group : job.task_groups) {
    const std::uint64_t placements =
        on_all_nodes ? nodes : static_cast<std::uint64_t>(std::max(group.count.value_or(1), 0));
    std::uint64_t rules = 1 + job.constraints.size() + group.constraints.size();
    for (const model::Task& task : group.tasks) rules += task.constraints.size();
    const std::uint64_t parts = placements * (1 + group.tasks.size());
    if (!call.budget.spend(20 * nodes * rules + 500 * parts, 2048 * parts)) return false;
  }
  return true;
}

/// Returns the allocations that the plan would preempt, as JSON.
json::value preempted_json(const model::Plan& plan, const Call& call) {
  json::array out;
  for (const model::Allocation& placed : plan.placements)
    for (const std::string& id : placed.preempted_allocations)
      if (const auto alloc = call.state().alloc(id);
          alloc != nullptr && !alloc->server_terminal() &&
          (alloc->namespace_ == placed.namespace_ || call.may("read-job", alloc->namespace_)))
        out.push_back(alloc_stub(*alloc, false, true));
  return out.empty() ? json::value() : json::value(std::move(out));
}

void name_version(const state::State& state, const model::Evaluation& eval, json::object& out) {
  state.submitted_versions(eval.namespace_, eval.job_id, [&](const state::Ref<model::Job>& version) {
    if (version->job_modify_index != eval.job_modify_index || version->admission == nullptr) return true;
    out["JobVersion"] = version->version;
    out["MetBy"] = describe::to_json(*version->admission).at("MetBy");
    return false;
  });
}

// `job start` sends the stopped job back as it has read it. A job file has no index, and is a new submission.
std::uint64_t index_in_job(const json::object& body) {
  const json::value* const job = member(body, "Job");
  if (job == nullptr || !job->is_object()) return 0;
  return static_cast<std::uint64_t>(number_member(job->get_object(), "JobModifyIndex").value_or(0));
}

// Returns the version that the registration starts again, or null.
state::Ref<model::Job> started_version(const state::State& state, const state::Ref<model::Job>& stored,
                                       model::Job job) {
  if (!stored->stop) return nullptr;
  job.stop = true;
  job.nomad_token_id = stored->nomad_token_id;
  if (state::spec_changed(*stored, std::move(job))) return nullptr;
  return stored->admission != nullptr ? stored
                                      : state.job_version(stored->namespace_, stored->id, stored->previous_version());
}

}  // namespace

std::expected<std::vector<std::string>, Answer> admit_job(const Call& call, const model::Job& job) {
  Verdict verdict = judge_job(job, call.view.job_limits());
  if (!verdict.errors.empty()) return std::unexpected(failure(500, errors_text(verdict.errors)));
  if (const std::string why = jobspec::refusal_by_vault(job, call.view.vaults(), verdict.warnings); !why.empty())
    return std::unexpected(failure(500, why));
  if (auto warning = consul_warning(job, call.state())) verdict.warnings.push_back(std::move(*warning));
  if (auto warning = held_warning(call.state(), job)) verdict.warnings.push_back(std::move(*warning));
  warn_of_memory_max(call.state(), job, verdict.warnings);
  scheduler::warn_of_missing_sticky_volumes(call.state(), job, verdict.warnings);
  const auto in = call.state().find_namespace(job.namespace_);
  if (in == nullptr)
    return std::unexpected(
        failure(500, fmt::format("job \"{}\" is in nonexistent namespace \"{}\"", job.id, job.namespace_)));
  if (const std::string why = refusal_of(job, *in); !why.empty()) return std::unexpected(failure(500, why));
  if (const std::string why = refusal_of(job); !why.empty()) return std::unexpected(failure(400, why));
  const auto before = call.state().job(job.namespace_, job.id);
  // An existing job may keep its node pool even if the pool disappeared with its last node.
  if (call.state().node_pool(job.node_pool) == nullptr && (before == nullptr || before->node_pool != job.node_pool))
    return std::unexpected(
        failure(500, fmt::format("job \"{}\" is in nonexistent node pool \"{}\"", job.id, job.node_pool)));
  if (before != nullptr)
    if (const std::string why = refusal_of_change(*before, job); !why.empty())
      return std::unexpected(failure(500, why));
  return std::move(verdict.warnings);
}

WriteAnswer registered(std::string eval_id, std::string warnings, bool pretty, bool names_version) {
  return [eval_id = std::move(eval_id), warnings = std::move(warnings), pretty, names_version](
             std::uint64_t index, const state::Applied& applied, const state::State& state) {
    if (!applied.error.empty()) return failure(500, applied.error);
    // Use the index from the evaluation, because the job may have been registered again since.
    const auto eval = state.eval(eval_id);
    json::object out{{"EvalID", eval_id},
                     {"EvalCreateIndex", eval_id.empty() ? 0 : index},
                     {"JobModifyIndex", eval != nullptr ? eval->job_modify_index : index},
                     {"Warnings", warnings}};
    if (names_version && eval != nullptr) name_version(state, *eval, out);
    return written(std::move(out), index, pretty);
  };
}

std::optional<Answer> refused_by_operators(const Call& call) {
  if (!call.state().scheduler_config().reject_job_registration) return std::nullopt;
  // With ACLs enabled, management tokens are exempt.
  if (call.view.acl().enabled && call.identity.rights->is_management()) return std::nullopt;
  return failure(403, "Job registration, dispatch, and scale are disabled by the scheduler configuration");
}

void note_submitter(const Call& call, const model::Job* stored, model::Job& job) {
  if (const auto gate = stored != nullptr ? state::gate_of(call.state(), *stored) : nullptr;
      state::has_waiting_update(gate.get())) {
    job.nomad_token_id = gate->update->nomad_token_id;
    if (!state::spec_changed(*gate->update, job)) return;
  }
  job.nomad_token_id = stored != nullptr ? stored->nomad_token_id : "";
  const std::string caller = call.identity.token != nullptr ? call.identity.token->accessor_id : "";
  if (caller != job.nomad_token_id && (stored == nullptr || state::spec_changed(*stored, job)))
    job.nomad_token_id = caller;
}

state::JobName job_named_in(const Query& query, const json::object& body) {
  const json::value* const job = member(body, "Job");
  const auto in_job = [&](std::string_view name) {
    return job != nullptr && job->is_object() ? text_member(job->get_object(), name).value_or("") : "";
  };
  const std::string namespace_ =
      first_named(query.get("namespace"), text_member(body, "Namespace").value_or(""), in_job("Namespace"));
  return {namespace_.empty() ? std::string(model::default_namespace) : namespace_, in_job("ID")};
}

Outcome job_register(Call& call) {
  if (auto refused = refused_by_operators(call)) return std::move(*refused);
  json::monotonic_resource arena(arena_bytes(call.request));
  auto body = body_object(call.request, false, &arena);
  if (!body) return body.error();
  auto enforced = enforced_index(*body);
  if (!enforced) return enforced.error();
  const auto preserved = preserved_in(*body);
  if (!preserved) return preserved.error();
  const auto priority = number_member(*body, "EvalPriority");
  const std::int32_t max_priority = call.view.job_limits().max_priority;
  if (!priority || *priority < 0 || *priority > max_priority)
    return failure(400, fmt::format("EvalPriority: expected a whole number between 1 and {}", max_priority));
  const std::uint64_t read_at = index_in_job(*body);
  auto intake = checked_job(call, *body, "register-job");
  if (!intake) return std::move(intake.error());

  model::Job& job = intake->job;
  const auto stored = call.state().job(job.namespace_, job.id);
  if (stored != nullptr && stored->type != job.type)
    return failure(500, fmt::format("cannot update job from type \"{}\" to \"{}\"", stored->type, job.type));
  const std::uint64_t index = checked_index(call.state(), stored.get());
  // Do not write to Consul if the enforced job index does not match, because the registration will be rejected.
  if (!enforced->has_value() || **enforced == index)
    if (auto writing = write_gateway_entries(call, job)) return std::move(*writing);
  // Enforce the job's modify index, and retry on a conflict. A concurrent registration could otherwise make the
  // preserved values stale, or create a job of another type that this request would overwrite.
  const bool rests_on_stored = preserved->counts || preserved->resources;
  const bool again = (rests_on_stored || stored == nullptr) && !enforced->has_value();
  if (again) *enforced = index;
  // With index 0, the write succeeds only if the stored job has been purged by then.
  if (rests_on_stored && stored != nullptr && *enforced != 0U) preserve(*preserved, *stored, job);
  note_submitter(call, stored.get(), job);
  job.submit_time = call.now.wall.is_set() ? call.now.wall.unix_ns : 0;
  // Periodic and parameterized jobs get no evaluation. Their children do.
  std::optional<model::Evaluation> eval;
  if (!job.is_periodic() && !job.is_parameterized()) {
    eval = new_eval(call, job, model::EvalTrigger::job_register);
    if (*priority > 0) eval->priority = static_cast<std::int32_t>(*priority);
  }
  auto source = source_in(call, *body, intake->warnings);
  if (!source) return std::move(source.error());
  // If the request has no source, copy it from a matching earlier version, because that version is eventually deleted.
  if (stored != nullptr && member(*body, "Submission") == nullptr)
    *source = source_of(call.state(), job, stored->version);
  const bool has_dependencies = job.dependencies.has_value();
  const bool is_read_back = has_dependencies && stored != nullptr && read_at == stored->job_modify_index;
  const auto started = is_read_back ? started_version(call.state(), stored, job) : nullptr;
  state::RegisterJob command{std::move(job), *enforced, std::move(eval), call.now.wall, {}, std::move(*source)};
  judge_dependencies(call, command, started.get());
  if (stored != nullptr) warn_of_discarded_update(call.state(), command.job, intake->warnings);
  // Nothing else tells a caller that the stored job is still the old one.
  if (stored != nullptr && has_dependencies && !command.skips_dependencies)
    warn_of_wait(call, command.job, intake->warnings);
  auto answer = registered(command.eval ? command.eval->id : "", warnings_text(intake->warnings), call.query.pretty(),
                           has_dependencies);
  return Write{std::move(command), std::move(answer), again};
}

Outcome jobs_register(Call& call) { return job_register(call); }

Outcome jobs_parse(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto text = job_text_in(*body);
  if (!text) return failure(400, text.error());
  const auto canonicalize = bool_member(*body, "Canonicalize");
  if (!canonicalize) return canonicalize.error();
  json::object as_written;
  auto job = job_of_text(*text, call.rng, call.budget, *canonicalize ? nullptr : &as_written);
  if (!job) return failure(400, job.error());
  if (!*canonicalize) return json_answer(call, parsed_job_json(std::move(as_written)));
  if (auto refusal = refusal_of_names(*job)) return std::move(*refusal);
  if (job->region.empty()) job->region = any_region;
  if (job->namespace_.empty()) job->namespace_ = model::default_namespace;
  complete_job(*job);
  json::value shown = job_json(*job);
  json::object& out = shown.as_object();
  // These fields are set only on registration.
  out["Status"] = "";
  out["SubmitTime"] = nullptr;
  // The API has these fields at job level, but their values are in the groups.
  out["Migrate"] = nullptr;
  out["Reschedule"] = nullptr;
  return json_answer(call, shown);
}

Outcome job_validate(Call& call) {
  json::monotonic_resource arena(arena_bytes(call.request));
  auto body = body_object(call.request, false, &arena);
  if (!body) return body.error();
  auto job = job_in(call, *body, "read-job");
  if (!job) return std::move(job.error());
  Verdict verdict = judge_job(*job, call.view.job_limits());
  if (std::string why = refusal_of(*job); !why.empty()) verdict.errors.push_back(std::move(why));
  if (std::string why = refusal_of_size(*job); !why.empty()) verdict.errors.push_back(std::move(why));
  if (const state::State* const state = call.view.state()) {
    warn_of_memory_max(*state, *job, verdict.warnings);
    // A job may be validated before its namespace exists.
    if (const auto in = state->find_namespace(job->namespace_))
      if (std::string why = refusal_of(*job, *in); !why.empty()) verdict.errors.push_back(std::move(why));
  }
  json::value errors = nullptr;
  if (!verdict.errors.empty()) {
    errors = json::array{};
    for (const std::string& error : verdict.errors) errors.get_array().push_back(json::string(error));
  }
  return json_answer(call, json::object{{"DriverConfigValidated", true},
                                        {"ValidationErrors", std::move(errors)},
                                        {"Error", errors_text(verdict.errors)},
                                        {"Warnings", warnings_text(verdict.warnings)},
                                        {"Index", 0},
                                        {"LastContact", 0},
                                        {"KnownLeader", false}});
}

Outcome job_plan(Call& call) {
  json::monotonic_resource arena(arena_bytes(call.request));
  auto body = body_object(call.request, false, &arena);
  if (!body) return body.error();
  const auto diff = bool_member(*body, "Diff");
  if (!diff) return diff.error();
  const auto is_whole = bool_member(*body, "WholeDeployment");
  if (!is_whole) return is_whole.error();
  auto intake = checked_job(call, *body, "plan-job");
  if (!intake) return std::move(intake.error());
  model::Job& job = intake->job;
  if (std::string why = refusal_of_size(job); !why.empty()) return failure(413, std::move(why));
  warn_of_discarded_update(call.state(), job, intake->warnings);
  warn_of_wait(call, job, intake->warnings);
  if (*is_whole) return plan_whole_deployment(call, job, std::move(intake->warnings), *diff);
  if (!spend_on_planning(call, job)) return over_budget(call.budget);
  auto scheduled = server::dry_run(call.state(), job, call.view.knows_deployments(), call.now, call.rng);
  if (!scheduled) return failure(500, scheduled.error());
  const model::Plan& plan = scheduled->plan;

  const auto stored = call.state().job(job.namespace_, job.id);
  const std::uint64_t job_index = checked_index(call.state(), stored.get());
  // For an existing job, return its modify index, which a later registration can enforce.
  const std::uint64_t index = stored != nullptr ? job_index : call.state().index();
  const auto next = server::next_launch(job, call.now.wall, call.view.job_limits().time_zones.get());
  json::object groups;
  for (const auto& [group, updates] : plan.annotations) groups[group] = describe::to_json(updates);
  // The blocked and delayed evaluations that a registration would create.
  json::array created;
  for (const model::Evaluation& one : scheduled->follow_ups) created.push_back(eval_json(one));
  if (scheduled->blocked) created.push_back(eval_json(*scheduled->blocked));
  json::object annotations{{"DesiredTGUpdates", groups.empty() ? json::value() : json::value(std::move(groups))},
                           {"PreemptedAllocs", preempted_json(plan, call)}};
  Answer out = json_answer(
      call, json::object{{"Annotations", std::move(annotations)},
                         {"FailedTGAllocs", metrics_json(scheduled->eval.failed_tg_allocs)},
                         {"JobModifyIndex", job_index},
                         {"CreatedEvals", created.empty() ? json::value() : json::value(std::move(created))},
                         {"Diff", *diff ? diff_json(stored.get(), &job, plan.annotations) : json::value()},
                         {"NextPeriodicLaunch", next ? describe::to_json(*next) : json::value()},
                         {"Warnings", warnings_text(intake->warnings)},
                         {"Index", index}});
  out.headers["X-Nomad-Index"] = std::to_string(index);
  return out;
}

}  // namespace core::api

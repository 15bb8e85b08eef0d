// Routes that start runs: dispatch, periodic force and retry.
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/api/jobs/job_gates.hpp"
#include "core/api/jobs/job_intake.hpp"
#include "core/api/jobs/job_redeploy.hpp"
#include "core/api/jobs/payload.hpp"
#include "core/api/routes.hpp"
#include "core/base/base64.hpp"
#include "core/base/snappy.hpp"
#include "core/describe/compare.hpp"
#include "core/server/leader/launches.hpp"
#include "core/state/dispatch.hpp"
#include "core/state/holds.hpp"
#include "core/state/runs.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::size_t largest_payload = 16 * 1024;
constexpr std::int64_t second = 1'000'000'000;

/// The parameters of a dispatch request.
struct Order {
  std::string payload;
  std::map<std::string, std::string> meta;
  std::string id_prefix;
  std::int32_t priority = 0;
};

std::expected<Order, Answer> order_in(const json::object& body, std::int32_t max_priority) {
  Order out;
  const auto payload = text_member(body, "Payload");
  if (!payload) return std::unexpected(payload.error());
  const auto bytes = base::from_base64(*payload);
  if (!bytes) return std::unexpected(failure(400, "Payload: expected base64"));
  out.payload = *bytes;
  if (const json::value* const meta = member(body, "Meta"); meta != nullptr) {
    if (!meta->is_object()) return std::unexpected(failure(400, "Meta: expected an object"));
    for (const auto& [key, value] : meta->get_object()) {
      if (!value.is_string())
        return std::unexpected(failure(400, fmt::format("Meta.{}: expected a string", std::string_view(key))));
      out.meta.emplace(key, value.get_string());
    }
  }
  const auto id_prefix = text_member(body, "IdPrefixTemplate");
  if (!id_prefix) return std::unexpected(id_prefix.error());
  out.id_prefix = *id_prefix;
  const auto priority = number_member(body, "Priority");
  if (!priority || *priority < 0 || *priority > max_priority)
    return std::unexpected(failure(400, fmt::format("dispatch job priority must be between [1, {}]", max_priority)));
  out.priority = static_cast<std::int32_t>(*priority);
  return out;
}

/// Validates a dispatch request. Returns an error or an empty string.
std::string validate_dispatch(const model::ParameterizedJobConfig& wants, const Order& order) {
  if (wants.payload == "required" && order.payload.empty())
    return "Payload is not provided but required by parameterized job";
  if (wants.payload == "forbidden" && !order.payload.empty())
    return "Payload provided but forbidden by parameterized job";
  if (order.payload.size() > largest_payload)
    return fmt::format("Payload exceeds maximum size; {} > {}", order.payload.size(), largest_payload);
  std::set<std::string_view> permitted(wants.meta_required.begin(), wants.meta_required.end());
  permitted.insert(wants.meta_optional.begin(), wants.meta_optional.end());
  std::vector<std::string> unpermitted_keys, missing;
  for (const auto& [key, value] : order.meta)
    if (!permitted.contains(key)) unpermitted_keys.push_back(key);
  if (!unpermitted_keys.empty())
    return fmt::format("Dispatch request included unpermitted metadata keys: [{}]", fmt::join(unpermitted_keys, " "));
  for (const std::string& key : wants.meta_required)
    if (!order.meta.contains(key)) missing.push_back(key);
  return missing.empty() ? ""
                         : fmt::format("Dispatch did not provide required meta keys: [{}]", fmt::join(missing, " "));
}

Answer dispatched(const std::string& job_id, std::uint64_t create_index, const std::string& eval_id,
                  std::uint64_t index, bool pretty) {
  return written({{"DispatchedJobID", job_id},
                  {"EvalID", eval_id},
                  {"EvalCreateIndex", eval_id.empty() ? 0 : index},
                  {"JobCreateIndex", create_index}},
                 index, pretty);
}

model::Job dispatch_of(const model::Job& parent, const std::string& id, const Order& order, WallTime now) {
  model::Job job = server::child_of(parent, id, now);
  job.dispatched = true;
  if (order.priority != 0) job.priority = order.priority;
  for (const auto& [key, value] : order.meta) job.meta.insert_or_assign(key, value);
  job.payload.data = base::snappy_block(order.payload);
  return job;
}

Outcome dispatch_order(Call& call, const Order& order) {
  if (auto refused = refused_by_operators(call)) return std::move(*refused);
  const auto parent = call.state().job(call.namespace_(), call.id);
  if (parent == nullptr) return failure(500, "parameterized job not found");
  if (!parent->is_parameterized())
    return failure(500, fmt::format("Specified job \"{}\" is not a parameterized job", call.id));
  if (parent->stop) return failure(500, fmt::format("Specified job \"{}\" is stopped", call.id));
  if (std::string why = validate_dispatch(*parent->parameterized_job, order); !why.empty()) return failure(500, why);

  const bool pretty = call.query.pretty();
  const std::string token = call.query.get("idempotency_token");
  // A retry with the same idempotency token returns the job that the first request created.
  const auto repeated = [namespace_ = parent->namespace_, parent_id = parent->id, token,
                         pretty](const state::State& state) -> std::optional<Answer> {
    const auto made = state::dispatched_with(state, namespace_, parent_id, token);
    if (made == nullptr) return std::nullopt;
    return dispatched(made->id, made->create_index, "", made->modify_index, pretty);
  };
  if (auto answer = repeated(call.state())) return std::move(*answer);

  const std::string id =
      fmt::format("{}{}{}{}-{}", state::dispatch_prefix(parent->id), order.id_prefix,
                  order.id_prefix.empty() ? "" : "-", call.now.wall.unix_ns / second, call.rng.uuid().substr(0, 8));
  model::Job job = dispatch_of(*parent, id, order, call.now.wall);
  job.dispatch_idempotency_token = token;
  std::optional<model::Evaluation> eval;
  if (!job.is_periodic()) eval = new_eval(call, job, model::EvalTrigger::job_register);
  state::RegisterJob command{std::move(job), {}, eval, call.now.wall};
  command.once_per_token = !token.empty();  // a request with the same token may be applied first
  return Write{std::move(command), [id, eval_id = eval ? eval->id : "", pretty, repeated](
                                       std::uint64_t index, const state::Applied& applied, const state::State& state) {
                 if (applied.error.empty()) return dispatched(id, index, eval_id, index, pretty);
                 return repeated(state).value_or(failure(500, applied.error));
               }};
}

enum class RunKind { dispatch, launch, own };

// The launches of a dispatched periodic job are marked as dispatched too, so the ID decides.
RunKind kind_of_run(const model::Job& job) {
  if (job.parent_id.empty()) return RunKind::own;
  if (job.id.starts_with(state::dispatch_prefix(job.parent_id))) return RunKind::dispatch;
  return job.id.starts_with(job.parent_id + "/periodic-") ? RunKind::launch : RunKind::own;
}

// Whoever may start such a run may retry it.
std::optional<Answer> refusal_of_caller(const Call& call, RunKind kind) {
  const std::string namespace_ = call.namespace_();
  if (kind == RunKind::dispatch && !call.may("dispatch-job", namespace_))
    return denied_without("dispatch-job", namespace_);
  if (kind == RunKind::launch && !call.may("force-periodic-job", namespace_))
    return denied_without("force-periodic-job", namespace_);
  if (kind == RunKind::own && !call.may("register-job", namespace_)) return denied_without("register-job", namespace_);
  return refused_by_operators(call);
}

/// Returns why the job has no run to retry, or an empty string.
std::string_view refusal_of_run(const state::State& state, const model::Job& job) {
  if (!job.runs_to_completion()) return "it is not a batch job";
  if (job.is_periodic() || job.is_parameterized()) return "it runs no tasks itself; name one of its children";
  const auto run = state::finished_run(state, job);
  if (!run) return "it has not ended";
  if (run->result == model::RunResult::succeeded) return "it has succeeded";
  return job.stop && kind_of_run(job) == RunKind::own ? "it is stopped; use `nomad job start`" : "";
}

// A child does not tell which optional keys were its parent's defaults, so those keep their values too.
Order order_of(const state::Ref<model::Job>& child) {
  Order out{with_plain_payload(child)->payload.data, {}, {}, child->priority};
  if (const auto& wanted = child->parameterized_job)
    for (const auto& [key, value] : child->meta)
      if (std::ranges::count(wanted->meta_required, key) + std::ranges::count(wanted->meta_optional, key) > 0)
        out.meta.emplace(key, value);
  return out;
}

/// Makes the child again from its parent's current version, where the cause of its failure may have been removed.
std::expected<model::Job, std::string> renewed_child(const Call& call, const state::Ref<model::Job>& child) {
  const auto refuse = [&](std::string_view why) {
    return std::unexpected(fmt::format("its parent \"{}\" {}", child->parent_id, why));
  };
  const auto parent = call.state().job(child->namespace_, child->parent_id);
  if (parent == nullptr) return refuse("does not exist");
  if (parent->stop) return refuse("is stopped");
  if (state::is_held(call.state(), *parent)) return refuse("is held");
  if (kind_of_run(*child) == RunKind::launch) {
    if (!parent->is_periodic() || parent->is_parameterized() || !parent->periodic->enabled)
      return refuse("has no enabled schedule");
    if (parent->periodic->prohibit_overlap && server::has_running_child(call.state(), *parent))
      return refuse("prohibits overlap, and another launch has not ended");
    model::Job job = server::child_of(*parent, child->id, call.now.wall);
    job.periodic.reset();
    return job;
  }
  if (!parent->is_parameterized() || parent->is_periodic()) return refuse("has become another kind of job");
  const Order order = order_of(child);
  if (const std::string why = validate_dispatch(*parent->parameterized_job, order); !why.empty())
    return refuse("has changed its parameters: " + why);
  model::Job job = dispatch_of(*parent, child->id, order, call.now.wall);
  job.dispatch_idempotency_token = child->dispatch_idempotency_token;
  return job;
}

}  // namespace

Outcome job_dispatch(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto named = text_member(*body, "JobID");
  if (!named) return named.error();
  if (!named->empty() && *named != call.id) return failure(400, "Job ID does not match");
  const auto order = order_in(*body, call.view.job_limits().max_priority);
  if (!order) return order.error();
  return dispatch_order(call, *order);
}

Outcome job_dispatch_payload(Call& call) { return dispatch_order(call, {call.request.body, {}, {}, 0}); }

Outcome job_periodic_force(Call& call) {
  const auto job = call.state().job(call.namespace_(), call.id);
  if (job == nullptr) return failure(500, "job not found");
  if (!job->is_periodic()) return failure(500, "can't force launch non-periodic job");
  if (!job->periodic->enabled || job->stop || job->is_parameterized())
    return failure(500, fmt::format("can't force run non-tracked job \"{}\" ({})", call.id, call.namespace_()));
  // A child job's ID contains its launch time in seconds. If the ID is taken, use the latest earlier second that is
  // free.
  WallTime launch = call.now.wall;
  while (call.state().job(job->namespace_, server::child_id(*job, launch)) != nullptr) launch = launch + -1s;
  state::LaunchJob command = server::launch_of(*job, launch, true, call.now, call.rng);
  command.launch = call.now.wall;
  auto answer = [eval = *command.eval, pretty = call.query.pretty()](std::uint64_t index, const state::Applied& applied,
                                                                     const state::State& state) {
    if (!applied.error.empty()) return failure(500, applied.error);
    // If another launch for the same second came first, return its evaluation.
    auto stored = state.eval(eval.id);
    if (stored == nullptr)
      state.evals_of_job(eval.namespace_, eval.job_id, [&](const state::Ref<model::Evaluation>& other) {
        stored = other;
        return false;
      });
    return written({{"EvalID", stored != nullptr ? stored->id : eval.id}, {"EvalCreateIndex", index}}, index, pretty);
  };
  return Write{std::move(command), std::move(answer)};
}

// A retry is a new version of the same job. So its result replaces the failure, and those who wait for it find it.
Outcome job_retry(Call& call) {
  if (!call.may("force-periodic-job", call.namespace_()) && !call.may("register-job", call.namespace_()))
    return denied_without("dispatch-job", call.namespace_());  // which includes force-periodic-job
  const auto failed = call.state().job(call.namespace_(), call.id);
  if (failed == nullptr) return failure(404, "job not found");
  if (auto refused = refusal_of_caller(call, kind_of_run(*failed))) return std::move(*refused);
  const auto refuse = [&](std::string_view why) {
    return failure(400, fmt::format("job \"{}\" cannot be retried: {}", call.id, why));
  };
  if (const std::string_view why = refusal_of_run(call.state(), *failed); !why.empty()) return refuse(why);
  if (kind_of_run(*failed) == RunKind::own) return register_as_new_version(call, *failed);

  auto job = renewed_child(call, failed);
  if (!job) return refuse(job.error());
  if (const std::string why = refusal_of_dependencies(call, *job); !why.empty()) return refuse(why);
  job->redeploy_version = failed->version + 1;
  const bool keeps_dependencies =
      job->dependencies && failed->dependencies && describe::equal(*job->dependencies, *failed->dependencies);
  const model::Evaluation eval = new_eval(call, *job, model::EvalTrigger::job_register);
  auto answer = registered(eval.id, "", call.query.pretty(), job->dependencies.has_value());
  // Of two retries at once, the second is refused, and then finds that the job has not ended.
  state::RegisterJob command{std::move(*job), checked_index(call.state(), failed.get()), eval, call.now.wall};
  judge_dependencies(call, command, keeps_dependencies ? failed.get() : nullptr);
  return Write{std::move(command), std::move(answer), /*again_when_refused=*/true};
}

}  // namespace core::api

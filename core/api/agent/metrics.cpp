#include "core/api/agent/metrics.hpp"

#include <charconv>
#include <map>
#include <optional>

#include "core/api/agent/metric_labels.hpp"
#include "core/api/costs.hpp"
#include "core/api/nodes/usage.hpp"
#include "core/api/routes.hpp"
#include "core/describe/text.hpp"
#include "core/model/serving.hpp"
#include "core/telemetry/naming.hpp"
#include "core/telemetry/prometheus.hpp"

namespace core::api {
namespace {

// Parses a number or a duration. Durations are converted to milliseconds, as in Nomad.
std::optional<double> number_of(const std::string& text) {
  double out = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data(), end, out, std::chars_format::fixed);
  if (error == std::errc{} && stopped == end) return out;
  if (const auto duration = describe::parse_duration(text)) return static_cast<double>(duration->count()) / 1e6;
  return std::nullopt;
}

// Exports the values of `nomad agent-info`. Nomad has no such metrics, but dashboards for release 0.1 use them.
void add_info_gauges(const View& view, std::vector<Metric>& out) {
  for (const auto& [section, values] : view.stats()) {
    const std::string family = section == "broker" ? "nomad.broker." : section + ".";
    for (const auto& [name, text] : values)
      if (const auto value = number_of(text)) out.push_back(Metric::gauge_of(family + name, *value));
  }
}

// Counts the allocations that would serve if their nodes were reachable. Keys: pair_key(job_key, group).
std::map<std::string, std::uint64_t> unreachable_by_group(const state::State& state) {
  std::map<std::string, std::uint64_t> out;
  state.nodes("", [&](const state::Ref<model::Node>& node) {
    if (model::is_reachable(node.get())) return true;
    state.live_allocs_of_node(node->id, [&](const state::Ref<model::Allocation>& alloc) {
      if (model::serving_if_reachable(*alloc) == model::Serving::serving)
        ++out[state::pair_key(state::job_key(alloc->namespace_, alloc->job_id), alloc->task_group)];
      return true;
    });
    return true;
  });
  return out;
}

void add_job_gauges(const state::State& state, const telemetry::Config& config, std::vector<Metric>& out) {
  std::map<std::string, double> by_status{{"pending", 0}, {"running", 0}, {"dead", 0}};
  const auto unreachable = unreachable_by_group(state);
  state.scan_jobs("*", "", [&](const model::Job& job, const auto& /*owner*/) {
    ++by_status[describe::text_of(job.status)];
    const auto summary = state.job_summary(job.namespace_, job.id);
    if (summary == nullptr || (job.dispatched && !config.dispatched_job_summaries)) return true;
    for (const auto& [group, count] : summary->summary) {
      const Metric::Labels labels = group_labels(job, group);
      const auto add = [&](const std::string& name, std::int32_t value) {
        out.push_back(Metric::gauge_of("nomad.job_summary." + name, value, labels));
      };
      add("queued", count.queued);
      add("complete", count.complete);
      add("failed", count.failed);
      add("running", count.running);
      add("starting", count.starting);
      add("lost", count.lost);
      add("unknown", count.unknown);
      const auto lost = unreachable.find(state::pair_key(state::job_key(job.namespace_, job.id), group));
      add("serving", static_cast<std::int32_t>(state.serving_if_reachable(job.namespace_, job.id, group) -
                                               (lost == unreachable.end() ? 0 : lost->second)));
    }
    return true;
  });
  for (const auto& [status, count] : by_status) out.push_back(Metric::gauge_of("nomad.job_status." + status, count));
}

bool spend_on_job_gauges(Call& call) {
  constexpr base::Cost of_a_group{.steps = 4'000, .bytes = 4'096};  // the cost of one task group's gauges
  bool goes_on = true;
  if (call.view.state() != nullptr && call.view.is_leader())
    call.state().scan_jobs("*", "", [&](const model::Job& job, const auto& /*owner*/) {
      const std::size_t groups = job.task_groups.size();
      return goes_on = call.budget.spend(groups * of_a_group.steps, groups * of_a_group.bytes);
    });
  return goes_on;
}

std::vector<Metric> counted_metrics(const View& view) {
  std::vector<Metric> out = view.metrics();
  add_info_gauges(view, out);
  if (view.state() == nullptr) return out;
  out.push_back(Metric::gauge_of("state.snapshotIndex", static_cast<double>(view.state()->index())));
  if (!view.is_leader()) return out;
  const AutopilotHealth health = view.autopilot_health();
  for (const std::string family : {"nomad.autopilot.", "autopilot."}) {  // the prefixes of Nomad and of release 0.1
    out.push_back(Metric::gauge_of(family + "healthy", health.healthy ? 1 : 0));
    out.push_back(Metric::gauge_of(family + "failure_tolerance", static_cast<double>(health.failure_tolerance)));
  }
  return out;
}

// Exports the closest equivalents of Go's runtime metrics.
void add_runtime_gauges(const Usage& usage, std::vector<Metric>& out) {
  for (const auto& [name, figure] : {std::pair{"runtime.alloc_bytes", "process_anonymous_memory_bytes"},
                                     std::pair{"runtime.sys_bytes", "process_resident_memory_bytes"},
                                     std::pair{"runtime.num_goroutines", "process_threads"}})
    if (const auto found = usage.process.find(figure); found != usage.process.end())
      out.push_back(Metric::gauge_of(name, found->second));
}

Answer prometheus_answer(std::vector<Metric> all, const Usage& usage) {
  for (const auto& [name, value] : usage.process) {
    all.push_back(Metric::gauge_of(name, value));
    if (name.ends_with("_total")) all.back().kind = Metric::Kind::counter;
  }
  return {200, {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}}, telemetry::prometheus_text(all)};
}

}  // namespace

const telemetry::Config& View::telemetry() const {
  static const telemetry::Config defaults;
  return defaults;
}

MetricsReading read_metrics(const View& view) {
  const bool is_client = view.node() != nullptr;
  MetricsReading out;
  out.needs.host = is_client && view.published().node;
  out.needs.all_tasks = is_client && view.published().allocations;
  out.needs.process = view.telemetry().process;
  // As in Nomad, only the leader reports jobs: otherwise each would be counted once per server.
  const auto jobs = view.state() != nullptr && view.is_leader() ? std::optional(*view.state()) : std::nullopt;
  out.finish = [counted = counted_metrics(view), jobs, node = is_client ? *view.node() : model::Node{},
                eligible = view.is_eligible(), config = view.telemetry(), name = view.node_name()](const Usage& usage) {
    std::vector<Metric> all = counted;
    if (jobs) add_job_gauges(*jobs, config, all);
    if (usage.host) add_host_metrics(*usage.host, node, node_state_labels(node, eligible), all);
    for (const TaskUsage& task : usage.tasks)
      add_task_metrics(task, node, task_labels(*task.alloc, task.task, config), all);
    add_runtime_gauges(usage, all);
    return telemetry::named(std::move(all), config, name);
  };
  return out;
}

bool asks_for_metrics(const Request& request) {
  const auto query = Query::parse(request.target);
  return query && query->path() == "/v1/metrics";
}

std::shared_ptr<const NextStep> answering_metrics(std::function<Answer(const Usage&)> answer, Usage usage) {
  // Copy the allocations, because the client may change or remove them before the step finishes.
  std::vector<std::shared_ptr<const model::Allocation>> allocs;
  for (TaskUsage& task : usage.tasks)
    task.alloc = allocs.emplace_back(std::make_shared<const model::Allocation>(*task.alloc)).get();
  return std::make_shared<const NextStep>(NextStep{[answer = std::move(answer), usage = std::move(usage),
                                                    allocs = std::move(allocs)](Call& call, const auto&) -> Outcome {
    return spend_on_job_gauges(call) ? answer(usage) : over_budget(call.budget);
  }});
}

Outcome metrics(Call& call) {
  const bool for_prometheus = call.query.get("format") == "prometheus";
  if (for_prometheus && !call.view.telemetry().prometheus) return failure(415, "Prometheus is not enabled");
  if (const telemetry::Summary* const interval = call.view.last_interval(); interval != nullptr && !for_prometheus)
    return json_answer(call, telemetry::summary_json(*interval));
  MetricsReading reading = read_metrics(call.view);
  Measure measure = std::move(reading.needs);
  measure.answer = [finish = std::move(reading.finish), for_prometheus, pretty = call.query.pretty(),
                    age = call.view.age(), at = call.now.wall](const Usage& usage) {
    if (for_prometheus) return prometheus_answer(finish(usage), usage);
    return json_answer(telemetry::summary_json({at, age, finish(usage)}), pretty);
  };
  if (!measure.host && !measure.all_tasks && !measure.process) return measure.answer({});
  return measure;
}

}  // namespace core::api

#include "core/api/agent/metrics.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <iterator>
#include <map>
#include <optional>
#include <tuple>

#include "core/api/agent/metric_labels.hpp"
#include "core/api/costs.hpp"
#include "core/api/nodes/usage.hpp"
#include "core/api/read_ahead.hpp"
#include "core/api/routes.hpp"
#include "core/describe/text.hpp"
#include "core/model/serving.hpp"
#include "core/state/runs.hpp"
#include "core/state/shortlists.hpp"
#include "core/telemetry/naming.hpp"
#include "core/telemetry/prometheus.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_rows_gauged_on_loop = 100;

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
  // A purged node has no row, but has allocations until they are marked as lost.
  for (auto node = state.shortlists().node_uses().begin(); !node.at_end(); ++node) {
    if (model::is_reachable(state.node(node->key).get())) continue;
    state.live_allocs_of_node(node->key, [&](const state::Ref<model::Allocation>& alloc) {
      if (model::serving_if_reachable(*alloc) == model::Serving::serving)
        ++out[state::pair_key(state::job_key(alloc->namespace_, alloc->job_id), alloc->task_group)];
      return true;
    });
  }
  return out;
}

/// Finds the summaries of jobs that are asked for in the order of their keys, which is cheaper than a lookup for each.
class SummariesInOrder {
 public:
  explicit SummariesInOrder(const state::State& state) {
    rows_.reserve(state.job_count());
    state.rows<state::JobSummaries>("", [&](const auto& summary) { return rows_.push_back(summary.get()), true; });
  }

  const model::JobSummary* of(const model::Job& job) {
    constexpr std::size_t ahead = 8;
    for (; next_ < rows_.size(); ++next_) {
      if (next_ + 2 * ahead < rows_.size()) {
        __builtin_prefetch(&rows_[next_ + 2 * ahead]->job_id);
        __builtin_prefetch(&rows_[next_ + 2 * ahead]->summary);
        if (const auto& groups = rows_[next_ + ahead]->summary; !groups.empty()) __builtin_prefetch(&*groups.begin());
      }
      const model::JobSummary& row = *rows_[next_];
      const auto order = std::tie(row.namespace_, row.job_id) <=> std::tie(job.namespace_, job.id);
      if (order >= 0) return order == 0 ? rows_[next_++] : nullptr;
    }
    return nullptr;
  }

 private:
  std::vector<const model::JobSummary*> rows_;
  std::size_t next_ = 0;
};

void add_run_gauges(const state::State& state, const model::Job& parent, WallTime now, std::vector<Metric>& out) {
  if (parent.stop || !state.keeps_history() || !now.is_set()) return;
  const auto history = state::run_history(state, parent);
  const model::JobRun* const success = history != nullptr && history->last_success ? &*history->last_success : nullptr;
  const bool has_failed = history != nullptr && history->last_failure &&
                          (success == nullptr || history->last_failure->launch_index > success->launch_index);
  const std::int64_t age = now.unix_ns - (success != nullptr ? success->end_time : parent.submit_time);
  const Metric::Labels labels{{"job", parent.id}, {"namespace", parent.namespace_}};
  out.push_back(Metric::gauge_of("nomad.job_runs.last_success_age_seconds",
                                 std::max(0.0, static_cast<double>(age) / 1e9), labels));
  out.push_back(Metric::gauge_of("nomad.job_runs.last_failed", has_failed ? 1 : 0, labels));
}

/// Returns the gauges of the task groups, and adds those of runs and of job statuses to `out`.
std::shared_ptr<const telemetry::GaugeTable> job_gauges(const state::State& state, const telemetry::Config& config,
                                                        const std::string& node_name, WallTime now,
                                                        std::vector<Metric>& out) {
  static constexpr auto names = std::to_array<std::string_view>(
      {"nomad.job_summary.queued", "nomad.job_summary.complete", "nomad.job_summary.failed",
       "nomad.job_summary.running", "nomad.job_summary.starting", "nomad.job_summary.lost", "nomad.job_summary.unknown",
       "nomad.job_summary.serving"});
  const auto table = std::make_shared<telemetry::GaugeTable>(names, config, node_name);
  table->reserve(state.job_count());
  const auto unreachable = unreachable_by_group(state);
  const auto serving = [&](const model::Job& job, const std::string& group) -> std::uint64_t {
    const std::uint64_t all = state.serving_if_reachable(job.namespace_, job.id, group);
    if (all == 0 || unreachable.empty()) return all;
    const auto lost = unreachable.find(state::pair_key(state::job_key(job.namespace_, job.id), group));
    return all - (lost == unreachable.end() ? 0 : lost->second);
  };
  SummariesInOrder summaries(state);
  std::map<model::JobStatus, double> by_status;
  std::vector<telemetry::GaugeTable::Label> labels;
  const auto add = [&](const model::Job& job, const state::Ref<model::Job>& /*owner*/) {
    ++by_status[job.status];
    const model::JobSummary* const summary = summaries.of(job);
    if (summary == nullptr || (job.dispatched && !config.dispatched_job_summaries)) return true;
    if (summary->children && (job.is_periodic() || job.is_parameterized())) add_run_gauges(state, job, now, out);
    for (const auto& [group, count] : summary->summary) {
      group_labels(job, group, labels);
      table->add_row(labels, std::array{count.queued, count.complete, count.failed, count.running, count.starting,
                                        count.lost, count.unknown, static_cast<std::int32_t>(serving(job, group))});
    }
    return true;
  };
  read_ahead<model::Job>([&](const auto& offer) { state.scan_jobs("*", "", offer); }, add);
  for (const auto status : {model::JobStatus::dead, model::JobStatus::pending, model::JobStatus::running})
    out.push_back(Metric::gauge_of("nomad.job_status." + describe::text_of(status), by_status[status]));
  return table;
}

bool spend_on_job_gauges(Call& call) {
  constexpr base::Cost of_a_group{.steps = 300, .bytes = 2'048};  // the cost of one task group's gauges
  if (call.view.state() == nullptr || !call.view.is_leader()) return true;
  // Charge for one group a job first, so that a request that needs a larger budget learns so at once.
  const std::size_t jobs = call.state().job_count();
  bool goes_on = call.budget.spend(jobs * of_a_group.steps, jobs * of_a_group.bytes);
  call.state().rows<state::JobSummaries>("", [&](const state::Ref<model::JobSummary>& summary) {
    const std::size_t more = std::max<std::size_t>(summary->summary.size(), 1) - 1;
    return goes_on = call.budget.spend(more * of_a_group.steps, more * of_a_group.bytes);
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

Answer prometheus_answer(telemetry::Summary all, const Usage& usage) {
  for (const auto& [name, value] : usage.process) {
    all.metrics.push_back(Metric::gauge_of(name, value));
    if (name.ends_with("_total")) all.metrics.back().kind = Metric::Kind::counter;
  }
  return {200,
          {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}},
          telemetry::prometheus_text(all.metrics, all.table.get())};
}

Answer summary_answer(const telemetry::Summary& summary, bool pretty) {
  return {200, {{"Content-Type", "application/json"}}, telemetry::summary_json_text(summary, pretty)};
}

/// What an agent knows of its metrics before the measurements.
struct KnownMetrics {
  std::vector<Metric> counted;
  std::optional<state::State> jobs;
  model::Node node;
  bool is_eligible;
  telemetry::Config config;
  std::string node_name;
  WallTime now;

  telemetry::Summary with(const Usage& usage) const {
    telemetry::Summary out{{}, {}, telemetry::named(counted, config, node_name)};
    out.gauges_before_table =
        static_cast<std::size_t>(std::ranges::count(out.metrics, Metric::Kind::gauge, &Metric::kind));
    std::vector<Metric> rest;
    if (jobs) out.table = job_gauges(*jobs, config, node_name, now, rest);
    if (usage.host) add_host_metrics(*usage.host, node, node_state_labels(node, is_eligible), rest);
    for (const TaskUsage& task : usage.tasks)
      add_task_metrics(task, node, task_labels(*task.alloc, task.task, config), rest);
    add_runtime_gauges(usage, rest);
    std::ranges::move(telemetry::named(std::move(rest), config, node_name), std::back_inserter(out.metrics));
    return out;
  }
};

Outcome interval_answer(const Call& call, const telemetry::Summary& interval) {
  if (interval.table == nullptr || interval.table->rows() <= max_rows_gauged_on_loop)
    return summary_answer(interval, call.query.pretty());
  Measure later;
  later.answer = [kept = std::make_shared<const telemetry::Summary>(interval),
                  pretty = call.query.pretty()](const Usage& /*usage*/) { return summary_answer(*kept, pretty); };
  return later;
}

}  // namespace

const telemetry::Config& View::telemetry() const {
  static const telemetry::Config defaults;
  return defaults;
}

MetricsReading read_metrics(const View& view) { return read_metrics_at(view, {}); }

MetricsReading read_metrics_at(const View& view, WallTime now) {
  const bool is_client = view.node() != nullptr;
  MetricsReading out;
  out.needs.host = is_client && view.published().node;
  out.needs.all_tasks = is_client && view.published().allocations;
  out.needs.process = view.telemetry().process;
  // As in Nomad, only the leader reports jobs: otherwise each would be counted once per server.
  const bool has_jobs = view.state() != nullptr && view.is_leader();
  out.is_large = has_jobs && view.state()->job_count() + view.state()->node_count() > max_rows_gauged_on_loop;
  const auto known = std::make_shared<const KnownMetrics>(KnownMetrics{
      counted_metrics(view), has_jobs ? std::optional(*view.state()) : std::nullopt,
      is_client ? *view.node() : model::Node{}, view.is_eligible(), view.telemetry(), view.node_name(), now});
  out.summarize = [known](const Usage& usage) { return known->with(usage); };
  out.finish = [known](const Usage& usage) { return telemetry::all_metrics(known->with(usage)); };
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
    return interval_answer(call, *interval);
  MetricsReading reading = read_metrics_at(call.view, call.now.wall);
  Measure measure = std::move(reading.needs);
  measure.answer = [summarize = std::move(reading.summarize), for_prometheus, pretty = call.query.pretty(),
                    age = call.view.age(), at = call.now.wall](const Usage& usage) {
    telemetry::Summary summary = summarize(usage);
    if (for_prometheus) return prometheus_answer(std::move(summary), usage);
    summary.at = at;
    summary.span = age;
    return summary_answer(summary, pretty);
  };
  if (!measure.host && !measure.all_tasks && !measure.process && !reading.is_large) return measure.answer({});
  return measure;
}

}  // namespace core::api

#include "core/agent/telemetry/problem_watch.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/agent/world_calls.hpp"
#include "core/base/backoff.hpp"

namespace core::agent {
namespace {

using ProblemRows = std::vector<state::Ref<model::AnnouncedProblem>>;

constexpr int misses_to_resolve = 4;
constexpr std::size_t max_open_problems = 1000;
constexpr std::size_t max_resolved_problems = 500;  // that wait for the webhook
constexpr std::size_t max_problems_written = 200;   // after one scan
constexpr std::size_t max_problems_posted = 200;
constexpr std::size_t max_summary_lines = 10;
constexpr int intervals_between_posts = 4;
constexpr int max_intervals_between_retries = 32;
constexpr Duration webhook_timeout = 10s;

state::SnapshotEntry problem_entry(model::AnnouncedProblem row) {
  return {state::AnnouncedProblemRecord{std::make_shared<const model::AnnouncedProblem>(std::move(row))}};
}

// Chat services show the member "text", and ignore the others.
std::string webhook_body(const std::string& region, const ProblemRows& rows) {
  boost::json::array problems;
  std::string text;
  for (const auto& row : rows) {
    problems.push_back(api::announcement_json(*row));
    if (problems.size() > max_summary_lines) continue;
    const char* const severity = row->critical ? "critical" : "warning";
    const std::string subject = row->job_id.empty() ? row->machine : row->job_id + "@" + row->namespace_;
    text += fmt::format("[{}] {} ({}): {}\n", row->resolved_at.is_set() ? "resolved" : severity, row->title,
                        subject.empty() ? region : subject, row->cause);
  }
  if (rows.size() > max_summary_lines) text += fmt::format("and {} more\n", rows.size() - max_summary_lines);
  return boost::json::serialize(
      boost::json::object{{"text", text}, {"Region", region}, {"Problems", std::move(problems)}});
}

}  // namespace

bool ProblemWatch::settle(Turn& turn) {
  const Duration interval = config_.telemetry.problem_interval;
  if (interval == Duration{} || !server_ || !server_->is_established())
    leading_.reset();
  else if (!leading_)
    leading_.emplace(table_, turn.now.instant + interval);
  return false;
}

void ProblemWatch::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  leading_->scan_at = turn.now.instant + config_.telemetry.problem_interval;
  if (leading_->scan.has_open()) return;
  const auto scan = std::make_shared<api::ProblemScan>();
  ask(turn, leading_->scan,
      world::Compute{{}, "problems", api::scan_for_problems(*turn.view(), turn.now, scan), world::Pool::large_requests},
      no_limit, [this, scan](Turn& later, const world::Computed& /*done*/) {
        if (!scan->is_complete) {
          leading_->scan_at = later.now.instant + 10min;
          return later.log(world::LogLevel::warn, "nomad", "the search for problems has exceeded its budget");
        }
        take(later.now, std::move(*scan));
        // The first row ends the chance to roll back an upgrade, so the cluster does not take that step unasked.
        if (server_->state().keeps_history() || !config_.telemetry.problem_webhook_url.empty()) store(later);
        post(later);
      });
}

ProblemRows ProblemWatch::rows() const {
  ProblemRows out;
  server_->state().rows<state::AnnouncedProblems>("", [&](const auto& row) {
    out.push_back(row);
    return true;
  });
  return out;
}

void ProblemWatch::take(Now now, api::ProblemScan scan) {
  auto& seen = leading_->seen;
  if (!leading_->last)
    for (const auto& row : rows())
      if (!row->resolved_at.is_set()) seen[row->id] = {*row, true};
  for (auto& [id, one] : seen) ++one.misses;
  for (model::AnnouncedProblem& problem : std::exchange(scan.problems, {})) {
    const bool is_known = seen.contains(problem.id);
    if (!is_known && seen.size() >= max_open_problems) continue;
    Sighting& one = seen[problem.id];
    problem.opened_at = is_known ? one.problem.opened_at : now.wall;
    one = {std::move(problem), is_known};
  }
  std::erase_if(seen,
                [](const auto& one) { return one.second.misses >= (one.second.is_confirmed ? misses_to_resolve : 1); });
  leading_->last = std::move(scan);
}

bool ProblemWatch::is_delivered(const model::AnnouncedProblem& row) const {
  const auto found = leading_->delivered.find(row.id);
  return row.delivered || (found != leading_->delivered.end() && found->second == row.modify_index);
}

void ProblemWatch::store(Turn& turn) {
  state::PutRows put{.time = turn.now.wall};
  state::DeleteRows gone{.time = turn.now.wall};
  const auto is_open = [&](const std::string& id) {
    return leading_->seen.contains(id) && leading_->seen.at(id).is_confirmed;
  };
  std::set<std::string> stored_open;
  std::size_t resolved = 0;
  for (const auto& row : rows()) {
    if (row->resolved_at.is_set()) {
      const bool is_done =
          config_.telemetry.problem_webhook_url.empty() || is_delivered(*row) || ++resolved > max_resolved_problems;
      if (is_done && !is_open(row->id)) gone.rows.push_back(problem_entry({.id = row->id}));
      continue;
    }
    stored_open.insert(row->id);
    if (is_open(row->id) && is_delivered(*row) == row->delivered) continue;
    model::AnnouncedProblem changed = *row;
    changed.delivered = is_open(row->id);
    if (!is_open(row->id)) changed.resolved_at = turn.now.wall;
    put.rows.push_back(problem_entry(std::move(changed)));
  }
  for (const auto& [id, one] : leading_->seen)
    if (one.is_confirmed && !stored_open.contains(id)) put.rows.push_back(problem_entry(one.problem));
  put.rows.resize(std::min(put.rows.size(), max_problems_written));
  if (!put.rows.empty()) write(turn, std::move(put));
  if (!gone.rows.empty()) write(turn, std::move(gone));
}

// The next scan repeats a write that was refused.
void ProblemWatch::write(Turn& turn, state::Command command) {
  server_.ask<server::Committed>(turn, leading_->scan, parts::Wait::without_limit("a Raft commit"),
                                 server::WriteRequested{{}, std::make_shared<const state::Command>(std::move(command))},
                                 [this](Turn& later, OrRefused<server::Committed>& done) {
                                   if (done) post(later);
                                 });
}

void ProblemWatch::post(Turn& turn) {
  const core::telemetry::Config& config = config_.telemetry;
  if (config.problem_webhook_url.empty() || leading_->webhook.has_open() || leading_->post_at > turn.now.instant)
    return;
  ProblemRows due = rows();
  std::erase_if(leading_->delivered,
                [&](const auto& one) { return server_->state().row<state::AnnouncedProblems>(one.first) == nullptr; });
  std::erase_if(due, [&](const auto& row) { return is_delivered(*row); });
  if (due.empty()) return;
  std::ranges::stable_sort(due, {},
                           [](const auto& row) { return std::pair(row->resolved_at.is_set(), !row->critical); });
  due.resize(std::min(due.size(), max_problems_posted));
  world::CallHttp call{.method = "POST",
                       .url = config.problem_webhook_url,
                       .headers = {{"Content-Type", {"application/json"}}},
                       .body = webhook_body(config_.region, due),
                       .timeout = webhook_timeout,
                       .answer_limit = 1024,
                       .to_service = true};
  if (!config.problem_webhook_token.empty()) call.headers["Authorization"] = {"Bearer " + config.problem_webhook_token};
  ask(turn, leading_->webhook, std::move(call), 2 * webhook_timeout,
      [this, due](Turn& later, const world::HttpAnswered& answer) {
        const Duration interval = config_.telemetry.problem_interval;
        if (answer.status / 100 == 2) {
          for (const auto& row : due) leading_->delivered[row->id] = row->modify_index;
          leading_->failed_posts = 0;
          leading_->post_at = later.now.instant + intervals_between_posts * interval;
          return;
        }
        const base::Backoff backoff{interval, max_intervals_between_retries * interval};
        leading_->post_at = later.now.instant + backoff.after(leading_->failed_posts++);
        // The path of a webhook's URL is often its secret.
        std::string error = answer.error.empty() ? fmt::format("status {}", answer.status) : answer.error;
        const std::string& url = config_.telemetry.problem_webhook_url;
        if (const std::size_t at = error.find(url); at != std::string::npos)
          error.replace(at, url.size(), "<redacted>");
        later.log(world::LogLevel::warn, "nomad", "the problem webhook failed, and will be retried",
                  {{"error", error}});
      });
}

void ProblemWatch::add_metrics(Now /*now*/, std::vector<base::Metric>& out) const {
  if (!leading_ || !leading_->last) return;
  const auto add = [&](const char* name, auto value, base::Metric::Labels labels) {
    out.push_back(base::Metric::gauge_of(name, static_cast<double>(value), std::move(labels)));
  };
  add("nomad.problems.critical", leading_->last->critical, {});
  add("nomad.problems.warning", leading_->last->warnings, {});
  add("nomad.problems.webhook_failures", leading_->failed_posts, {});
  for (const auto& [namespace_, job] : leading_->last->jobs_down)
    add("nomad.problems.job_down", 1, {{"namespace", namespace_}, {"job", job}});
  std::map<base::Metric::Labels, int> open;
  for (const auto& [id, one] : leading_->seen)
    if (const model::AnnouncedProblem& problem = one.problem; one.is_confirmed)
      ++open[{{"kind", problem.kind},
              {"severity", problem.critical ? "critical" : "warning"},
              {"namespace", problem.namespace_},
              {"job", problem.job_id},
              {"machine", problem.machine}}];
  for (const auto& [labels, count] : open) add("nomad.problems.open", count, labels);
}

}  // namespace core::agent

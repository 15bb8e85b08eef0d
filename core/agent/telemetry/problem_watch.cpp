#include "core/agent/telemetry/problem_watch.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "core/agent/world_calls.hpp"
#include "core/model/machine_warnings.hpp"

namespace core::agent {
namespace {

constexpr int misses_to_resolve = 4;
constexpr std::size_t max_open_problems = 1000;
constexpr std::size_t max_resolved_problems = 500;  // that wait for the webhook
constexpr std::size_t max_problems_written = 200;   // after one scan
constexpr int scans_between_heartbeats = 4;
constexpr int heartbeat_failures_to_warn = 3;

state::SnapshotEntry problem_entry(model::AnnouncedProblem row) {
  return {state::AnnouncedProblemRecord{std::make_shared<const model::AnnouncedProblem>(std::move(row))}};
}

}  // namespace

bool ProblemWatch::settle(Turn& turn) {
  const bool is_wanted = config_.telemetry.problem_interval != Duration{} && server_ && server_->is_established();
  if (is_wanted == (leading_ != nullptr)) return false;
  if (is_wanted)
    leading_ = std::make_unique<Leading>(config_, table_, turn.now.instant);
  else
    leading_.reset();
  return update_warnings(turn);
}

void ProblemWatch::wake(Turn& turn) {
  if (!leading_) return;
  if (leading_->sender.deadline() <= turn.now.instant) post(turn);
  if (leading_->scan_at <= turn.now.instant) scan(turn);
}

void ProblemWatch::scan(Turn& turn) {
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
        const auto view = later.view();
        use(view->telemetry());
        const bool has_webhook = !view->telemetry().problem_webhook_url.empty();
        // The first row ends the chance to roll back an upgrade, so the cluster does not take that step unasked.
        if (server_->state().keeps_history() || has_webhook) store(later, has_webhook);
        post(later);
        beat(later);
      });
}

// A reload may have changed the settings.
void ProblemWatch::use(const core::telemetry::Config& settings) {
  if (leading_->sender.use(
          {settings.problem_webhook_url, settings.problem_webhook_token, settings.problem_webhook_format}))
    leading_->post.cancel_all();
  if (settings.problem_heartbeat_url == leading_->heartbeat.url) return;
  leading_->heartbeat = {settings.problem_heartbeat_url};
  leading_->beat.cancel_all();
}

webhook::Rows ProblemWatch::rows() const {
  webhook::Rows out;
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

void ProblemWatch::store(Turn& turn, bool has_webhook) {
  const webhook::Sender& sender = leading_->sender;
  state::PutRows put{.time = turn.now.wall};
  state::DeleteRows gone{.time = turn.now.wall};
  const auto is_open = [&](const std::string& id) {
    return leading_->seen.contains(id) && leading_->seen.at(id).is_confirmed;
  };
  std::set<std::string> stored_open;
  std::size_t resolved = 0;
  for (const auto& row : rows()) {
    if (row->resolved_at.is_set()) {
      const bool is_done = !has_webhook || sender.is_delivered(*row) || ++resolved > max_resolved_problems;
      if (is_done && !is_open(row->id)) gone.rows.push_back(problem_entry({.id = row->id}));
      continue;
    }
    stored_open.insert(row->id);
    if (is_open(row->id) && sender.is_delivered(*row) == row->delivered) continue;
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
  if (auto call = leading_->sender.take_due(turn.now, rows()))
    ask(turn, leading_->post, std::move(*call), 2 * webhook::request_timeout,
        [this](Turn& later, const world::HttpAnswered& answer) {
          if (const auto error = leading_->sender.answered(later.now, answer))
            later.log(world::LogLevel::warn, "nomad", "the problem webhook failed, and will be retried",
                      {{"error", *error}});
          update_warnings(later);
        });
  update_warnings(turn);
}

void ProblemWatch::beat(Turn& turn) {
  Heartbeat& heartbeat = leading_->heartbeat;
  if (heartbeat.url.empty() || leading_->beat.has_open() || !leading_->sender.warning().empty()) return;
  if (heartbeat.scans_to_skip > 0) {
    --heartbeat.scans_to_skip;
    return;
  }
  ask(turn, leading_->beat, webhook::heartbeat_request(heartbeat.url), 2 * webhook::request_timeout,
      [this, &heartbeat](Turn& later, const world::HttpAnswered& answer) {
        if (webhook::verdict_of(answer) == webhook::Verdict::accepted) {
          heartbeat = {heartbeat.url, scans_between_heartbeats - 1};
        } else if (++heartbeat.failures == heartbeat_failures_to_warn) {
          heartbeat.warning = webhook::failure_text(answer, {heartbeat.url});
          later.log(world::LogLevel::warn, "nomad", "the heartbeat failed, and will be retried",
                    {{"error", heartbeat.warning}});
        }
        update_warnings(later);
      });
}

bool ProblemWatch::update_warnings(Turn& turn) {
  namespace key = model::machine_warning;
  bool has_changed = false;
  for (const auto& [name, text] : {std::pair{key::webhook_fails, leading_ ? leading_->sender.warning() : ""},
                                   {key::heartbeat_fails, leading_ ? leading_->heartbeat.warning : ""}}) {
    if (std::exchange(warnings_[name], text) == text) continue;
    turn.notify(WarningChanged{name, text});
    has_changed = true;
  }
  return has_changed;
}

void ProblemWatch::add_metrics(Now /*now*/, std::vector<base::Metric>& out) const {
  if (!leading_ || !leading_->last) return;
  const auto add = [&](const char* name, auto value, base::Metric::Labels labels) {
    out.push_back(base::Metric::gauge_of(name, static_cast<double>(value), std::move(labels)));
  };
  add("nomad.problems.critical", leading_->last->critical, {});
  add("nomad.problems.warning", leading_->last->warnings, {});
  add("nomad.problems.webhook_failures", leading_->sender.failures_in_a_row(), {});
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

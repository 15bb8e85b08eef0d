#include "core/webhook/sender.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>

#include "core/base/backoff.hpp"
#include "core/base/check.hpp"

namespace core::webhook {
namespace {

constexpr std::size_t max_problems_posted = 200;
constexpr int max_intervals_between_retries = 32;
constexpr Duration min_alert_lifetime = 1h;
constexpr Duration refused_end_lifetime = 24h;

}  // namespace

bool Sender::use(const Receiver& receiver) {
  if (receiver == link_.receiver) return false;
  link_ = {receiver};
  return true;
}

bool Sender::is_delivered(const model::AnnouncedProblem& row) const {
  const auto found = delivered_.find(row.id);
  return row.delivered || (found != delivered_.end() && found->second == row.modify_index);
}

std::string Sender::warning() const {
  const bool refuses_one = std::ranges::any_of(link_.refused, [](const auto& one) { return one.second.times >= 2; });
  return link_.is_down || refuses_one ? link_.error : "";
}

Duration Sender::retry_delay(int earlier_retries) const {
  return base::Backoff{interval_, max_intervals_between_retries * interval_}.after(earlier_retries);
}

void Sender::forget_all_but(const Rows& rows) {
  std::set<std::string_view> ids;
  for (const auto& row : rows) ids.insert(row->id);
  const auto is_gone = [&](const auto& one) { return !ids.contains(one.first); };
  std::erase_if(delivered_, is_gone);
  std::erase_if(link_.refused, is_gone);
  std::erase_if(link_.repeat_at, is_gone);
}

Rows Sender::due_of(Instant now, Rows rows) const {
  enum class Turn { second_try, news, repeat, refused, not_due };
  const bool needs_repeats = format_of(link_.receiver).needs_repeats;
  const auto turn_of = [&](const model::AnnouncedProblem& row) -> std::pair<Turn, Instant> {
    if (const auto found = link_.refused.find(row.id); found != link_.refused.end()) {
      if (found->second.is_brief_next()) return {Turn::second_try, {}};
      return {found->second.retry_at <= now ? Turn::refused : Turn::not_due, found->second.retry_at};
    }
    if (!is_delivered(row)) return {Turn::news, {}};
    if (!needs_repeats || row.resolved_at.is_set()) return {Turn::not_due, {}};
    const auto found = link_.repeat_at.find(row.id);
    const Instant at = found != link_.repeat_at.end() ? found->second : Instant{};
    return {at <= now ? Turn::repeat : Turn::not_due, at};
  };
  std::erase_if(rows, [&](const auto& row) { return turn_of(*row).first == Turn::not_due; });
  std::ranges::stable_sort(rows, {}, [&](const auto& row) {
    return std::tuple(turn_of(*row), row->resolved_at.is_set(), !row->critical, std::string_view(row->cause_id),
                      std::string_view(row->title));
  });
  return rows;
}

Rendered Sender::render(WallTime now, std::span<const model::AnnouncedProblem> problems) const {
  return format_of(link_.receiver).render({region_, problems, now + std::max(min_alert_lifetime, 4 * long_pause())});
}

std::size_t Sender::count_that_fits(WallTime now, std::span<const model::AnnouncedProblem> problems) const {
  const std::size_t max_bytes = link_.max_bytes.value_or(format_of(link_.receiver).max_body_bytes);
  std::size_t fits = 1;
  for (std::size_t too_many = problems.size() + 1; too_many - fits > 1;) {
    const std::size_t count = (fits + too_many) / 2;
    const Rendered rendered = render(now, problems.first(count));
    (rendered.body.size() <= max_bytes && rendered.text_bytes <= max_text_bytes ? fits : too_many) = count;
  }
  return fits;
}

std::optional<world::CallHttp> Sender::take_due(Now now, const Rows& rows) {
  if (link_.receiver.url.empty() || link_.open || link_.send_at > now.instant) return std::nullopt;
  link_.wake_at = Instant::never();
  forget_all_but(rows);
  const Rows due = due_of(now.instant, rows);
  if (due.empty()) {
    link_.max_bytes.reset();
    link_.is_down = false;
    return std::nullopt;
  }
  std::vector problems{*due.front()};
  if (const auto refused = link_.refused.find(due.front()->id); refused == link_.refused.end()) {
    for (std::size_t at = 1; at < std::min(due.size(), max_problems_posted) && !link_.refused.contains(due[at]->id);
         ++at)
      problems.push_back(*due[at]);
    problems.resize(count_that_fits(now.wall, problems));
  } else if (refused->second.is_brief_next()) {
    problems.front().cause = problems.front().advice = "";
  }
  Rendered rendered = render(now.wall, problems);
  const bool has_rest = problems.size() < due.size();
  link_.open = Request{std::move(problems), rendered.body.size(), has_rest};
  return post_request(link_.receiver, std::move(rendered));
}

std::optional<std::string> Sender::answered(Now now, const world::HttpAnswered& answer) {
  check(link_.open.has_value(), "a response belongs to the open request");
  const Request request = *std::exchange(link_.open, std::nullopt);
  const Verdict verdict = verdict_of(answer);
  if (verdict == Verdict::accepted) {
    link_.send_at = link_.wake_at = now.instant + on_accepted(now.instant, request);
    return std::nullopt;
  }
  ++link_.failures;
  std::string error = failure_text(answer, link_.receiver);
  // The warning is spread by gossip, so it does not follow each request ID in an error page.
  const std::pair kind(answer.status, answer.code);
  if (std::exchange(link_.error_kind, kind) != kind || warning().empty()) link_.error = error;
  const Duration delay = verdict == Verdict::refused ? on_refused(now, request) : on_unavailable();
  const Duration asked_for = retry_after(answer, now.wall);
  link_.is_down = link_.is_down || asked_for > long_pause();
  link_.send_at = link_.wake_at = now.instant + std::max(delay, asked_for);
  return error;
}

Duration Sender::on_accepted(Instant now, const Request& request) {
  link_.failures = 0;
  link_.is_down = false;
  // If it takes the very request that it refused before, the body was not the reason.
  const auto refused = link_.refused.find(request.problems.front().id);
  if (refused != link_.refused.end() && !refused->second.is_brief_next()) link_.refused.clear();
  for (const model::AnnouncedProblem& problem : request.problems) {
    delivered_[problem.id] = problem.modify_index;
    link_.repeat_at[problem.id] = now + long_pause();
    link_.refused.erase(problem.id);
  }
  // The long pause collects problems for people. Alertmanager does that itself.
  return request.has_rest || format_of(link_.receiver).needs_repeats ? short_pause() : long_pause();
}

Duration Sender::on_refused(Now now, const Request& request) {
  if (request.problems.size() > 1) {
    link_.max_bytes = request.bytes / 2;
    return short_pause();
  }
  link_.max_bytes.reset();
  const model::AnnouncedProblem& problem = request.problems.front();
  Refused& refused = link_.refused[problem.id];
  ++refused.times;
  if (refused.is_brief_next()) return short_pause();
  refused.retry_at = now.instant + retry_delay(refused.times / 2);
  if (problem.resolved_at.is_set() && now.wall - problem.resolved_at > refused_end_lifetime) {
    delivered_[problem.id] = problem.modify_index;
    link_.refused.erase(problem.id);
  }
  return interval_;
}

Duration Sender::on_unavailable() {
  link_.is_down = link_.is_down || link_.failures >= 2;
  return retry_delay(link_.failures - 1);
}

}  // namespace core::webhook

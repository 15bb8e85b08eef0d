#include "core/agent/requests/blocking.hpp"

#include <algorithm>
#include <string_view>

#include "core/state/watch.hpp"

namespace core::agent {
namespace {

// Does a row that changed concern a watcher of `on`? A key that ends in '*' stands for all that start so.
bool concerns(const state::Touched& row, const state::Touched& on) {
  if (row.table != on.table) return false;
  if (row == state::watch::any_row(row.table)) return true;
  if (!on.key.ends_with('*')) return row.key == on.key;
  return std::string_view(row.key).starts_with(std::string_view(on.key).substr(0, on.key.size() - 1));
}

}  // namespace

bool reads_any(const std::vector<state::Touched>& on, const std::vector<state::Touched>& rows) {
  return std::ranges::any_of(rows, [&](const state::Touched& row) {
    return std::ranges::any_of(on, [&](const state::Touched& watched) { return concerns(row, watched); });
  });
}

void Blocking::add(ApiRequest request, std::vector<state::Touched> on, Instant until) {
  ends_.emplace(until, ++last_);
  waiting_.emplace(last_, Waiting{std::move(request), std::move(on), until});
}

std::vector<ApiRequest> Blocking::take_touched(const std::vector<state::Touched>& rows) {
  std::vector<ApiRequest> out;
  for (auto at = waiting_.begin(); at != waiting_.end();) {
    if (!reads_any(at->second.on, rows)) {
      ++at;
      continue;
    }
    out.push_back(std::move(at->second.request));
    at = erase(at);
  }
  return out;
}

std::vector<ApiRequest> Blocking::take_over(Instant now) {
  std::vector<ApiRequest> out;
  while (!ends_.empty() && ends_.begin()->first <= now) {
    const auto one = waiting_.find(ends_.begin()->second);
    out.push_back(std::move(one->second.request));
    erase(one);
  }
  return out;
}

void Blocking::cancel(const CallersLeft& left) {
  for (auto at = waiting_.begin(); at != waiting_.end();)
    at = left.includes(at->second.request.caller) ? erase(at) : std::next(at);
}

Blocking::Waits::iterator Blocking::erase(Waits::iterator one) {
  ends_.erase({one->second.until, one->first});
  return waiting_.erase(one);
}

void BlockingQueries::on(Turn& turn, const Routed<api::Wait>& routed) {
  if (waiting_.full()) return replies_.fail(turn, routed.request.caller, 429, "too many blocking queries");
  routed.request.request.verified = false;  // by the time it is answered, another may lead
  waiting_.add(std::move(routed.request), std::move(routed.what.on), routed.what.until);
}

void BlockingQueries::on(Turn& turn, const RowsChanged& changed) {
  for (ApiRequest& request : waiting_.take_touched(changed.rows)) turn.route(std::move(request));
}

void BlockingQueries::wake(Turn& turn) {
  for (ApiRequest& request : waiting_.take_over(turn.now.instant)) turn.route(std::move(request), true);
}

}  // namespace core::agent

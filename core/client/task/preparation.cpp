#include "core/client/task/preparation.hpp"

#include <algorithm>
#include <span>

#include <fmt/format.h>

namespace core::client {
namespace {

bool is_step_done(const StepNews& news) { return base::holds_alternative<StepDone>(news); }
bool is_step_failure(const StepNews& news) { return base::holds_alternative<StepFailed>(news); }

}  // namespace

// Creates the steps that the task needs but does not have yet. An in-place update can require a new step, for example a
// Consul login for a service. Existing steps keep their state.
void Preparation::add_missing_steps(const StepTurn& turn) {
  auto next = steps_.begin();
  for (const StepRow& row : step_rows()) {
    if (next != steps_.end() && next->row == &row) {
      ++next;
      continue;
    }
    const bool is_for_all = row.wanted_by_all != nullptr && row.wanted_by_all(turn.config);
    if (!is_for_all && !row.wanted(turn.place.group, turn.place.task)) continue;
    const std::string prefix = fmt::format("{}:", row.name);
    StoredStep own;
    for (const std::string& one : stored_)
      if (one.starts_with(prefix)) own.insert(one.substr(prefix.size()));
    next = steps_.insert(next, Entry{&row, row.make(own)}) + 1;
  }
  check(!steps_.empty(), "every task has the API socket step");
  stored_.clear();
}

void Preparation::begin(StepTurn& turn) {
  add_missing_steps(turn);
  to_resume_.reset();
  at_ = 0;
  step_began_ = turn.now.instant;
  steps_.front().step->begin(turn);
  go_on(turn);
}

void Preparation::prefetch(StepTurn& turn, bool is_awaited) {
  add_missing_steps(turn);
  for (const Entry& entry : steps_) entry.step->prefetch(turn, is_awaited);
}

void Preparation::count_step(const StepTurn& turn, bool failed) {
  StepCount& count = turn.counts[steps_[*at_].row->name];
  count.elapsed.add(turn.now.instant - std::exchange(step_began_, turn.now.instant));
  if (failed) ++count.failures;
}

void Preparation::go_on(StepTurn& turn) {
  if (to_resume_) return resume(turn);
  while (at_) {
    if (std::ranges::any_of(turn.news, is_step_failure)) {
      count_step(turn, true);
      at_.reset();
      return;
    }
    const auto done = std::ranges::find_if(turn.news, is_step_done);
    if (done == turn.news.end()) return;
    count_step(turn, false);
    if (++*at_ == steps_.size()) return at_.reset();
    turn.news.erase(done);
    steps_[*at_].step->begin(turn);
  }
}

void Preparation::input_changed(StepTurn& turn, StepInput input) {
  for (const Entry& entry : steps_) entry.step->input_changed(turn, input);
  go_on(turn);
}

void Preparation::wake(StepTurn& turn) {
  for (const Entry& entry : steps_)
    if (entry.step->deadline() <= turn.now.instant) entry.step->wake(turn);
  go_on(turn);
}

void Preparation::started(StepTurn& turn) {
  if (steps_.empty()) {
    add_missing_steps(turn);
    to_resume_ = 0;
    return resume(turn);
  }
  for (const Entry& entry : std::span(steps_).first(to_resume_.value_or(steps_.size()))) entry.step->started(turn);
}

void Preparation::resume(StepTurn& turn) {
  const std::size_t first = *to_resume_;
  std::size_t next = first;
  turn.task_runs = true;
  for (; next < steps_.size() && (next == 0 || !steps_[next - 1].step->holds_later_steps()); ++next)
    if (steps_[next].row->span == StepSpan::whole_run) steps_[next].step->begin(turn);
  std::erase_if(turn.news, is_step_done);  // a running task must not be started again
  to_resume_ = next < steps_.size() ? std::optional(next) : std::nullopt;
  for (std::size_t place = first; place < next; ++place) steps_[place].step->started(turn);
}

void Preparation::stop(StepTurn& turn) {
  to_resume_.reset();
  at_.reset();
  for (const Entry& entry : steps_) entry.step->stop(turn);
}

Instant Preparation::deadline() const {
  Instant earliest = Instant::never();
  for (const Entry& entry : steps_) earliest = std::min(earliest, entry.step->deadline());
  return earliest;
}

bool Preparation::has_outdated_file() const {
  return std::ranges::any_of(steps_, [](const Entry& entry) { return entry.step->has_outdated_file(); });
}

StoredStep Preparation::stored() const {
  StoredStep out = stored_;
  for (const Entry& entry : steps_)
    for (const std::string& one : entry.step->stored()) out.insert(fmt::format("{}:{}", entry.row->name, one));
  return out;
}

}  // namespace core::client

#include "core/client/task/preparation.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace core::client {

void Preparation::make_steps(const StepTurn& turn) {
  if (std::exchange(made_, true)) return;
  for (const StepRow& row : step_rows()) {
    if (!row.wanted(turn.place.group, turn.place.task)) continue;
    parts_.push_back({row.name, row.make()});
    const std::string own = fmt::format("{}:", row.name);
    std::set<std::string> kept;
    for (const std::string& one : kept_)
      if (one.starts_with(own)) kept.insert(one.substr(own.size()));
    parts_.back().step->restore(kept);
  }
  kept_.clear();
}

void Preparation::begin(StepTurn& turn) {
  make_steps(turn);
  if (parts_.empty()) {
    turn.news.emplace_back(StepDone{});
    return;
  }
  at_ = 0;
  step_began_ = turn.now.instant;
  const std::size_t from = turn.news.size();
  parts_.front().step->begin(turn);
  go_on(turn, from);
}

void Preparation::count_step(const StepTurn& turn, bool failed) {
  if (turn.counts == nullptr) return;
  StepCount& count = (*turn.counts)[parts_[*at_].name];
  count.elapsed.add(turn.now.instant - std::exchange(step_began_, turn.now.instant));
  if (failed) ++count.failures;
}

void Preparation::go_on(StepTurn& turn, std::size_t from) {
  while (at_) {
    const auto news = std::span(turn.news).subspan(from);
    if (std::ranges::any_of(news, [](const StepNews& one) { return std::holds_alternative<StepFailed>(one); })) {
      count_step(turn, true);
      at_.reset();
      return;
    }
    const auto done =
        std::ranges::find_if(news, [](const StepNews& one) { return std::holds_alternative<StepDone>(one); });
    if (done == news.end()) return;
    count_step(turn, false);
    if (++*at_ == parts_.size()) {
      at_.reset();
      return;
    }
    turn.news.erase(turn.news.begin() + static_cast<std::ptrdiff_t>(from) + (done - news.begin()));
    from = turn.news.size();
    parts_[*at_].step->begin(turn);
  }
}

void Preparation::handle(StepTurn& turn, const WorkAnswer& answer) {
  const std::size_t from = turn.news.size();
  // Tokens are numbered for all: only the step that asked knows this one.
  for (const Part& part : parts_) part.step->handle(turn, answer);
  go_on(turn, from);
}

void Preparation::wake(StepTurn& turn) {
  const std::size_t from = turn.news.size();
  for (const Part& part : parts_)
    if (part.step->deadline() <= turn.now.instant) part.step->wake(turn);
  go_on(turn, from);
}

void Preparation::started(StepTurn& turn) {
  if (!made_) {
    make_steps(turn);
    for (const Part& part : parts_) part.step->resume(turn);
    return;
  }
  for (const Part& part : parts_) part.step->started(turn);
}

void Preparation::stop(StepTurn& turn) {
  at_.reset();
  for (const Part& part : parts_) part.step->stop(turn);
}

Instant Preparation::deadline() const {
  Instant earliest = Instant::never();
  for (const Part& part : parts_) earliest = std::min(earliest, part.step->deadline());
  return earliest;
}

std::set<std::string> Preparation::kept() const {
  std::set<std::string> out = kept_;
  for (const Part& part : parts_)
    for (const std::string& one : part.step->kept()) out.insert(fmt::format("{}:{}", part.name, one));
  return out;
}

}  // namespace core::client

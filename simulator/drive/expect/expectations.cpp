#include "simulator/drive/expect/expectations.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "simulator/drive/expect/measure.hpp"
#include "simulator/rules/judging.hpp"
#include "simulator/worlds/cluster/serving.hpp"

namespace simulator {
namespace {

// What does not show in a leader's state is looked at this often.
constexpr core::Duration condition_interval{50'000'000};

std::string seconds_text(core::Duration at) { return fmt::format("{}s", static_cast<double>(at.count()) / 1e9); }

}  // namespace

Expectations::Expectations(Cluster& cluster, const Scenario& scenario, Happenings& happenings)
    : cluster_(cluster), scenario_(scenario), progress_(scenario.expect.size()), known_(cluster.regions().size()) {
  for (std::size_t i = 0; i < scenario_.expect.size(); ++i) {
    const auto count = [&](const Happening& happening, core::Duration from, std::optional<core::Duration> to) {
      const std::size_t counter = progress_[i].counts.size();
      progress_[i].counts.push_back(0);
      happenings.listen(happening, [this, i, counter, from, to](std::optional<NodeId>) {
        if (within(from, to)) ++progress_[i].counts[counter];
      });
    };
    const auto count_all = [&](const Condition& condition, core::Duration from, std::optional<core::Duration> to) {
      for (const Comparison& comparison : condition.all)
        if (comparison.quantity.kind == Quantity::Kind::count_of) count(comparison.quantity.of, from, to);
    };
    core::base::visit(
        [&]<class T>(const T& one) {
          if constexpr (std::same_as<T, AtTheEnd>) {
            count_all(one.condition, {}, std::nullopt);
          } else if constexpr (std::same_as<T, Always> || std::same_as<T, Never>) {
            count_all(one.condition, one.from, one.to);
            looks_ = true;
          } else if constexpr (std::same_as<T, CountOf>) {
            count(one.happening, one.from, one.to);
            looks_ = true;
          } else if constexpr (std::same_as<T, Logs> || std::same_as<T, NoWarning>) {
            reads_logs_ = true;
          } else if constexpr (std::same_as<T, Eventually>) {
            count_all(one.condition, one.from, std::nullopt);
            looks_ = true;
            if (one.after)
              happenings.listen(*one.after, [this, i](std::optional<NodeId>) { wait_for(i); });
            else
              cluster_.world().at(TrueTime{} + one.from, [this, i] { wait_for(i); });
          }
        },
        scenario_.expect[i].what);
  }
}

bool Expectations::within(core::Duration from, const std::optional<core::Duration>& to) const {
  const core::Duration now = cluster_.world().now() - TrueTime{};
  return now >= from && (!to || now <= *to);
}

void Expectations::wait_for(std::size_t number) {
  const auto& eventually = core::base::get<Eventually>(scenario_.expect[number].what);
  if (!within(eventually.from, std::nullopt) || progress_[number].due) return;
  const TrueTime due = cluster_.world().now() + eventually.within;
  progress_[number].due = due;
  // What happened before does not count.
  std::fill(progress_[number].counts.begin(), progress_[number].counts.end(), 0);
  cluster_.world().at(due, [this, number, due] {
    if (progress_[number].due == due) is_due(number);
  });
}

void Expectations::is_due(std::size_t number) {
  const auto& eventually = core::base::get<Eventually>(scenario_.expect[number].what);
  look_at(scenario_.expect[number], progress_[number]);
  if (progress_[number].due)
    fall(scenario_.expect[number], fmt::format("condition not met within {}: {}", seconds_text(eventually.within),
                                               shown(eventually.condition, progress_[number])));
}

void Expectations::fall(std::string what) {
  if (!fallen_) fallen_ = std::move(what);
}

void Expectations::fall(const Expectation& expectation, const std::string& what) {
  const auto entry = static_cast<std::size_t>(&expectation - scenario_.expect.data());
  if (judged_ && !judged_->contains(entry)) return;
  if (!fallen_) fallen_entry_ = entry;
  fall(fmt::format("{}: {}", scenario_.line_of(expectation.place), what));
}

void Expectations::read(NodeId node, const core::world::Logged& logged) {
  std::string line = fmt::format("{}: {}", logged.module, logged.message);
  for (const core::world::LogField& field : logged.fields) line += fmt::format(" {}={}", field.key, field.value);
  const auto is_in_line = [&](const std::string& text) { return line.contains(text); };
  for (std::size_t i = 0; i < scenario_.expect.size(); ++i) {
    const Expectation& expectation = scenario_.expect[i];
    if (const auto* logs = core::base::get_if<Logs>(&expectation.what); logs != nullptr && is_in_line(logs->text))
      progress_[i].is_logged = true;
    const auto* const quiet = core::base::get_if<NoWarning>(&expectation.what);
    if (quiet != nullptr && logged.level >= core::world::LogLevel::warn && within(quiet->from, quiet->to) &&
        std::ranges::none_of(quiet->except, is_in_line))
      fall(expectation, fmt::format("{} logs \"{}\"", cluster_.name(node), line));
  }
}

void Expectations::handled(NodeId node, TrueTime at, const core::world::Event&, const core::world::Effects& effects) {
  if (reads_logs_)
    for (const core::world::Effect& effect : effects)
      if (const auto* logged = core::base::get_if<core::world::Logged>(&effect)) read(node, *logged);
  if (!looks_) return;
  const core::server::Server* const server = cluster_.server(node);
  core::state::State& known = known_[cluster_.region_of(node)];
  const bool changed = server != nullptr && server->raft() != nullptr && server->state().index() > known.index();
  if (!changed && at < looked_ + condition_interval) return;
  if (changed) known = server->state();
  looked_ = at;
  look();
}

void Expectations::look() {
  for (std::size_t i = 0; i < scenario_.expect.size() && !fallen_; ++i) look_at(scenario_.expect[i], progress_[i]);
}

void Expectations::look_at(const Expectation& expectation, Progress& progress) {
  core::base::visit(
      [&]<class T>(const T& one) {
        if constexpr (std::same_as<T, Always> || std::same_as<T, Never>) {
          constexpr bool wanted = std::same_as<T, Always>;
          if (!within(one.from, one.to)) return;
          const auto now = holds_now(one.condition, progress);
          if (now && *now != wanted)
            fall(expectation,
                 fmt::format("{}: {}", wanted ? "`always` condition was false" : "`never` condition was true",
                             shown(one.condition, progress)));
        } else if constexpr (std::same_as<T, Eventually>) {
          if (progress.due && holds_now(one.condition, progress).value_or(false)) progress.due.reset();
        } else if constexpr (std::same_as<T, CountOf>) {
          if (progress.counts[0] > one.is.high)
            fall(expectation, fmt::format("{} happened {} times, expected at most {}", happening_text(one.happening),
                                          progress.counts[0], one.is.high));
        }
      },
      expectation.what);
}

std::optional<std::uint64_t> Expectations::value_of(const Quantity& quantity) const {
  if (!looks_ || (quantity.kind != Quantity::Kind::job_running && quantity.kind != Quantity::Kind::job_serving))
    return measure(quantity, cluster_);
  const core::state::State& known = known_[cluster_.region(quantity.region)];
  const std::uint64_t index =
      std::max(known.table_index(core::state::Table::allocs), known.table_index(core::state::Table::nodes));
  Counted& last = counted_[&quantity];
  const bool is_current = last.value && last.index == index && !may_have_changed(cluster_, last.at);
  last = {is_current ? last.value : measure_on_hosts(quantity, cluster_, known), index, cluster_.world().now()};
  return last.value;
}

std::optional<bool> Expectations::holds_now(const Condition& condition, const Progress& progress) const {
  std::size_t counter = 0;
  bool known = true;
  for (const Comparison& comparison : condition.all) {
    const bool counts = comparison.quantity.kind == Quantity::Kind::count_of;
    const auto value = counts ? std::optional(progress.counts[counter++]) : value_of(comparison.quantity);
    if (!value)
      known = false;
    else if (!judged(holds(comparison, *value), "EXPECT"))
      return false;
  }
  return known ? std::optional(true) : std::nullopt;
}

std::string Expectations::shown(const Condition& condition, const Progress& progress) const {
  std::size_t counter = 0;
  std::string values;
  for (const Comparison& comparison : condition.all) {
    const bool counts = comparison.quantity.kind == Quantity::Kind::count_of;
    const auto value = counts ? std::optional(progress.counts[counter++]) : value_of(comparison.quantity);
    values += fmt::format("{}{} is {}", values.empty() ? "" : ", ", quantity_text(comparison.quantity),
                          value ? std::to_string(*value) : "unknown");
  }
  return fmt::format("{} ({})", condition.text, values);
}

std::optional<std::string> Expectations::wrong_at_the_end(const Expectation& expectation,
                                                          const Progress& progress) const {
  const std::string line = scenario_.line_of(expectation.place);
  if (const auto* end = core::base::get_if<AtTheEnd>(&expectation.what)) {
    if (!holds_now(end->condition, progress).value_or(false))
      return fmt::format("{}: condition not met at the end: {}", line, shown(end->condition, progress));
  } else if (const auto* eventually = core::base::get_if<Eventually>(&expectation.what)) {
    const bool begins_later = !eventually->after && !within(eventually->from, std::nullopt);
    if (progress.due || begins_later)
      return fmt::format("{}: condition not met yet: {}", line, shown(eventually->condition, progress));
  } else if (const auto* count = core::base::get_if<CountOf>(&expectation.what)) {
    if (progress.counts[0] < count->is.low)
      return fmt::format("{}: {} happened {} times, expected at least {}", line, happening_text(count->happening),
                         progress.counts[0], count->is.low);
  } else if (const auto* logs = core::base::get_if<Logs>(&expectation.what)) {
    if (!progress.is_logged) return fmt::format("{}: no agent has logged \"{}\"", line, logs->text);
  } else if (const auto* visitor = core::base::get_if<VisitorExpected>(&expectation.what)) {
    const Visits visits = visits_ != nullptr ? visits_->at(visitor->visitor) : Visits{};
    const Span allowed = visitor->fails_for.value_or(Span{{}, core::Duration::max()});
    if (!judged(visits.failed < visits.visited && allowed.low <= visits.failed && visits.failed <= allowed.high &&
                    !(visitor->not_after && visits.last_failure > visitor->not_after),
                "EXPECT"))
      return fmt::format("{}: not as expected of the visitor {}: {}", line, visitor->visitor, visits.text());
  } else if (const auto* job = core::base::get_if<JobAtTheEnd>(&expectation.what)) {
    for (const auto& [kind, wanted, word] : {std::tuple{Quantity::Kind::job_running, job->running, "running"},
                                             std::tuple{Quantity::Kind::job_serving, job->serving, "serving"},
                                             std::tuple{Quantity::Kind::job_complete, job->complete, "complete"}}) {
      const auto value = measure({kind, job->job, job->region, {}}, cluster_);
      if (wanted && value != *wanted)
        return fmt::format("{}: job {} has {} {} allocations, expected {}", line, job->job, value.value_or(0), word,
                           *wanted);
    }
  }
  return std::nullopt;
}

std::vector<std::string> Expectations::missing() const {
  std::vector<std::string> out;
  for (auto& [entry, what] : missing_entries()) out.push_back(std::move(what));
  return out;
}

std::map<std::size_t, std::string> Expectations::missing_entries() const {
  std::map<std::size_t, std::string> out;
  for (std::size_t i = 0; i < scenario_.expect.size(); ++i) {
    if (judged_ && !judged_->contains(i)) continue;
    if (auto wrong = wrong_at_the_end(scenario_.expect[i], progress_[i])) out[i] = std::move(*wrong);
  }
  return out;
}

}  // namespace simulator

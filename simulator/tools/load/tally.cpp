#include "simulator/tools/load/tally.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <span>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

namespace simulator::load {
namespace {

constexpr std::size_t max_problems = 64;  // maximum number of distinct messages to count
constexpr std::size_t problems_shown = 5;

double seconds_of(core::Duration time) { return std::chrono::duration<double>(time).count(); }
double seconds_of(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

/// Returns the nearest-rank percentile in milliseconds, or 0 if there are no samples.
double percentile(std::span<const core::Duration> samples, std::size_t percent) {
  if (samples.empty()) return 0;
  std::vector<core::Duration> sorted(samples.begin(), samples.end());
  std::ranges::sort(sorted);
  return seconds_of(sorted[(sorted.size() * percent + 99) / 100 - 1]) * 1e3;
}

boost::json::object counts_of(const Tally& tally, core::Duration elapsed) {
  boost::json::object out;
  out["seconds"] = seconds_of(elapsed);
  out["clients"] = tally.clients;
  out["registered"] = tally.registered;
  out["watching"] = tally.watching;
  out["tasks_started"] = tally.tasks_started;
  out["tasks_running"] = tally.tasks_started - tally.tasks_ended;
  out["heartbeats"] = tally.heartbeats.size();
  out["heartbeats_failed"] = tally.heartbeats_failed;
  out["connections_lost"] = tally.connections_lost;
  out["longest_lag_seconds"] = seconds_of(tally.longest_lag);
  return out;
}

std::vector<std::pair<std::string, std::uint64_t>> commonest_first(const Tally& tally) {
  std::vector<std::pair<std::string, std::uint64_t>> out(tally.problems.begin(), tally.problems.end());
  std::ranges::stable_sort(out, [](const auto& a, const auto& b) { return a.second > b.second; });
  return out;
}

}  // namespace

void Tally::note(const core::world::Logged& line) {
  if (line.level < core::world::LogLevel::warn) return;
  std::string text = line.message;
  for (const core::world::LogField& field : line.fields)
    if (field.key == "error") text += ": " + field.value;
  if (problems.size() < max_problems || problems.contains(text)) ++problems[text];
}

std::string Tally::commonest_problem() const { return problems.empty() ? "" : commonest_first(*this).front().first; }

std::string progress_line(const Tally& tally, core::Duration elapsed, std::size_t first_heartbeat, bool as_json) {
  const auto heartbeats = std::span(tally.heartbeats).subspan(first_heartbeat);
  if (!as_json)
    return fmt::format("{:5.0f} s  {} registered, {} watching, {} tasks running, {} heartbeats{}\n",
                       seconds_of(elapsed), tally.registered, tally.watching, tally.tasks_started - tally.tasks_ended,
                       heartbeats.size(),
                       heartbeats.empty() ? "" : fmt::format(" (p99 {:.1f} ms)", percentile(heartbeats, 99)));
  boost::json::object out = counts_of(tally, elapsed);
  boost::json::array& each = out["heartbeat_us"].emplace_array();
  for (const core::Duration time : heartbeats) each.emplace_back(time.count() / 1000);
  return boost::json::serialize(out) + '\n';
}

std::string summary(const Tally& tally, core::Duration elapsed, bool as_json) {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const double cpu = seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime);
  const long memory_mib = usage.ru_maxrss / 1024;
  const double p50 = percentile(tally.heartbeats, 50);
  const double p99 = percentile(tally.heartbeats, 99);
  const double longest = percentile(tally.heartbeats, 100);
  if (as_json) {
    boost::json::object out = counts_of(tally, elapsed);
    out["heartbeat_p50_ms"] = p50;
    out["heartbeat_p99_ms"] = p99;
    out["heartbeat_max_ms"] = longest;
    out["cpu_seconds"] = cpu;
    out["memory_mib"] = memory_mib;
    boost::json::object& problems = out["problems"].emplace_object();
    for (const auto& [text, count] : tally.problems) problems[text] = count;
    return boost::json::serialize(out) + '\n';
  }
  std::string out = fmt::format("\nclients      {} of {} registered in a run of {:.0f} s; {} connections lost\n",
                                tally.registered, tally.clients, seconds_of(elapsed), tally.connections_lost);
  out += fmt::format("tasks        {} started, {} running\n", tally.tasks_started,
                     tally.tasks_started - tally.tasks_ended);
  out += fmt::format("heartbeats   {} answered, {} failed", tally.heartbeats.size(), tally.heartbeats_failed);
  if (!tally.heartbeats.empty()) out += fmt::format("; p50 {:.1f} ms, p99 {:.1f} ms, max {:.1f} ms", p50, p99, longest);
  out += fmt::format("\nthis process {:.1f} s of CPU, {} MiB, at most {:.1f} s behind real time\n", cpu, memory_mib,
                     seconds_of(tally.longest_lag));
  auto problems = commonest_first(tally);
  problems.resize(std::min(problems.size(), problems_shown));
  for (const auto& [text, count] : problems) out += fmt::format("logged       {} times: {}\n", count, text);
  return out;
}

}  // namespace simulator::load

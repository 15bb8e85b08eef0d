#include "simulator/report/narrator.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "core/base/backoff.hpp"
#include "simulator/report/job_words.hpp"

namespace simulator::report {
namespace {

using EventKind = ClusterEvent::Kind;

bool is_of_plan(EventKind kind) { return kind >= EventKind::placed && kind <= EventKind::stopped; }

// Returns a summary such as "5 allocations placed (2 replacements), 2 allocations stopped".
std::string plan_text(std::map<EventKind, std::uint64_t> counts) {
  std::vector<std::string> parts;
  const std::uint64_t replaced = counts[EventKind::replaced];
  if (const std::uint64_t placed = counts[EventKind::placed] + replaced; placed > 0)
    parts.push_back(sum_text(EventKind::placed, placed, "") +
                    (replaced > 0 ? fmt::format(" ({})", counted(replaced, "replacement")) : ""));
  for (const EventKind kind : {EventKind::updated, EventKind::stopped})
    if (counts[kind] > 0) parts.push_back(sum_text(kind, counts[kind], ""));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string reasons_text(std::vector<std::string> reasons) {
  if (reasons.size() > EventDigest::most_reasons) reasons.back() = "other reasons";
  return fmt::format("{}", fmt::join(reasons, "; "));
}

}  // namespace

void EventDigest::add(io_sim::TrueTime at, const std::string& job, const ClusterEvent& event) {
  if (event.is_of_drain() && !job.empty()) return;
  if (event.is_of_drain() && event.kind != EventKind::drain_started) {
    const auto started = waiting_.find({job, EventKind::drain_started});
    if (started != waiting_.end() && std::ranges::count(started->second.texts, event.text) > 0) {
      tell_sum(at, started->first, started->second);
      waiting_.erase(started);
    }
  }
  // While nodes keep going down, a job recovers again and again.
  const bool recurs = event.kind == EventKind::all_running && waiting_.contains({"", EventKind::node_down});
  if (event.adds_up() || event.is_of_drain() || recurs) {
    const Topic topic{job, is_of_plan(event.kind) ? EventKind::placed : event.kind};
    Sum& sum = waiting_.try_emplace(topic, Sum{.since = at}).first->second;
    sum.counts[event.kind] += event.count;
    const bool has_room = event.is_of_drain() || sum.texts.size() <= most_reasons;
    if (has_room && !event.text.empty() && std::ranges::count(sum.texts, event.text) == 0)
      sum.texts.push_back(event.text);
    due_ = std::min(due_, paces_[topic].next);
    return;
  }
  if (job.empty()) return story_.tell(at, event.text);
  for (auto sum = waiting_.lower_bound({job, EventKind{}}); sum != waiting_.end() && sum->first.first == job;) {
    tell_sum(at, sum->first, sum->second);
    sum = waiting_.erase(sum);
  }
  const bool is_about_job_itself = event.kind == EventKind::version || event.kind == EventKind::stop;
  story_.tell(at, fmt::format("job {}{} {}", job, is_about_job_itself ? "" : ":", event.text));
  if (!is_about_job_itself) return;
  // Reset the delays, so that the first events of a new version are printed immediately.
  for (auto pace = paces_.lower_bound({job, EventKind{}}); pace != paces_.end() && pace->first.first == job;)
    pace = paces_.erase(pace);
}

void EventDigest::tell_due(io_sim::TrueTime at) {
  if (at < due_) return;
  due_ = io_sim::TrueTime::never();
  for (auto sum = waiting_.begin(); sum != waiting_.end();) {
    if (const io_sim::TrueTime next = paces_[sum->first].next; at < next) {
      due_ = std::min(due_, next);
      ++sum;
    } else {
      tell_sum(at, sum->first, sum->second);
      sum = waiting_.erase(sum);
    }
  }
}

void EventDigest::tell_all(io_sim::TrueTime at) {
  for (const auto& [topic, sum] : waiting_) tell_sum(at, topic, sum);
  waiting_.clear();
}

void EventDigest::tell_sum(io_sim::TrueTime at, const Topic& topic, const Sum& sum) {
  const auto& [job, kind] = topic;
  std::string text;
  if (job.empty())
    text = sum_text(kind, sum.texts.size(), list_text(sum.texts));
  else if (kind == EventKind::placed)
    text = fmt::format("job {}: {}", job, plan_text(sum.counts));
  else
    text = fmt::format("job {}: {}", job, sum_text(kind, sum.counts.at(kind), reasons_text(sum.texts)));
  if (at - sum.since >= std::chrono::seconds(1)) text += " since " + time_text(sum.since);
  story_.tell(at, text);
  Pace& pace = paces_[topic];
  const bool keeps_coming = pace.next != io_sim::TrueTime{} && sum.since < pace.next + pace.wait;
  pace.wait = keeps_coming ? core::base::Backoff{shortest_wait, longest_wait}.next(pace.wait) : shortest_wait;
  pace.next = at + pace.wait;
}

void Narrator::handled(NodeId node, TrueTime at, const core::world::Event& event, const core::world::Effects& effects) {
  digest_.tell_due(at);
  if (const auto* ended = core::base::get_if<core::world::PluginEnded>(&event);
      ended != nullptr && !ended->error.empty())
    story_.tell(at, fmt::format("a plugin of {} has ended: {}", cluster_.name(node), ended->error));
  for (const core::world::Effect& effect : effects)
    if (const auto* exited = core::base::get_if<core::world::Exited>(&effect))
      story_.tell(at, fmt::format("the agent of {} exits with code {}{}{}", cluster_.name(node), exited->code,
                                  exited->reason.empty() ? "" : ": ", exited->reason));
  const core::server::Server* const server = cluster_.is_server(node) ? cluster_.server(node) : nullptr;
  if (server == nullptr || server->raft() == nullptr) return;
  const Leadership now{server->raft()->is_leader(), cluster_.world().life(node), server->raft()->term()};
  const Leadership was = std::exchange(leaderships_[node], now);
  if (now.leads && (!was.leads || was.term != now.term || was.life != now.life))
    story_.tell(at, fmt::format("{} is elected leader of term {}", cluster_.name(node), now.term.value));
  if (was.leads && !now.leads && was.life == now.life)
    story_.tell(at, fmt::format("{} is no longer the leader", cluster_.name(node)));
}

void Narrator::tell(TrueTime at, const std::vector<ClusterEvent>& events) {
  for (const ClusterEvent& event : events)
    digest_.add(at, event.job.empty() ? "" : job_label(cluster_, event.region, event.namespace_, event.job), event);
  digest_.tell_due(at);
}

}  // namespace simulator::report

#include "simulator/tools/rehearse/likeness.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <utility>

#include "agent/cli/json.hpp"
#include "agent/config/config.hpp"
#include "core/describe/hash.hpp"
#include "core/model/capacity.hpp"
#include "simulator/tools/rehearse/shapes.hpp"

namespace simulator::rehearse {
namespace {

using core::describe::Hasher;
using JobKey = std::pair<std::string, std::string>;  // namespace and ID

std::string name_of_group(const GroupKey& key) {
  return GroupOutcome{std::get<0>(key), std::get<1>(key), std::get<2>(key)}.name();
}

bool has_word_at(std::string_view text, std::size_t at, std::string_view word) {
  const auto is_in_word = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
  };
  const std::size_t end = at + word.size();
  return text.substr(at).starts_with(word) && (at == 0 || !is_in_word(text[at - 1])) &&
         (end == text.size() || !is_in_word(text[end]));
}

bool has_word(std::string_view text, std::string_view word) {
  for (std::size_t at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1))
    if (has_word_at(text, at, word)) return true;
  return false;
}

template <class Test>
bool any_service(const model::TaskGroup& group, const Test& test) {
  return std::ranges::any_of(group.services, test) || std::ranges::any_of(group.tasks, [&](const model::Task& task) {
           return std::ranges::any_of(task.services, test);
         });
}

bool may_look_up_services(const JobRef& job) {
  const auto looks_up = [](const model::Template& one) {
    return !one.source_path.empty() || one.embedded_tmpl.contains("ervice") || one.embedded_tmpl.contains("connect");
  };
  return std::ranges::any_of(job->task_groups, [&](const model::TaskGroup& group) {
    return any_service(group, [](const model::Service& service) { return !service.connect.is_null(); }) ||
           std::ranges::any_of(group.tasks,
                               [&](const model::Task& task) { return std::ranges::any_of(task.templates, looks_up); });
  });
}

// Returns the jobs that must not be exchanged for others of the same shape.
std::set<JobKey> unique_jobs(const Capture& capture, const Plot& plot) {
  std::set<JobKey> out;
  for (const model::Evaluation& eval : capture.open_evals) out.emplace(eval.namespace_, eval.job_id);
  for (const model::Deployment& deployment : capture.deployments)
    if (deployment.active()) out.emplace(deployment.namespace_, deployment.job_id);
  const bool services_are_used = std::ranges::any_of(capture.jobs, may_look_up_services);
  const auto is_unique = [&](const model::TaskGroup& group) {
    return !group.volumes.empty() || (services_are_used && any_service(group, [](const auto&) { return true; }));
  };
  for (const JobRef& job : capture.jobs) {
    const auto names_it = [&](const Expected& expected) { return has_word(expected.text, job->id); };
    if (job->type != "service" || std::ranges::any_of(job->task_groups, is_unique) ||
        std::ranges::any_of(plot.expectations, names_it))
      out.emplace(job->namespace_, job->id);
  }
  return out;
}

// Returns true if the nodes of a job's instances limit where a replacement may go.
bool keeps_instances_apart(const model::Job& job) {
  const auto has_rule = [](const auto& owner) {
    return std::ranges::any_of(owner.constraints, core::scheduler::looks_at_allocations);
  };
  return has_rule(job) || std::ranges::any_of(job.task_groups, has_rule);
}

// Hashes an allocation's state, its group's position in the job, and its tasks' longest start in whole seconds.
std::uint64_t instance_state(const model::Allocation& alloc, const TaskTimes& times) {
  Hasher hasher;
  const model::Capacity used = model::used_by(alloc.allocated_resources);
  for (const std::int64_t amount : {used.cpu, used.memory_mb, used.disk_mb})
    hasher.add(static_cast<std::uint64_t>(amount));
  hasher.add(static_cast<std::uint64_t>(alloc.client_status));
  hasher.add(core::describe::hash_of(alloc.desired_transition));
  hasher.add(std::uint64_t{alloc.unhealthy_checks.empty()});
  hasher.add(std::uint64_t{alloc.handover.has_value()});
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr) return hasher.value();
  hasher.add(static_cast<std::uint64_t>(group - alloc.job->task_groups.data()));
  for (const model::Task& task : group->tasks) {
    const TaskSamples* const samples = times.find(alloc, task.name);
    const bool is_known = samples != nullptr && !samples->starts.empty();
    hasher.add(is_known ? static_cast<std::uint64_t>(std::ranges::max(samples->starts) / std::chrono::seconds(1)) + 1
                        : 0);
  }
  return hasher.value();
}

// A client's heartbeat TTL is drawn between one and two times the base, and the loss may come at any time within it.
Duration heartbeat_spread(const Capture& capture) {
  const agent::config::AgentConfig usual;
  const boost::json::value settings = capture.server_settings;
  const Duration ttl{agent::cli::number(settings, "MinHeartbeatTTL")};
  const double rate = agent::cli::real(agent::cli::at(settings, "MaxHeartbeatsPerSecond"));
  const std::chrono::duration<double> by_rate{static_cast<double>(capture.nodes.size()) /
                                              (rate > 0 ? rate : usual.server.max_heartbeats_per_second)};
  return 2 * std::max(ttl > Duration{} ? ttl : usual.server.min_heartbeat_ttl,
                      std::chrono::duration_cast<Duration>(by_rate));
}

// Returns the sentences of the outcome that transfer() does not rewrite.
std::vector<std::string> fixed_sentences(const Outcome& outcome) {
  std::vector<std::string> out = outcome.doubts;
  out.insert(out.end(), outcome.assumptions.begin(), outcome.assumptions.end());
  for (const Chain& chain : outcome.chains) out.push_back(chain.text());
  for (const DataLoss& data : outcome.data) out.push_back(data.text());
  for (const GroupOutcome& group : outcome.groups) out.push_back(group.preempted_by);
  return out;
}

}  // namespace

Likeness::Likeness(const Capture& capture, const Replica& replica, const Plot& plot)
    : replica_(replica), heartbeat_spread_(heartbeat_spread(capture)) {
  for (const Expected& expected : plot.expectations)
    if (expected.within) time_limits_.push_back(*expected.within);
  std::map<JobRef, std::uint64_t> shapes;  // keyed by pointer, so iterating would be nondeterministic
  const auto shape_of = [&](const JobRef& job) {
    const auto [found, is_new] = shapes.try_emplace(job);
    return is_new ? found->second = job_shape(*job) : found->second;
  };
  for (const model::Allocation& alloc : capture.allocs) {
    if (alloc.terminal()) continue;
    hosts_[alloc.node_id].instances.push_back(
        {{alloc.namespace_, alloc.job_id, alloc.task_group},
         hash_of_multiset({shape_of(alloc.job), instance_state(alloc, replica.times)})});
  }
  const NodeShapes node_shapes(capture);
  std::map<GroupKey, std::vector<std::uint64_t>> instances_of;
  std::map<JobKey, std::vector<std::uint64_t>> hosts_of;
  for (const model::Node& node : capture.nodes) {
    Host& host = hosts_[node.id];
    std::vector<std::uint64_t> parts{node_shapes.of(node)};
    for (const Instance& instance : host.instances) parts.push_back(instance.signature);
    host.signature = hash_of_multiset(std::move(parts));
    for (const auto& [group, signature] : host.instances) {
      instances_of[group].push_back(hash_of_multiset({signature, static_cast<std::uint64_t>(node.status)}));
      hosts_of[{std::get<0>(group), std::get<1>(group)}].push_back(host.signature);
    }
  }
  const std::set<JobKey> unique = unique_jobs(capture, plot);
  for (const JobRef& job : capture.jobs) {
    const JobKey key{job->namespace_, job->id};
    for (const model::TaskGroup& group : job->task_groups) {
      const GroupKey group_key{job->namespace_, job->id, group.name};
      Hasher hasher;
      hasher.add(shape_of(job));
      hasher.add(hash_of_multiset(instances_of[group_key]));
      if (keeps_instances_apart(*job)) hasher.add(hash_of_multiset(hosts_of[key]));
      if (unique.contains(key)) hasher.add(name_of_group(group_key));
      groups_[group_key] = hasher.value();
    }
  }
}

bool Likeness::is_quiet(const Plot& plot) {
  const Scenario& scenario = plot.scenario;
  return scenario.file.empty() && scenario.timeline.empty() && scenario.nemeses.empty() && scenario.expect.empty() &&
         plot.registrations.empty();
}

Footprint Likeness::footprint(LossScope scope, const Selection& who) const {
  Footprint out;
  std::vector<std::uint64_t> members;
  std::map<GroupKey, std::vector<std::uint64_t>> lost;
  for (const std::size_t number : who) {
    const Member& member = replica_.members[number];
    out.members.push_back(member.name);
    if (member.node == nullptr) {
      members.push_back(member.leads ? 1 : 0);
      continue;
    }
    const Host& host = hosts_.at(member.node->id);
    members.push_back(host.signature);
    for (const Instance& instance : host.instances) lost[instance.group].push_back(instance.signature);
  }
  std::set<std::pair<std::uint64_t, GroupKey>> groups;
  for (auto& [key, parts] : lost) {
    const auto group = groups_.find(key);
    if (group == groups_.end()) continue;  // its job is dead, so the replica does not have it
    parts.push_back(group->second);
    groups.emplace(hash_of_multiset(std::move(parts)), key);
  }
  Hasher hasher;
  hasher.add(static_cast<std::uint64_t>(scope));
  hasher.add(hash_of_multiset(std::move(members)));
  for (const auto& [signature, key] : groups) {
    hasher.add(signature);
    out.groups.push_back(key);
  }
  out.signature = hasher.value();
  return out;
}

bool Likeness::is_close_to_a_time_limit(const Outcome& outcome) const {
  Duration longest{};
  for (const GroupOutcome& group : outcome.groups) longest = std::max(longest, group.below_count_for);
  const Duration margin = heartbeat_spread_ + std::chrono::seconds(1);
  return longest > Duration{} && std::ranges::any_of(time_limits_, [&](Duration limit) {
           return limit < longest + margin && limit > longest - margin;
         });
}

std::optional<Outcome> Likeness::transfer(const Outcome& outcome, const Footprint& from, const Footprint& to) const {
  if (from.groups.size() != to.groups.size() || is_close_to_a_time_limit(outcome)) return std::nullopt;
  std::vector<std::string> changing = from.members;
  std::map<GroupKey, GroupKey> counterparts;
  for (std::size_t i = 0; i < from.groups.size(); ++i) {
    counterparts.emplace(from.groups[i], to.groups[i]);
    if (from.groups[i] != to.groups[i]) changing.push_back(std::get<1>(from.groups[i]));
  }
  for (const std::string& sentence : fixed_sentences(outcome))
    if (std::ranges::any_of(changing, [&](const std::string& name) { return has_word(sentence, name); }))
      return std::nullopt;
  Outcome out = outcome;
  for (GroupOutcome& group : out.groups) {
    const GroupKey key{group.namespace_, group.job, group.group};
    if (const auto counterpart = counterparts.find(key); counterpart != counterparts.end())
      std::tie(group.namespace_, group.job, group.group) = counterpart->second;
    else if (std::ranges::count(to.groups, key) > 0)
      return std::nullopt;
  }
  std::ranges::sort(out.groups, {},
                    [](const GroupOutcome& group) { return std::tie(group.namespace_, group.job, group.group); });
  for (FailedExpectation& failed : out.failed) failed.why = with_groups_of(failed.why, from, to);
  return out;
}

std::string with_groups_of(const std::string& text, const Footprint& from, const Footprint& to) {
  std::vector<std::string> names;
  for (const GroupKey& key : from.groups) names.push_back(name_of_group(key));
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto name = std::ranges::find_if(names, [&](const std::string& one) { return has_word_at(text, at, one); });
    if (name == names.end()) {
      out += text[at++];
      continue;
    }
    out += name_of_group(to.groups.at(static_cast<std::size_t>(name - names.begin())));
    at += name->size();
  }
  return out;
}

}  // namespace simulator::rehearse

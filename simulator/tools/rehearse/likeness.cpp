#include "simulator/tools/rehearse/likeness.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <utility>

#include "core/describe/hash.hpp"
#include "core/model/capacity.hpp"
#include "simulator/tools/rehearse/departures.hpp"
#include "simulator/tools/rehearse/shapes.hpp"

namespace simulator::rehearse {
namespace {

using core::describe::Hasher;
using JobKey = std::pair<std::string, std::string>;  // namespace and ID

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

// Returns the jobs that must not be exchanged for others of the same shape.
std::set<JobKey> unique_jobs(const Capture& capture, const Dependencies& dependencies, const Plot& plot) {
  std::set<JobKey> out = capture.held_jobs;
  for (const auto& [job, fields] : capture.unknown_job_fields) out.insert(job);
  for (const model::Evaluation& eval : capture.open_evals) out.emplace(eval.namespace_, eval.job_id);
  for (const model::Deployment& deployment : capture.deployments)
    if (deployment.active()) out.emplace(deployment.namespace_, deployment.job_id);
  for (const JobRef& job : capture.jobs) {
    const auto is_unique = [&](const model::TaskGroup& group) {
      const GroupKey key{job->namespace_, job->id, group.name};
      const auto may_depend = [&](const auto& other) {
        return other.second.restarts_for_unknown_services || dependencies.between(other.first, key).has_value();
      };
      return !group.volumes.empty() || dependencies.dependents().contains(key) ||
             (dependencies.offers_services(key) && std::ranges::any_of(dependencies.dependents(), may_depend));
    };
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
  for (const auto& [name, task] : alloc.allocated_resources.tasks)
    for (const model::AllocatedDevice& held : task.devices) hasher.add(held.name);
  hasher.add(static_cast<std::uint64_t>(alloc.client_status));
  hasher.add(core::describe::hash_of(alloc.desired_transition));
  hasher.add(std::uint64_t{alloc.unhealthy_checks.empty()});
  hasher.add(std::uint64_t{alloc.handover.has_value()});
  const model::TaskGroup* const group = alloc.job->find_group(alloc.task_group);
  if (group == nullptr) return hasher.value();
  hasher.add(static_cast<std::uint64_t>(group - alloc.job->task_groups.data()));
  for (const model::Task& task : group->tasks) {
    const TaskSamples* const samples = times.find(alloc, task.name);
    if (samples == nullptr) continue;
    for (const auto* const starts : {&samples->starts, &samples->partial_starts})
      hasher.add(starts->empty() ? 0
                                 : static_cast<std::uint64_t>(std::ranges::max(*starts) / std::chrono::seconds(1)) + 1);
    hasher.add(std::uint64_t{samples->includes_checks});
    hasher.add(std::uint64_t{samples->includes_pull});
  }
  return hasher.value();
}

// Returns true if the outcome names a lost machine, or names a job that the other loss does not have in a sentence that
// transfer() cannot rewrite.
bool is_specific(const Outcome& outcome, const Footprint& from, const Footprint& to) {
  if (!outcome.chains.empty() || !outcome.data.empty()) return true;
  std::vector<std::string> names = from.members;
  Footprint nameless = from;
  for (std::size_t i = 0; i < from.groups.size(); ++i) {
    if (from.groups[i] != to.groups[i]) names.push_back(std::get<1>(from.groups[i]));
    nameless.groups[i] = {};
  }
  const auto has_name = [&](const std::string& sentence) {
    const std::string rest = with_groups_of(sentence, from, nameless);
    return std::ranges::any_of(names, [&](const std::string& name) { return has_word(rest, name); });
  };
  return std::ranges::any_of(outcome.doubts, has_name) || std::ranges::any_of(outcome.assumptions, has_name);
}

}  // namespace

Likeness::Likeness(const Capture& capture, const Replica& replica, const Plot& plot) : replica_(replica) {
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
  const std::set<JobKey> unique = unique_jobs(capture, replica.stand_ins.dependencies(), plot);
  for (const JobRef& job : capture.jobs) {
    const JobKey key{job->namespace_, job->id};
    for (const model::TaskGroup& group : job->task_groups) {
      const GroupKey group_key{job->namespace_, job->id, group.name};
      Hasher hasher;
      hasher.add(shape_of(job));
      hasher.add(hash_of_multiset(instances_of[group_key]));
      if (keeps_instances_apart(*job)) hasher.add(hash_of_multiset(hosts_of[key]));
      if (unique.contains(key)) hasher.add(group_name_of(group_key));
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

std::optional<Outcome> Likeness::transfer(const Outcome& outcome, const Footprint& from, const Footprint& to) {
  if (from.groups.size() != to.groups.size() || is_specific(outcome, from, to)) return std::nullopt;
  std::map<GroupKey, GroupKey> counterparts;
  for (std::size_t i = 0; i < from.groups.size(); ++i) counterparts.emplace(from.groups[i], to.groups[i]);
  Outcome out = outcome;
  for (GroupOutcome& group : out.groups) {
    const GroupKey key = group_key_of(group);
    if (const auto counterpart = counterparts.find(key); counterpart != counterparts.end())
      std::tie(group.namespace_, group.job, group.group) = counterpart->second;
    else if (std::ranges::count(to.groups, key) > 0)
      return std::nullopt;
  }
  std::ranges::sort(out.groups, {},
                    [](const GroupOutcome& group) { return std::tie(group.namespace_, group.job, group.group); });
  const auto rename = [&](std::string& sentence) { sentence = with_groups_of(sentence, from, to); };
  for (FailedExpectation& failed : out.failed) rename(failed.why);
  for (DoubtScope& scope : out.doubt_scopes) rename(scope.doubt);
  std::ranges::for_each(out.doubts, rename);
  std::ranges::for_each(out.assumptions, rename);
  return out;
}

std::string with_groups_of(const std::string& text, const Footprint& from, const Footprint& to) {
  std::vector<std::string> names;
  for (const GroupKey& key : from.groups) names.push_back(group_name_of(key));
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto name = std::ranges::find_if(names, [&](const std::string& one) { return has_word_at(text, at, one); });
    if (name == names.end()) {
      out += text[at++];
      continue;
    }
    out += group_name_of(to.groups.at(static_cast<std::size_t>(name - names.begin())));
    at += name->size();
  }
  return out;
}

}  // namespace simulator::rehearse

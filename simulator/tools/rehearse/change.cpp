#include "simulator/tools/rehearse/change.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "core/describe/compare.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/departures.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::size_t first_spare_number = 20'000;  // above those of -add

std::string attribute_of(const Site& site) {
  if (site.scope == LossScope::rack) return fmt::format("${{meta.{}}}", site.rack_key);
  return site.scope == LossScope::datacenter ? "${node.datacenter}" : "${node.unique.id}";
}

model::Constraint distinct_rule(const GroupChange& change, const Site& site) {
  if (site.scope == LossScope::machine && change.most_at_site == 1) return {"", "true", "distinct_hosts"};
  return {attribute_of(site), std::to_string(change.most_at_site), "distinct_property"};
}

bool has_spread(const model::Job& job, const model::TaskGroup& group, const Site& site) {
  return std::ranges::count(job.spreads, attribute_of(site), &model::Spread::attribute) > 0 ||
         std::ranges::count(group.spreads, attribute_of(site), &model::Spread::attribute) > 0;
}

bool is_instance_at(const model::Allocation& alloc, const GroupKey& group, const Site& site) {
  return !alloc.terminal() && site.nodes.contains(alloc.node_id) &&
         std::tie(alloc.namespace_, alloc.job_id, alloc.task_group) == group;
}

std::int64_t instances_to_move(const GroupKey& group, const GroupChange& change, const Site& site,
                               const Capture& capture) {
  if (change.placement == GroupChange::Placement::unchanged) return 0;
  const auto there =
      std::ranges::count_if(capture.allocs, [&](const auto& one) { return is_instance_at(one, group, site); });
  return std::max<std::int64_t>(there - change.most_at_site, 0);
}

// Instructions

std::string location_text(std::string_view kind, const std::string& name) {
  return name.starts_with(new_location) ? fmt::format("a new {}", kind) : fmt::format("{} {}", kind, name);
}

void add_server_instructions(std::vector<std::string>& out, const Change& change, const Site& site,
                             const Capture& capture) {
  const auto where = [&](const std::string& datacenter) {
    if (site.scope == LossScope::datacenter) return location_text("datacenter", datacenter);
    return std::string(site.scope == LossScope::rack ? "a rack without servers" : "");
  };
  for (const std::size_t server : change.replaced_servers)
    out.push_back("replace the dead server " + capture.servers[server].name);
  for (const auto& [server, datacenter] : change.moved_servers)
    out.push_back(fmt::format("move the server {} to {}", capture.servers[server].name,
                              site.scope == LossScope::machine ? "a machine of its own" : where(datacenter)));
  std::map<std::string, std::uint64_t> added;
  for (const std::string& datacenter : change.added_servers) ++added[where(datacenter)];
  for (const auto& [place, count] : added)
    out.push_back(fmt::format("add {}{}{}", counted(count, "server"),
                              place.empty()                                ? ""
                              : count > 1 && site.scope == LossScope::rack ? ", each in "
                                                                           : " in ",
                              place));
}

std::string node_instruction(const SpareNodes& spares, const Site& site) {
  std::string out =
      fmt::format("add {} like {}", counted(static_cast<std::uint64_t>(spares.count), "node"), spares.like.name);
  if (site.scope == LossScope::rack) out += " in " + location_text("rack", spares.like.meta.at(site.rack_key));
  if (site.scope == LossScope::datacenter) out += " in " + location_text("datacenter", spares.like.datacenter);
  return out;
}

void add_group_instructions(std::vector<std::string>& out, const GroupKey& key, const GroupChange& change,
                            const Site& site, const Capture& capture) {
  const std::string name = group_name_of(key);
  if (!change.datacenter.empty()) out.push_back(fmt::format("allow {} in datacenter {}", name, change.datacenter));
  for (const model::Constraint& rule : change.dropped)
    out.push_back(
        fmt::format("remove the constraint \"{} {} {}\" from {}", rule.l_target, rule.operand, rule.r_target, name));
  if (change.count) out.push_back(fmt::format("raise the count of {} to {}", name, *change.count));
  const auto is_spread = [&](const JobRef& job) {
    return job->namespace_ == std::get<0>(key) && job->id == std::get<1>(key) &&
           has_spread(*job, *job->find_group(std::get<2>(key)), site);
  };
  if (change.placement == GroupChange::Placement::spread && std::ranges::none_of(capture.jobs, is_spread))
    out.push_back(fmt::format("add a spread over {} to {}", attribute_of(site), name));
  if (const model::Constraint rule = distinct_rule(change, site); change.placement == GroupChange::Placement::distinct)
    out.push_back(rule.l_target.empty() ? "add distinct_hosts to " + name
                                        : fmt::format("add distinct_property {} with a limit of {} to {}",
                                                      rule.l_target, rule.r_target, name));
  if (const std::int64_t moved = instances_to_move(key, change, site, capture); moved > 0)
    out.push_back(fmt::format("reschedule {} of {}", counted(static_cast<std::uint64_t>(moved), "instance"), name));
  if (change.restarts == GroupChange::Restarts::in_turns)
    out.push_back("set max_parallel = 1 in the templates of " + name);
  if (change.restarts == GroupChange::Restarts::signalled)
    out.push_back(fmt::format("make {} reload its templates on a signal (change_mode = \"signal\")", name));
}

// Changes of the capture

void change_servers(Capture& capture, const Change& change) {
  const auto separate = [](const std::string& name, const std::string& datacenter) {
    return CapturedServer{.name = name, .machine = "rehearsal-" + name, .datacenter = datacenter};
  };
  for (const std::size_t server : change.replaced_servers) capture.servers[server].alive = true;
  for (const auto& [server, datacenter] : change.moved_servers) {
    const bool leads = capture.servers[server].leads;
    capture.servers[server] = separate(capture.servers[server].name, datacenter);
    capture.servers[server].leads = leads;
  }
  for (const std::string& datacenter : change.added_servers)
    capture.servers.push_back(
        separate(fmt::format("new-server-{}.{}", capture.servers.size() + 1, capture.region), datacenter));
}

void change_template(model::Template& one, GroupChange::Restarts restarts) {
  if (one.change_mode != "restart") return;
  if (restarts == GroupChange::Restarts::in_turns) one.max_parallel = 1;
  // A signal cannot change the environment of a running task.
  if (restarts != GroupChange::Restarts::signalled || one.envvars) return;
  one.change_mode = "signal";
  one.change_signal = "SIGHUP";
  one.max_parallel = 0;
}

void change_group(model::Job& job, model::TaskGroup& group, const GroupChange& change, const Site& site) {
  const auto is_dropped = [&](const model::Constraint& rule) {
    return std::ranges::any_of(change.dropped, [&](const auto& one) { return core::describe::equal(one, rule); });
  };
  std::erase_if(job.constraints, is_dropped);
  std::erase_if(group.constraints, is_dropped);
  for (model::Task& task : group.tasks) {
    std::erase_if(task.constraints, is_dropped);
    for (model::Template& one : task.templates) change_template(one, change.restarts);
  }
  if (!change.datacenter.empty()) job.datacenters.push_back(change.datacenter);
  if (change.count) group.count = change.count;
  if (change.placement == GroupChange::Placement::spread && !has_spread(job, group, site))
    group.spreads.push_back({attribute_of(site)});
  if (change.placement == GroupChange::Placement::distinct) group.constraints.push_back(distinct_rule(change, site));
}

// Every version of a job changes, so the servers see no update and only place what is missing.
void change_jobs(Capture& capture, const Change& change, const Site& site) {
  std::map<JobRef, JobRef> changed;  // keyed by pointer, so iterating would be nondeterministic
  const auto replace = [&](JobRef& job) {
    const auto [found, is_new] = changed.try_emplace(job, job);
    for (std::size_t i = 0; is_new && i < job->task_groups.size(); ++i) {
      const auto wanted = change.groups.find({job->namespace_, job->id, job->task_groups[i].name});
      if (wanted == change.groups.end()) continue;
      model::Job copy = *found->second;
      change_group(copy, copy.task_groups[i], wanted->second, site);
      found->second = std::make_shared<const model::Job>(std::move(copy));
    }
    job = found->second;
  };
  std::ranges::for_each(capture.jobs, replace);
  std::ranges::for_each(capture.versions, replace);
  for (model::Allocation& alloc : capture.allocs) replace(alloc.job);
}

void stop_surplus(Capture& capture, const GroupKey& group, const GroupChange& change, const Site& site) {
  std::int64_t left = instances_to_move(group, change, site, capture);
  for (model::Allocation& alloc : capture.allocs) {
    if (left == 0 || !is_instance_at(alloc, group, site)) continue;
    alloc.desired_status = model::DesiredStatus::stop;
    alloc.client_status = model::ClientStatus::complete;
    --left;
  }
}

void evaluate_job(Capture& capture, const model::Job& job) {
  model::Evaluation& eval = capture.open_evals.emplace_back();
  eval.id = fmt::format("{:08x}-0000-4000-8000-00000000e7a1", capture.open_evals.size());
  eval.namespace_ = job.namespace_;
  eval.job_id = job.id;
  eval.type = job.type;
  eval.priority = job.priority;
  eval.create_index = job.modify_index;
}

}  // namespace

std::vector<std::string> instructions_of(const Change& change, const Site& site, const Capture& capture) {
  std::vector<std::string> out;
  add_server_instructions(out, change, site, capture);
  for (const SpareNodes& spares : change.nodes) out.push_back(node_instruction(spares, site));
  for (const auto& [key, group] : change.groups) add_group_instructions(out, key, group, site, capture);
  return out;
}

Capture changed_capture(const Change& change, const Site& site, Capture capture) {
  change_servers(capture, change);
  std::size_t number = first_spare_number;
  for (const SpareNodes& spares : change.nodes)
    for (std::int64_t i = 0; i < spares.count; ++i) {
      capture.nodes.push_back(node_like(spares.like, ++number));
      capture.nodes.back().scheduling_eligibility = model::Eligibility::eligible;
    }
  change_jobs(capture, change, site);
  for (const auto& [key, group] : change.groups) stop_surplus(capture, key, group, site);
  for (const JobRef& job : capture.jobs) {
    const auto is_changed = [&](const model::TaskGroup& group) {
      return change.groups.contains({job->namespace_, job->id, group.name});
    };
    if (std::ranges::any_of(job->task_groups, is_changed) || (job->type == "system" && !change.nodes.empty()))
      evaluate_job(capture, *job);
  }
  return capture;
}

}  // namespace simulator::rehearse

#include "simulator/tools/rehearse/stand_ins.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <iterator>

#include "core/api/overview/causes.hpp"
#include "core/client/node/node.hpp"
#include "core/describe/hash.hpp"
#include "core/jobspec/canonicalize.hpp"
#include "core/jobspec/traits.hpp"
#include "core/scheduler/job_diff.hpp"
#include "core/scheduler/metric_keys.hpp"
#include "simulator/report/job_words.hpp"
#include "simulator/report/story.hpp"
#include "simulator/tools/rehearse/fields.hpp"
#include "simulator/tools/rehearse/outcome.hpp"
#include "simulator/tools/rehearse/stand_in_templates.hpp"
#include "simulator/worlds/cluster/listed.hpp"

namespace simulator::rehearse {
namespace {

constexpr std::string_view marker_prefix = "${attr.rehearsal.";
// The keys under which the scheduler counts the nodes that fail a constraint of node_has().
constexpr core::base::Phrase without_driver{"${attr.rehearsal.driver.{}} = 1"};
constexpr core::base::Phrase without_network{"${attr.rehearsal.network.{}} = 1"};

// Returns a constraint that requires the real node to support `name`. `kind` is "driver" or "network".
model::Constraint node_has(std::string_view kind, std::string_view name) {
  return {fmt::format("{}{}.{}}}", marker_prefix, kind, name), "1", "="};
}

// Dependencies and queues only compare the values, which may be secret.
void replace_values(std::map<std::string, std::string>& meta) {
  for (auto& [key, value] : meta)
    if (!value.empty()) value = fmt::format("{:x}", core::describe::hash_of(value));
}

void replace_program(model::Task& task, std::size_t revision, bool fails) {
  task.constraints.push_back(node_has("driver", task.driver));
  task.driver = "raw_exec";
  replace_values(task.meta);
  task.config = boost::json::object{{"command", "/bin/true"}};
  task.env = {{"REHEARSAL_REVISION", std::to_string(revision)}};
  if (fails && !task.lifecycle) task.env[failing_variable] = "1";
  if (task.resources) task.resources->numa.reset();
}

std::vector<std::string> features_left_out(const model::TaskGroup& group) {
  std::vector<std::string> out = doubtful_features(group);
  if (std::ranges::any_of(group.volumes, [](const auto& volume) { return volume.second.type == "csi"; }))
    out.emplace_back("CSI volumes");
  for (const model::Task& task : group.tasks)
    if (task.resources && task.resources->numa && task.resources->numa->affinity == "require")
      add_new(out, {"NUMA placement"});
  return out;
}

bool ignores_a_check(const model::TaskGroup& group) {
  return std::ranges::count(core::jobspec::all_checks(group), "ignore", &model::ServiceCheck::on_update) > 0;
}

void add_traits(GroupTraits& into, const model::TaskGroup& group) {
  into.has_checks |= has_checks(group);
  into.has_listed_service |= has_listed_service(group);
  for (const model::Service& one : core::jobspec::all_services(group))
    into.listings.insert(fmt::format("{}", std::tie(one.name, one.tags, one.meta, one.address, one.port_label)));
  for (const model::ServiceCheck& check : core::jobspec::all_checks(group))
    if (const auto& restart = check.check_restart; restart && restart->limit > 0)
      into.needs.insert(fmt::format("to start within {} because of check_restart",
                                    span_text(restart->grace + (restart->limit - 1) * check.interval)));
  into.serves_unchecked |= core::jobspec::serves_unchecked(group);
  into.updates_wait_for_checks &= health_includes_checks(group);
  into.drains_wait_for_checks &= !ignores_a_check(group) && (!group.migrate || group.migrate->health_check == "checks");
  if (group.update && health_includes_checks(group))
    into.start_limit = std::max(into.start_limit.value_or(Duration{}), group.update->healthy_deadline);
  for (const model::Task& task : group.tasks) {
    into.pulls_images |= task.driver == "docker" || task.driver == "podman";
    for (const model::Template& one : task.templates) {
      if (restarts_task(one)) into.restart_splay = std::max(into.restart_splay, one.splay);
      into.needs.merge(core::jobspec::reads_of(one).awaited_values);
    }
    for (const model::Secret& secret : task.secrets) into.needs.insert(fmt::format("secret \"{}\"", secret.path));
    for (const core::jobspec::Permission& one : core::jobspec::permissions_of(task))
      one.attribute.empty() ? into.needs.insert("the driver setting " + one.key)
                            : into.attributes.insert(one.attribute);
  }
}

void use_host_network(model::TaskGroup& group) {
  for (model::NetworkResource& network : group.networks) {
    if (!network.mode.empty() && network.mode != "host" && network.mode != "none")
      group.constraints.push_back(node_has("network", network.mode));
    network.mode = "host";
  }
}

// The ports keep the real node's address, so the service names that of the simulated host.
void add_checked_service(model::TaskGroup& group) {
  model::Service service;
  for (const model::NetworkResource& network : group.networks)
    for (const auto* const ports : {&network.reserved_ports, &network.dynamic_ports})
      if (!ports->empty()) service.port_label = ports->front().label;
  if (service.port_label.empty()) return;
  service.name = "rehearsal";
  service.provider = "nomad";
  service.address = "${attr.unique.network.ip-address}";
  model::ServiceCheck& check = service.checks.emplace_back();
  check.type = "tcp";
  check.interval = check.timeout = std::chrono::seconds(1);
  group.services.push_back(std::move(service));
}

}  // namespace

std::size_t JobStandIns::revision_of(const JobRef& real, const model::TaskGroup& group) {
  std::vector<JobRef>& known = revisions_[{real->namespace_, real->id, group.name}];
  const auto same = std::ranges::find_if(
      known, [&](const JobRef& other) { return !core::scheduler::needs_replacement(*other, *real, group.name); });
  if (same != known.end()) return static_cast<std::size_t>(same - known.begin());
  known.push_back(real);
  return known.size() - 1;
}

bool has_checks(const model::TaskGroup& group) { return !core::jobspec::all_checks(group).empty(); }

bool health_includes_checks(const model::TaskGroup& group) {
  return !has_checks(group) || (group.update && group.update->health_check == "checks" && !ignores_a_check(group));
}

void JobStandIns::add_ignored_feature(const GroupKey& group, const std::string& feature) {
  add_new(traits_[group].ignored_features, {feature});
  incomplete_.try_emplace(group, feature);
}

const GroupTraits& JobStandIns::traits_of(const GroupKey& group) const {
  static const GroupTraits none;
  const auto found = traits_.find(group);
  return found == traits_.end() ? none : found->second;
}

const model::Job& JobStandIns::real_of(const JobRef& stand_in) const {
  const auto found = std::ranges::find_if(made_, [&](const auto& made) { return made.second == stand_in; });
  return found == made_.end() ? *stand_in : *found->first;
}

void JobStandIns::note(const model::Job& real) {
  dependencies_.add(real);
  model::Job without_groups = real;
  without_groups.task_groups.clear();
  const std::vector<std::string> of_job = doubtful_features(without_groups);
  for (const model::TaskGroup& group : real.task_groups) {
    const GroupKey key{real.namespace_, real.id, group.name};
    add_traits(traits_[key], group);
    for (const std::string& feature : features_left_out(group)) add_ignored_feature(key, feature);
    for (const std::string& feature : of_job) add_ignored_feature(key, feature);
  }
}

JobRef JobStandIns::of(const JobRef& real, bool fails) {
  for (const model::TaskGroup& group : real->task_groups) {
    GroupTraits submitted;
    add_traits(submitted, group);
    GroupTraits& known = traits_[{real->namespace_, real->id, group.name}];
    known.changes_listings |= submitted.listings != known.listings;
    std::ranges::set_difference(submitted.needs, known.needs, std::inserter(known.new_needs, known.new_needs.end()));
  }
  note(*real);
  return copy_of(real, fails);
}

JobRef JobStandIns::copy_of(const JobRef& real, bool fails) {
  JobRef& made = made_[real];
  if (made != nullptr) return made;
  model::Job job = *real;
  drop_fields(job);
  replace_values(job.meta);
  for (model::TaskGroup& group : job.task_groups) {
    replace_values(group.meta);
    const model::TaskGroup& real_group = *real->find_group(group.name);
    const std::size_t revision = revision_of(real, group);
    for (model::Task& task : group.tasks) {
      const model::Task& real_task = *real_group.find_task(task.name);
      replace_program(task, revision, fails);
      task.services = watched_services(dependencies_, *real, real_group, &real_task);
      task.templates = restarting_templates(*real, real_group, real_task, reads_variables_);
    }
    group.services = watched_services(dependencies_, *real, real_group, nullptr);
    if (is_checked({job.namespace_, job.id, group.name})) add_checked_service(group);
    // The servers notice the death of a node sooner if it has a service.
    if (has_listed_service(real_group) && !has_listed_service(group))
      group.services.push_back({.name = "rehearsal", .provider = "nomad"});
    std::erase_if(group.volumes, [](const auto& volume) { return volume.second.type == "csi"; });
    use_host_network(group);
  }
  core::jobspec::canonicalize(job);
  made = std::make_shared<const model::Job>(std::move(job));
  return made;
}

model::Node stand_in_of(model::Node real) {
  for (const auto& [name, driver] : real.drivers)
    if (driver.detected && driver.healthy) real.attributes["rehearsal.driver." + name] = "1";
  for (const model::NetworkResource& network : real.node_resources.networks)
    if (!network.mode.empty()) real.attributes["rehearsal.network." + network.mode] = "1";
  real.drivers["raw_exec"] = {.detected = true, .healthy = true};
  real.secret_id = real.id;
  drop_fields(real);
  real.computed_class = core::client::computed_class(real);
  return real;
}

std::string reason_of(const model::Job* stand_in, const std::string& group, const model::AllocMetric& failure) {
  namespace key = core::scheduler::metric_key;
  // The diagnosis is given what the real job would have met: a missing driver or network, instead of a constraint.
  model::AllocMetric real = failure;
  std::vector<model::Task> with_missing_drivers;
  real.constraint_filtered.clear();
  for (const auto& [constraint, nodes] : failure.constraint_filtered) {
    const auto driver = without_driver.subject_in(constraint);
    if (driver) with_missing_drivers.emplace_back().driver = *driver;
    real.constraint_filtered[driver                                ? key::missing_drivers
                             : without_network.matches(constraint) ? key::missing_network
                                                                   : constraint] += nodes;
  }
  const model::TaskGroup* const spec = stand_in == nullptr ? nullptr : stand_in->find_group(group);
  if (spec == nullptr) return report::placement_failure_text(real);
  model::TaskGroup real_group = *spec;
  if (!with_missing_drivers.empty()) {
    for (model::Task& task : real_group.tasks) task.driver = with_missing_drivers.front().driver;
    real_group.tasks.insert(real_group.tasks.end(), with_missing_drivers.begin(), with_missing_drivers.end());
  }
  return core::api::placement_cause(*stand_in, real_group, real);
}

std::string reason_of(const model::AllocMetric& failure) { return reason_of(nullptr, "", failure); }

}  // namespace simulator::rehearse

// A key for tasks, images, artifacts or services that matches nothing would be ignored, so it is an error.
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/base/glob.hpp"
#include "simulator/scenario/host_keys.hpp"
#include "simulator/scenario/known_jobs.hpp"
#include "simulator/scenario/rules.hpp"
#include "simulator/scenario/shape.hpp"

namespace simulator {
namespace {

using NamesInJobs = std::set<std::string>;

// A name with "${...}" is completed on the client, so only the text before that is compared.
bool may_match(std::string_view pattern, std::string_view name) {
  const std::size_t variable = name.find("${");
  if (variable == std::string_view::npos) return core::base::matches_glob(pattern, name);
  const std::string_view known = name.substr(0, variable);
  const std::string_view literal = pattern.substr(0, pattern.find('*'));
  return literal.starts_with(known) || (pattern.contains('*') && known.starts_with(literal));
}

class Matches {
 public:
  Matches(const Scenario& scenario, Reading& reading) : scenario_(scenario), reading_(reading), jobs_(scenario) {
    for (const KnownJobs::Known& known : jobs_.all())
      for (const core::model::TaskGroup& group : known.job->task_groups) note(group);
  }

  void check(const yaml::Value& root) {
    each_key(root, "tasks", [&](const yaml::Key& key) { check_tasks(key); });
    each_key(root, "images", [&](const yaml::Key& key) { check_image(key.place, key.name); });
    each_key(root, "artifacts", [&](const yaml::Key& key) { check_name(key.place, "artifact", key.name, artifacts_); });
    each_action(scenario_, [&](Place place, const Action& action) {
      if (const auto* lookup = core::base::get_if<LookUpService>(&action))
        check_name(place, "service", lookup->service, services_);
      const auto* const rebalance = core::base::get_if<RebalanceJobs>(&action);
      if (rebalance != nullptr && rebalance->job != "all" && reading_.must_match(place))
        jobs_.check_id(place, rebalance->job, reading_);
    });
  }

 private:
  template <class Each>
  static void each_key(const yaml::Value& root, std::string_view name, Each each) {
    if (const yaml::Value* const map = value_of(root, name))
      for (const yaml::Entry& entry : *map->map()) each(entry.first);
  }

  void note(const core::model::TaskGroup& group) {
    if (!group.networks.empty() && group.networks.front().mode == "bridge")
      implied_images_.insert("registry.k8s.io/pause-${arch}");
    for (const core::model::Service& service : group.services) {
      services_.insert(service.name);
      if (service.connect.is_null()) continue;
      const bool has_own_image = boost::json::serialize(service.connect).contains("\"image\"");
      implied_images_.insert(has_own_image ? "${image}" : "docker.io/envoyproxy/envoy:${version}");
    }
    for (const core::model::Task& task : group.tasks) {
      for (const core::model::Service& service : task.services) services_.insert(service.name);
      for (const core::model::Artifact& artifact : task.artifacts) artifacts_.insert(artifact.getter_source);
      const auto* const image = task.config.is_object() ? task.config.get_object().if_contains("image") : nullptr;
      if (image != nullptr && image->is_string()) images_.emplace(image->get_string());
    }
  }

  void refuse(Place place, std::string_view kind, const std::string& name, const NamesInJobs& names) {
    if (jobs_.has_others() || !reading_.must_match(place)) return;
    const std::vector<std::string_view> known(names.begin(), names.end());
    reading_.fail(place, fmt::format("\"{}\", which matches no {} of the scenario's jobs", name, kind),
                  known.empty() ? fmt::format("a job with this {}", kind) : one_of(known), nearest(name, known));
  }

  void check_name(Place place, std::string_view kind, const std::string& pattern, const NamesInJobs& names) {
    if (std::ranges::none_of(names, [&](const std::string& name) { return may_match(pattern, name); }))
      refuse(place, kind, pattern, names);
  }

  void check_image(Place place, const std::string& pattern) {
    for (const NamesInJobs* const images : {&images_, &implied_images_})
      for (const std::string& image : *images)
        for (const std::string& spelling : image_spellings(image))
          if (may_match(pattern, spelling)) return;
    refuse(place, "image", pattern, images_);
  }

  bool is_job(const std::string& id) const {
    return std::ranges::any_of(jobs_.all(), [&](const KnownJobs::Known& known) { return known.is_called(id); });
  }

  // "web", "web/app", "web/*", "web@2", "web@2/app", "w*" or "image NAME".
  void check_tasks(const yaml::Key& key) {
    const std::string& name = key.name;
    if (name.starts_with(image_prefix)) return check_image(key.place, name.substr(image_prefix.size()));
    const Place place = scenario_.tasks.at(name).place;
    if (is_job(name)) return;
    const auto slash = name.find('/');
    std::string job = name.substr(0, slash);
    if (const auto at = job.rfind('@'); at != std::string::npos && !is_job(job)) {
      const std::string version = job.substr(at + 1);
      job.erase(at);
      if (version.empty() || version.find_first_not_of("0123456789") != std::string::npos || job.ends_with('*'))
        return reading_.fail(place, fmt::format("\"{}\"", name),
                             "JOB@VERSION, with an exact job ID and a version number");
    }
    if (job.ends_with('*') && slash != std::string::npos)
      return reading_.fail(place, fmt::format("\"{}\"", name), "JOB/TASK, JOB or \"PREFIX*\"");
    if (job.ends_with('*')) return jobs_.check_pattern(place, job, reading_);
    jobs_.check_id(place, job, reading_);
    if (slash != std::string::npos) check_task(key, job, name.substr(slash + 1));
  }

  void check_task(const yaml::Key& key, const std::string& job, const std::string& task) {
    if (task == "*" || !is_job(job) || !reading_.must_match(key.place)) return;
    NamesInJobs tasks;
    for (const KnownJobs::Known& known : jobs_.all()) {
      if (!known.is_called(job)) continue;
      // A pattern for the job's children, such as "report/dispatch-*".
      if (task.ends_with('*') && (known.job->is_periodic() || known.job->is_parameterized())) return;
      for (const core::model::TaskGroup& group : known.job->task_groups) {
        for (const core::model::Task& one : group.tasks) tasks.insert(one.name);
        const auto has_proxy = [](const core::model::Service& service) { return !service.connect.is_null(); };
        if (task.starts_with("connect-") && std::ranges::any_of(group.services, has_proxy)) return;
      }
    }
    if (tasks.contains(task)) return;
    const std::vector<std::string_view> known(tasks.begin(), tasks.end());
    reading_.fail(key.place, fmt::format("task \"{}\", which job {} does not have", task, job),
                  "one of its tasks: " + one_of(known), nearest(task, known));
  }

  const Scenario& scenario_;
  Reading& reading_;
  KnownJobs jobs_;
  NamesInJobs images_;
  NamesInJobs implied_images_;  // of proxies and pause containers
  NamesInJobs artifacts_;
  NamesInJobs services_;
};

}  // namespace

void check_matches(const Scenario& scenario, const yaml::Value& value, Reading& reading) {
  Matches(scenario, reading).check(value);
  check_plugin_names(scenario, value, reading);
}

}  // namespace simulator

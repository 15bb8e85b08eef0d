// Which group depends on which, read from the jobs alone: from templates, Connect upstreams, and DNS names in a task's
// environment and configuration. No variable, key or secret is read.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/model/job.hpp"
#include "simulator/tools/rehearse/template_reads.hpp"

namespace simulator::rehearse {

/// Identifies a task group by namespace, job ID and group name.
using GroupKey = std::tuple<std::string, std::string, std::string>;

/// Returns the task's variables that are the same for all its instances.
std::map<std::string, std::string> shared_environment(const core::model::Job& job, const core::model::TaskGroup& group,
                                                      const core::model::Task* task);
/// Whether a change of the template's inputs restarts its task.
inline bool restarts_task(const core::model::Template& one) { return one.change_mode == "restart" && !one.once; }

class Dependencies {
 public:
  /// The stronger kind is the greater one.
  enum class Kind {
    uses,      // the dependent group sends requests to the service
    restarts,  // it also restarts when the service's instances change
  };
  struct Need {
    std::string namespace_;
    ServiceQuery service;
    Kind kind = Kind::uses;
    friend auto operator<=>(const Need&, const Need&) = default;
  };
  struct Dependent {
    std::set<Need> needs;
    bool restarts_for_variables = false;
    bool restarts_for_unknown_services = false;
    bool restarts_for_unknown_variables = false;
    bool restarts_at_once = false;       // a restarting template has no `max_parallel`
    bool has_unplayed_restarts = false;  // by a signal, or for a service of Consul
    bool may_fail_without_service = false;
  };
  /// A service of a group.
  struct Offer {
    std::string namespace_;
    bool in_consul = false;
    std::string name;               // with "*" for each part that differs between instances
    std::vector<std::string> tags;  // likewise

    bool meets(const Need& need) const;
    friend auto operator<=>(const Offer&, const Offer&) = default;
  };

  /// Adds one version of a job. A group has the needs and the services of all its versions.
  void add(const core::model::Job& job);

  /// Has only the groups that depend on something.
  const std::map<GroupKey, Dependent>& dependents() const { return dependents_; }
  /// Returns the strongest kind of dependency, or nullopt if there is none.
  std::optional<Kind> between(const GroupKey& dependent, const GroupKey& provider) const;
  bool offers_services(const GroupKey& group) const { return offers_.contains(group); }
  /// For each group whose tasks wait for variables, keys or secrets: the known variables, by namespace and path.
  const std::map<GroupKey, std::set<std::pair<std::string, std::string>>>& awaited() const { return awaited_; }
  /// Returns the queries of restarting templates that the service answers.
  std::set<ServiceQuery> watchers_of(const Offer& offer) const;

  static Offer offer_of(const core::model::Job& job, const core::model::TaskGroup& group, const core::model::Task* task,
                        const core::model::Service& service);

 private:
  std::map<GroupKey, Dependent> dependents_;
  std::map<GroupKey, std::set<Offer>> offers_;
  std::set<Need> watched_;
  std::map<GroupKey, std::set<std::pair<std::string, std::string>>> awaited_;
};

}  // namespace simulator::rehearse

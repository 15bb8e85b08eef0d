// The instances of the services that visitors use: whether each works, and by when service discovery must show that.
//
// Whether an instance works is read from its host. The servers' state tells only what job an allocation is of, and
// which excuses apply: that it is being stopped, for example.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/model/serving.hpp"
#include "core/state/state.hpp"
#include "simulator/rules/visitors/conditions.hpp"

namespace simulator::checkers {

struct VisitedInstance {
  enum class Phase { not_running, starting, works, fails_checks, cut_off, machine_off };

  core::state::Ref<core::model::Allocation> alloc;  // as the servers last had it
  NodeId node = 0;
  std::string machine_ip{};  // when it was placed
  core::Address address{};
  core::model::Service spec{};
  Phase phase = Phase::not_running;
  TrueTime since{};
  TrueTime mark{};  // of the last start, end or change of health of its tasks
  bool has_worked = false;
  bool has_failed_checks = false;
  /// From then on, lists of serving instances must show `phase`.
  Deadline known{};
  /// Until then it may be missing from lists although it works.
  Deadline doubted{};
  /// From then on, no list at all may have it.
  Deadline removed{TrueTime::never(), "the list also has instances that do not serve"};
  /// The servers have marked it as lost or unknown, although they could hear its agent or knew of its stop.
  bool is_abandoned = false;
  bool is_unheard = false;          // its agent is away or cut off, but not for a shutdown of the machine
  bool is_stopped_unheard = false;  // its agent was in its grace already when the servers stopped it

  /// Whether it answers those who reach it.
  bool answers() const { return phase == Phase::works || phase == Phase::cut_off; }
};

struct VisitedService {
  std::string namespace_;
  std::string name;
  std::vector<VisitedInstance> instances{};  // oldest first
  TrueTime list_changed_at{};                // on the servers
  std::string list{};
};

class VisitedServices {
 public:
  VisitedServices(const Cluster& cluster, const MachineConditions& conditions,
                  std::function<bool(const std::string&)> is_visited)
      : cluster_(cluster), conditions_(conditions), is_visited_(std::move(is_visited)) {}

  /// Call after each look of the conditions, and before a request is judged.
  void look(const core::state::State& committed);
  /// By namespace and name. No service is ever removed.
  const std::map<std::pair<std::string, std::string>, VisitedService>& all() const { return services_; }

 private:
  void read_state(const core::state::State& committed);
  void note(const core::state::Ref<core::model::Allocation>& alloc, const core::model::Service& spec);
  VisitedInstance::Phase phase_of(const VisitedInstance& instance) const;
  Deadline time_to_know(const VisitedInstance& instance) const;
  void look_at_host(VisitedInstance& instance) const;
  void look_at_row(VisitedInstance& instance, const core::model::Allocation* row) const;

  const Cluster& cluster_;
  const MachineConditions& conditions_;
  std::function<bool(const std::string&)> is_visited_;
  std::map<std::pair<std::string, std::string>, VisitedService> services_;
  std::uint64_t read_index_ = 0;
  TrueTime previous_look_;
};

/// Unset for a host name.
core::Address address_of_instance(const std::string& host, std::int32_t port);

}  // namespace simulator::checkers

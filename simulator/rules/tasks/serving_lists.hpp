// SERVING: a list of serving instances names none that has stopped serving, and omits none that serves, once the
// servers must know (known_serving.hpp). These lists are judged:
//
// - Answers to /v1/service/NAME with `serving`, and without it for instances with `only_serving`. Even during faults,
//   the former must agree with every row that did not change while the request was open. Both must leave out a
//   machine that has shut down, and an unresponsive one if another instance serves.
// - The files of templates that print the `.AllocID` of one `nomadService "NAME|serving"`, with `change_mode = "noop"`
//   and a `wait` of at most a second.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "simulator/rules/checker.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/tasks/known_serving.hpp"

namespace simulator::checkers {

class ServingLists final : public Rule {
 public:
  /// `committed` is the region's newest state, which its owner keeps current.
  ServingLists(const Cluster& cluster, const KnownServing& known, const core::state::State& committed,
               coverage::Coverage& coverage)
      : cluster_(cluster), known_(known), committed_(committed), coverage_(coverage) {}

  std::optional<Violation> server_handled(const Handled& step) override { return handled(step); }
  std::optional<Violation> client_handled(const Handled& step) override { return handled(step); }
  std::optional<Violation> task_launching(const TaskLaunch& launch) override;
  Wrong at_intervals(const Round& round) override;

 private:
  struct List {
    std::string namespace_ = "default";
    std::string service{};
    bool is_filtered = false;                      // if false, only instances with `only_serving` are judged
    std::optional<core::state::State> asked_in{};  // unset for a template
  };

  std::optional<Violation> handled(const Handled& step);
  std::optional<List> list_of(const core::world::ApiRequested& request) const;
  /// `text` names an instance if it contains its allocation ID. It may lag behind the servers by `margin`.
  Wrong judge(const List& list, const std::string& text, core::Duration margin);
  Wrong judge_instance(const List& list, const core::model::Allocation& alloc, const std::string& text,
                       core::Duration margin);
  bool is_unchanged(const List& list, const core::model::Allocation& alloc) const;
  bool is_covered(const List& list, const core::model::Allocation& alloc, const std::string& text) const;

  const Cluster& cluster_;
  const KnownServing& known_;
  const core::state::State& committed_;
  coverage::Coverage& coverage_;
  std::map<std::tuple<NodeId, std::uint64_t, core::world::RequestId>, List> requests_;  // by node, life and number
  std::map<std::tuple<NodeId, core::world::TaskKey, std::string>, List> files_;         // by node, task and path
};

}  // namespace simulator::checkers

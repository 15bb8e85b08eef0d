// Runs the generated API users (drive/api) against the agents of a cluster's first region.
#pragma once

#include <memory>
#include <optional>

#include "simulator/report/story.hpp"
#include "simulator/rules/coverage/coverage.hpp"
#include "simulator/rules/violation.hpp"
#include "simulator/worlds/cluster/cluster.hpp"
#include "simulator/worlds/cluster/fault_times.hpp"

namespace simulator {
namespace api_users {
class Users;
}

class ApiWorkload {
 public:
  /// The users start at `plan.from`.
  ApiWorkload(Cluster& cluster, const ApiPlan& plan, const FaultTimes& faults, Story& story, io_sim::Choices& choices);
  ~ApiWorkload();

  /// Whether the agents have the ACL settings that the users need.
  bool has_acls() const;
  /// Starts the final reads.
  void end();
  bool is_finished() const;
  /// Judges the whole history. Call it once is_finished().
  std::optional<checkers::Violation> judge();
  /// False if judge() had to give up.
  bool is_judged_completely() const { return is_judged_completely_; }
  coverage::Coverage coverage() const;

 private:
  Cluster& cluster_;
  std::unique_ptr<api_users::Users> users_;
  bool is_judged_completely_ = true;
};

}  // namespace simulator

// The leader's deployment watcher. It starts the next batch when the previous one is healthy, auto-promotes canaries,
// and fails deployments that make no progress.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/server/leader/duty.hpp"

namespace core::server {

class Deployments : public Duty {
 public:
  explicit Deployments(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override;

 private:
  struct Sight;
  void note_release(Now now, const state::HoldJob& release);
  void note_collection(Now now, const state::Applied& result);
  void look_at(const std::string& id, Instant when);
  void look(Now now, const model::Deployment& deployment, Effects& effects);
  Sight sight_of(Now now, const model::Deployment& deployment, const model::Job& job) const;
  /// Returns the group's progress deadline. Unset if the group is waiting for nothing or has no deadline.
  WallTime progress_due(Now now, const model::Deployment& deployment, const std::string& name, bool is_done);
  bool has_been_evaluated_since(const model::Job& job, std::uint64_t index) const;
  void fail(Now now, const model::Deployment& deployment, std::string_view why, bool rolls_back, Effects& effects);
  void propose(Now now, const std::string& id, state::Command command, Effects& effects);

  Leader& leader_;
  std::map<std::string, Instant> due_;  // when each deployment is checked next
  std::set<std::string> proposing_;     // deployments with a pending proposal; checked when it completes
  /// The new progress deadlines of groups that had enough healthy allocations and then lost some, keyed by deployment
  /// ID and group name.
  std::map<std::string, std::map<std::string, WallTime>> setbacks_;
  /// The index at which allocations of each active deployment's job may last have been garbage collected.
  std::map<std::string, std::uint64_t> collected_at_;
  std::map<std::string, WallTime> released_at_;      // when each active deployment's job was last released from a hold
  std::set<std::pair<Instant, std::string>> queue_;  // `due_` by time, without `proposing_`
};

}  // namespace core::server

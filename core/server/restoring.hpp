// A state that an operator restores.
//
// It goes through the log like any other write, in parts that are kept aside until the last one makes them the state of
// every server at once. From when the last part is proposed until it is applied this leader proposes nothing else: what
// was decided on the old state must not be applied to the new one. What stood in the log before is applied before, and
// a leader that is elected meanwhile decides nothing until it has applied all of the log.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/server/archive.hpp"
#include "core/server/duty.hpp"

namespace core::server {

class Restoring {
 public:
  explicit Restoring(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects);
  void wake(Now now, Effects& effects);
  Instant deadline() const { return look_again_at_; }
  void end(const wire::rpc::Failure& why, Effects& effects);

  /// Ends in Committed or Refused.
  void restore(Now now, const RestoreRequested& request, Effects& effects);
  /// True when the computation was one of these.
  bool computed(Now now, world::ComputeToken token, Effects& effects);
  /// The last part is on its way: nothing else may be proposed.
  bool closes() const;
  /// Gives up parts whose restore nobody goes on with: another leader began it, or it was given up.
  void drop_parts(Now now, Effects& effects);

 private:
  struct Running {
    Tag tag;
    world::ComputeToken token;
    std::shared_ptr<OpenArchive> work;  // null when it is done
    OpenArchive::Commands commands{};
    std::size_t next = 0;  // to be proposed
  };

  void propose_next(Now now, Effects& effects);
  void settled(Now now, const Outcome& outcome, Effects& effects);

  Leader& leader_;
  std::optional<Running> running_;
  Instant look_again_at_ = Instant::never();
};

}  // namespace core::server

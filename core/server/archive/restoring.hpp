// Restores a snapshot at an operator's request.
//
// The snapshot goes through the log in parts, which are staged until the last part atomically replaces each server's
// state. Between proposing and applying the last part, the leader proposes nothing else, so that decisions based on the
// old state never reach the new one. Earlier entries are applied first, and a newly elected leader makes no decisions
// until it has applied the whole log.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/server/archive/archive.hpp"
#include "core/server/leader/duty.hpp"

namespace core::server {

class RestoreCommands;

class Restoring : public Duty {
 public:
  explicit Restoring(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return look_again_at_; }
  void end(const wire::rpc::Failure& why, Effects& effects) override;

  /// Starts a restore. The result is reported as a Committed or Refused output.
  void restore(Now now, const RestoreRequested& request, Effects& effects);
  bool computed(Now now, world::ComputeToken token, Effects& effects) override;
  /// Whether the last part is pending, which blocks all other proposals.
  bool closes() const;
  /// Discards the parts of a restore that was abandoned or started by another leader.
  void drop_parts(Now now, Effects& effects);

 private:
  struct Running {
    Tag tag;
    std::shared_ptr<RestoreCommands> source;
    std::optional<world::ComputeToken> token{};  // set while `source` runs
    OpenArchive::Commands commands{};            // of its last run
    std::size_t next = 0;                        // the next part to propose
  };

  void decode_more(Effects& effects);
  void propose_next(Now now, Effects& effects);
  void settled(Now now, const Outcome& outcome, Effects& effects);

  Leader& leader_;
  std::optional<Running> running_;
  Instant look_again_at_ = Instant::never();
};

}  // namespace core::server

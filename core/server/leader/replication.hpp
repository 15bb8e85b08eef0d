// The leader of a non-authoritative region replicates global objects (shared_rows.hpp) from the authoritative region
// with repeated blocking queries.
#pragma once

#include <deque>
#include <optional>
#include <string>

#include "core/server/leader/duty.hpp"
#include "core/server/leader/shared_rows.hpp"

namespace core::server {

class Replication : public Duty {
 public:
  explicit Replication(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return ask_at_; }

 private:
  void answered(Now now, const wire::rpc::Body& answer, Effects& effects);
  void propose_next(Now now, Effects& effects);
  void failed(Now now, const std::string& why, Effects& effects);

  Leader& leader_;
  Instant ask_at_ = Instant::never();
  std::optional<SharedIndexes> seen_;            // the indexes replicated so far
  Instant namespaces_again_ = Instant::never();  // retry time for deleted namespaces that still have jobs
  // The remaining commands from a response, and the indexes reached once they are applied.
  std::deque<state::Command> left_;
  std::optional<SharedIndexes> next_;
  Duration pause_{};  // the current retry delay
};

}  // namespace core::server

// Renews the certificates of a managed cluster's members, replaces and retires its CAs, and deletes old join tokens.
#pragma once

#include "core/server/leader/duty.hpp"

namespace core::server {

class Certificates : public Duty {
 public:
  explicit Certificates(Leader& leader) : leader_(leader) {}

  void begin(Now now, Effects& effects) override;
  void applied(Now now, const state::Command& command, const state::Applied& result, Effects& effects) override;
  void wake(Now now, Effects& effects) override;
  Instant deadline() const override { return is_writing_ ? Instant::never() : look_at_; }

 private:
  std::optional<state::Command> next_change(Now now, model::ClusterTrust trust);
  std::string new_secret();

  Leader& leader_;
  Instant look_at_ = Instant::never();
  Instant changed_at_;  // when a member was last seen with an old CA's certificate
  bool is_writing_ = false;
};

}  // namespace core::server

// In a managed cluster, follows this machine's credentials with a blocking query, uses them and stores them.
//
// They are used before they are stored, so a full disk lets no certificate expire.
#pragma once

#include "core/agent/rpc/admissions.hpp"

namespace core::agent {

class Renewal {
 public:
  Renewal(Calls& calls, Admissions& admissions) : calls_(calls), admissions_(admissions) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Metrics, Started, world::Reloaded>;
  void on(Turn& turn, const Started& /*started*/);
  void on(Turn& turn, const world::Reloaded& /*event*/);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(ask_at_, store_at_); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  // Any server may report newer credentials. Only the leader can confirm older ones, as after a restore.
  enum class Question { current, next, leaders, readmission };

  void ask_servers(Turn& turn);
  void answered(Turn& turn, const wire::rpc::ApiReply& reply);
  void store(Turn& turn);

  Calls::Owner calls_;
  Admissions& admissions_;
  Question question_ = Question::current;
  Duration pause_{};
  Instant ask_at_ = Instant::never();
  Instant store_at_ = Instant::never();
};

}  // namespace core::agent

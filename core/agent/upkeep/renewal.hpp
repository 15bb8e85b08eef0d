// In a managed cluster, follows this machine's credentials with a blocking query, uses them and stores them.
//
// They are used before they are stored, so a full disk lets no certificate expire. A server that has not caught up asks
// the others directly, because it may need its new credentials in order to join them.
#pragma once

#include "core/agent/halves/client_half.hpp"
#include "core/agent/rpc/rpc.hpp"

namespace core::agent {

class Renewal {
 public:
  Renewal(Calls& calls, Admissions& admissions) : calls_(calls), admissions_(admissions) {}
  Renewal(Calls& calls, Admissions& admissions, const ServerHalf& server, const ClientHalf& client, Rpc& rpc)
      : calls_(calls), admissions_(admissions), server_(&server), client_(&client), rpc_(&rpc) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, parts::Metrics, Started, world::Reloaded>;
  void on(Turn& turn, const Started& /*started*/);
  void on(Turn& turn, const world::Reloaded& /*event*/);
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return std::min(ask_at_, store_at_); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  // Any server may report newer credentials. Only the leader can confirm older ones, as after a restore.
  enum class Question { current, next, leaders, readmission };

  std::optional<Address> next_other_server();
  void ask_servers(Turn& turn);
  void answered(Turn& turn, const wire::rpc::ApiReply& reply);
  void store(Turn& turn);

  Calls::Owner calls_;
  Admissions& admissions_;
  const ServerHalf* server_ = nullptr;
  const ClientHalf* client_ = nullptr;
  Rpc* rpc_ = nullptr;
  bool asked_clients_server_ = false;  // the last time
  std::size_t servers_asked_ = 0;
  Question question_ = Question::current;
  Duration pause_{};
  Instant ask_at_ = Instant::never();
  Instant store_at_ = Instant::never();
};

}  // namespace core::agent

// Writes two records for each HTTP request that this agent receives: one before it is handled, and one with its
// response. Records that gather during a write share the next sync. The second record of a write has what its handler
// has told (core/api/acl/audit_facts.hpp).
//
// Invariant: if delivery is enforced, no request is routed before its first record is durable. Only health checks and
// metrics pass, because they must be able to report a full disk, and the headers of a large registration, which have no
// effect.
#pragma once

#include <boost/json/object.hpp>
#include "core/agent/agent.hpp"
#include "core/agent/telemetry/log_rate_limit.hpp"
#include "core/agent/turn.hpp"

namespace core::agent {

class AuditLog {
 public:
  AuditLog(const Config& config, Rng& rng, Calls& calls) : config_(config), rng_(rng), calls_(calls) {}

  /// Returns true if it has taken the request, which it then routes again or refuses.
  bool holds(Turn& turn, ApiRequest& request);

  using Hooks = parts::Hooks<parts::Timer, parts::Metrics, world::ApiRequested, world::ApiCancelled>;
  void on(Turn& turn, const world::ApiRequested& event);
  void on(Turn& turn, const world::ApiCancelled& event);
  /// Records the responses among the effects from `from` on, and takes out those that must wait for their record.
  void record_responses(Turn& turn, std::size_t from);
  void wake(Turn& turn);
  Instant deadline() const { return gives_up_at_; }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  struct Open {
    boost::json::object payload;
    std::string secret;
    bool wants_received = false;  // that record is neither filtered nor written yet
    bool wants_complete = false;
    bool is_enforced = false;
    bool is_identified = false;
    bool awaits_job = false;  // it is a registration, whose body has not been seen yet
  };
  struct Batch {
    std::string lines;
    std::vector<ApiRequest> requests;
    std::vector<world::ApiAnswered> responses;
  };

  /// Returns false if the record is lost.
  bool add(Turn& turn, const Open& open, const char* stage);
  /// Returns whether the response should wait.
  bool complete(Turn& turn, const world::ApiAnswered& response);
  void flush(Turn& turn);
  void release(Turn& turn, Batch batch, const std::string& error);

  const Config& config_;
  Rng& rng_;
  Calls::Owner calls_;
  std::map<world::RequestId, Open> open_;
  Batch writing_;
  Batch next_;
  Instant gives_up_at_ = Instant::never();  // never while a call is open: the disk hangs
  LogRateLimit failures_;
};

}  // namespace core::agent

// On the leader, runs the diagnosis every `telemetry.problem_interval`, and announces what has changed.
//
// A problem opens once two scans in a row have found it, and is resolved once four in a row have not. Both are written
// to the table of announced problems. The event stream follows that table, and the webhook gets its undelivered rows.
// So a new leader continues where the last one stopped, and may only repeat the last delivery.
//
// Every fourth scan is followed by a heartbeat, unless the webhook fails. An outside service thus notices both a
// cluster that has no leader and one whose alerts do not arrive.
//
// Invariant: at most one scan or its writes are open, so each write rests on the rows as they are.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/halves/server_half.hpp"
#include "core/api/overview/problem_scan.hpp"
#include "core/webhook/sender.hpp"

namespace core::agent {

class ProblemWatch {
 public:
  ProblemWatch(const Config& config, Calls& calls, ServerHalf& server)
      : config_(config), table_(calls), server_(server) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, parts::Metrics>;
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const {
    return leading_ ? std::min(leading_->scan_at, leading_->sender.deadline()) : Instant::never();
  }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  struct Sighting {
    model::AnnouncedProblem problem;
    bool is_confirmed = false;
    int misses = 0;
  };
  struct Heartbeat {
    std::string url;
    int scans_to_skip = 0;
    int failures = 0;  // in a row
    std::string warning{};
  };
  struct Leading {
    Leading(const Config& config, Calls& calls, Instant now)
        : scan(calls),
          post(calls),
          beat(calls),
          sender(config.region, config.telemetry.problem_interval),
          scan_at(now + config.telemetry.problem_interval) {}
    Calls::Owner scan;
    Calls::Owner post;
    Calls::Owner beat;
    webhook::Sender sender;
    Heartbeat heartbeat;
    Instant scan_at;
    std::optional<api::ProblemScan> last;  // without its problems, which are in `seen`
    std::map<std::string, Sighting> seen;
  };

  webhook::Rows rows() const;
  void scan(Turn& turn);
  void use(const core::telemetry::Config& settings);
  void take(Now now, api::ProblemScan scan);
  void store(Turn& turn, bool has_webhook);
  void write(Turn& turn, state::Command command);
  void post(Turn& turn);
  void beat(Turn& turn);
  /// Returns whether a warning has changed.
  bool update_warnings(Turn& turn);

  const Config& config_;
  Calls& table_;
  ServerHalf& server_;
  std::unique_ptr<Leading> leading_;
  std::map<std::string, std::string> warnings_;  // as last told to MachineWarnings
};

}  // namespace core::agent

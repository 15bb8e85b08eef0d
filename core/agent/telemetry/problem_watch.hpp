// On the leader, runs the diagnosis every `telemetry.problem_interval`, and announces what has changed.
//
// A problem opens once two scans in a row have found it, and is resolved once four in a row have not. Both are written
// to the table of announced problems. The event stream follows that table, and the webhook gets its undelivered rows.
// So a new leader continues where the last one stopped, and may only repeat the last delivery.
//
// Invariant: at most one scan or its writes are open, so each write rests on the rows as they are.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/agent/halves/server_half.hpp"
#include "core/api/overview/problem_scan.hpp"

namespace core::agent {

class ProblemWatch {
 public:
  ProblemWatch(const Config& config, Calls& calls, ServerHalf& server)
      : config_(config), table_(calls), server_(server) {}

  using Hooks = parts::Hooks<parts::Timer, parts::Settle, parts::Metrics>;
  bool settle(Turn& turn);
  void wake(Turn& turn);
  Instant deadline() const { return leading_ ? leading_->scan_at : Instant::never(); }
  void add_metrics(Now now, std::vector<base::Metric>& out) const;

 private:
  struct Sighting {
    model::AnnouncedProblem problem;
    bool is_confirmed = false;
    int misses = 0;
  };
  struct Leading {
    Leading(Calls& calls, Instant first_scan) : scan(calls), webhook(calls), scan_at(first_scan) {}
    Calls::Owner scan;
    Calls::Owner webhook;
    Instant scan_at;
    std::optional<api::ProblemScan> last;  // without its problems, which are in `seen`
    std::map<std::string, Sighting> seen;
    std::map<std::string, std::uint64_t> delivered;  // the modify index of rows that do not say so yet
    Instant post_at{};
    int failed_posts = 0;  // in a row
  };

  std::vector<state::Ref<model::AnnouncedProblem>> rows() const;
  void take(Now now, api::ProblemScan scan);
  void store(Turn& turn);
  void write(Turn& turn, state::Command command);
  void post(Turn& turn);
  bool is_delivered(const model::AnnouncedProblem& row) const;

  const Config& config_;
  Calls& table_;
  ServerHalf& server_;
  std::optional<Leading> leading_;
};

}  // namespace core::agent

// The HTTP requests and responses of a run's API users, and the rules that judge them:
//
//   READS   A default read returns what the reference model returns at some moment between request and response.
//   WRITES  Writes take effect once, in the order of their indexes, and the final reads still find them.
//   WATCH   A blocking query returns soon after its result changes, and otherwise when its wait is over.
//   STREAM  An event stream has each subscribed event once, in order.
//   ACCESS  A caller sees and does exactly what its token allows at that moment.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace simulator::api_model {

using core::Duration;
using core::Instant;
using namespace std::chrono_literals;

/// One request and its response. Times are those of the true clock.
struct Exchange {
  struct Line {
    Instant received;
    std::string text;
  };

  std::string user;
  std::string agent;
  std::string method;
  std::string target;
  std::string body;
  std::string secret;
  bool is_invalid = false;  // malformed on purpose, so it must be refused
  bool is_final = false;    // one of the reads after all faults and writes have ended
  Instant sent;

  Instant answered = Instant::never();    // for a stream, when it ended
  Instant calm_since = Instant::never();  // no fault had an effect from then until `answered`
  int status = 0;                         // 0: no response
  std::map<std::string, std::string> headers;
  std::string response;

  Instant opened = Instant::never();  // when a stream's headers arrived
  std::vector<Line> lines;
  bool hung_up = false;  // the user ended the stream

  /// Whether the response says only that the cluster could not serve the request.
  bool is_unavailable() const;
  /// Whether such a request may still take effect.
  bool has_unknown_outcome() const;
  std::string header(const std::string& name) const;
  /// One line for people.
  std::string text() const;
};

struct History {
  std::string root_secret;         // of the bootstrap token
  bool has_one_agent = false;      // so no response may be stale
  Duration max_delay{};            // of a response or an event, while there are no faults
  Duration clock_error{};          // the most by which two wall clocks have differed
  Duration token_cache_ttl{};      // of client agents
  std::deque<Exchange> exchanges;  // in the order of sending
};

struct Finding {
  std::string rule;
  std::string what;
};

struct Judgement {
  std::optional<Finding> finding;
  /// False if too many writes had unknown outcomes to try all their orders. Then only the start was judged.
  bool is_complete = true;
};

Judgement judge(const History& history);

/// Requests without an effect, as "METHOD target", for which the model knows only the required permission.
std::vector<std::string> permission_probes();

}  // namespace simulator::api_model

// Decides which announced problems go to the webhook, and when. One object lasts as long as a leadership.
//
//   if (auto call = sender.take_due(now, rows)) ...   // after the rows have changed, and at deadline()
//   sender.answered(now, response);                   // once for each call
//
// While the receiver is unavailable, all problems wait, and the delay between attempts doubles. If it refuses a
// request, the next one is half as large. A problem that is refused alone is tried without its cause and advice. If
// that fails too, it is retried on its own schedule while the others go on.
//
// Invariant: at most one request is open, so the end of a problem never overtakes its start.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/webhook/exchange.hpp"

namespace core::webhook {

using Rows = std::vector<std::shared_ptr<const model::AnnouncedProblem>>;

class Sender {
 public:
  /// All delays are multiples of `interval`, the time between two searches for problems.
  Sender(std::string region, Duration interval) : region_(std::move(region)), interval_(interval) {}

  /// Returns true if the receiver differs from the last one. Its failures and its open request are then forgotten, and
  /// the caller must cancel that request.
  bool use(const Receiver& receiver);

  /// `rows` are all stored problems.
  std::optional<world::CallHttp> take_due(Now now, const Rows& rows);
  /// Returns the error, or nothing if the request was accepted.
  std::optional<std::string> answered(Now now, const world::HttpAnswered& answer);
  Instant deadline() const { return link_.wake_at; }

  /// Whether this version of the row has been delivered, although the row may not say so yet.
  bool is_delivered(const model::AnnouncedProblem& row) const;
  /// Why problems do not arrive, or empty. A single failure does not count, unless it asks for a long wait. Nor does a
  /// refusal that a smaller request has overcome.
  std::string warning() const;
  int failures_in_a_row() const { return link_.failures; }

 private:
  /// A problem that the receiver has refused alone. Attempts with and without its cause take turns.
  struct Refused {
    int times = 0;
    Instant retry_at{};
    bool is_brief_next() const { return times % 2 == 1; }
  };
  struct Request {
    std::vector<model::AnnouncedProblem> problems;
    std::size_t bytes = 0;
    bool has_rest = false;  // more was due than it holds
  };
  /// What is known about the current receiver.
  struct Link {
    Receiver receiver;
    std::optional<Request> open{};
    Instant send_at{};
    Instant wake_at = Instant::never();
    std::optional<std::size_t> max_bytes{};  // after a refusal, until nothing is due
    std::map<std::string, Refused> refused{};
    std::map<std::string, Instant> repeat_at{};
    int failures = 0;
    bool is_down = false;
    std::string error{};
    std::pair<std::uint16_t, world::ErrorCode> error_kind{};
  };

  void forget_all_but(const Rows& rows);
  Rows due_of(Instant now, Rows rows) const;
  Rendered render(WallTime now, std::span<const model::AnnouncedProblem> problems) const;
  std::size_t count_that_fits(WallTime now, std::span<const model::AnnouncedProblem> problems) const;
  /// These three return the delay before the next request.
  Duration on_accepted(Instant now, const Request& request);
  Duration on_refused(Now now, const Request& request);
  Duration on_unavailable();

  Duration short_pause() const { return interval_ / 3; }
  Duration long_pause() const { return 4 * interval_; }
  Duration retry_delay(int earlier_retries) const;

  std::string region_;
  Duration interval_;
  std::map<std::string, std::uint64_t> delivered_;  // the modify index, by ID
  Link link_;
};

}  // namespace core::webhook

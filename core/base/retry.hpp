// The retry policy for reads of remote data that a task needs before it can proceed.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <boost/describe/class.hpp>

#include "core/base/backoff.hpp"
#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::base {

struct Retry {
  /// Maximum number of retries; 0 means unlimited. If unset, a read is abandoned only after it has been refused
  /// continuously for Failures::refusal_timeout.
  std::optional<std::int64_t> attempts{};
  // The first retry delay, which doubles after each failure. The actual wait is a random 50-100 % of the delay.
  Duration backoff = std::chrono::seconds(6);
  Duration max_backoff = std::chrono::seconds(6);
};
BOOST_DESCRIBE_STRUCT(Retry, (), (attempts, backoff, max_backoff))

/// The failures of one read since its last success.
class Failures {
 public:
  /// A read is abandoned after it has been refused for this long. This leaves the client enough time to replace a token
  /// that the servers reject.
  static constexpr Duration refusal_timeout = std::chrono::minutes(6);

  /// Records a failure and returns the time of the next retry. Callers may keep retrying after is_given_up().
  Instant add(Instant now, std::string text, bool is_refusal, const Retry& retry, Rng& rng) {
    is_news_ = text != text_;
    text_ = std::move(text);
    refused_since_ = is_refusal ? std::min(refused_since_, now) : Instant::never();
    const Duration wait = Backoff{retry.backoff, retry.max_backoff}.after(count_++);
    is_given_up_ = retry.attempts ? *retry.attempts > 0 && count_ > *retry.attempts
                                  : is_refusal && now - refused_since_ >= refusal_timeout;
    return now + rng.between(wait / 2, wait);
  }
  bool any() const { return count_ > 0; }
  /// The message of the last failure.
  const std::string& text() const { return text_; }
  /// Whether the last failure's message differs from the previous one.
  bool is_news() const { return is_news_; }
  bool is_given_up() const { return is_given_up_; }

 private:
  std::int64_t count_ = 0;
  Instant refused_since_ = Instant::never();
  std::string text_;
  bool is_news_ = false;
  bool is_given_up_ = false;
};

}  // namespace core::base

// How a read that a task waits for is repeated, and when it is given up.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <boost/describe/class.hpp>

#include "core/base/rng.hpp"
#include "core/base/time.hpp"

namespace core::base {

struct Retry {
  /// Retries after the first failure, of whatever kind; 0: no limit. Nothing: only a lasting refusal is given up.
  std::optional<std::int64_t> attempts{};
  Duration backoff = std::chrono::seconds(6);  // doubles with each failure; a wait is a half to the whole of it
  Duration max_backoff = std::chrono::seconds(6);
};
BOOST_DESCRIBE_STRUCT(Retry, (), (attempts, backoff, max_backoff))

/// The failures of one read since its last success.
class Failures {
 public:
  /// Longer than a client waits before it replaces a token that the servers refuse.
  static constexpr Duration refusal_timeout = std::chrono::minutes(6);

  /// Returns when to try again. That goes on after is_given_up(), for those who can wait.
  Instant add(Instant now, std::string text, bool is_refusal, const Retry& retry, Rng& rng) {
    is_news_ = text != text_;
    text_ = std::move(text);
    refused_since_ = is_refusal ? std::min(refused_since_, now) : Instant::never();
    Duration wait = retry.backoff;
    for (std::int64_t doubled = 0; doubled < count_ && wait < retry.max_backoff; ++doubled) wait *= 2;
    wait = std::min(wait, retry.max_backoff);
    ++count_;
    is_given_up_ = retry.attempts ? *retry.attempts > 0 && count_ > *retry.attempts
                                  : is_refusal && now - refused_since_ >= refusal_timeout;
    return now + rng.between(wait / 2, wait);
  }
  bool any() const { return count_ > 0; }
  /// Of the last one.
  const std::string& text() const { return text_; }
  /// The last one has another text than the one before it.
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

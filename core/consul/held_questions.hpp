// Blocking queries against the Consul or Nomad HTTP API. Each query is shared by all tasks that use it, and is repeated
// with the index of its last response.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "core/base/retry.hpp"
#include "core/base/time.hpp"
#include "core/world/host.hpp"

namespace core::consul {

/// `Call` identifies a request in flight.
template <class Call>
class HeldQuestions {
 public:
  using Answer = std::shared_ptr<const boost::json::value>;

  /// Subscribes `who` to a query and returns the latest result, or null if there is none yet. `question` is an API path
  /// with its parameters.
  Answer ask(const std::string& question, const world::TaskKey& who) {
    Question& asked = questions_[question];
    asked.askers.insert(who);
    return asked.answer;
  }
  void set_retry(const base::Retry& retry) { retry_ = retry; }
  /// Returns the failures of an open query. Subscribers are notified of a new error and when retries are exhausted.
  base::Failures failures(const std::string& question) const {
    const auto found = questions_.find(question);
    return found == questions_.end() ? base::Failures{} : found->second.failures;
  }
  /// Unsubscribes `who`. If that was the last subscriber, removes the query and returns its pending call.
  std::optional<Call> forget(const std::string& question, const world::TaskKey& who) {
    const auto found = questions_.find(question);
    if (found == questions_.end()) return std::nullopt;
    found->second.askers.erase(who);
    return found->second.askers.empty() ? questions_.extract(found).mapped().call : std::nullopt;
  }
  /// Unsubscribes `who` from all queries.
  void forget(const world::TaskKey& who) {
    for (auto& [text, question] : questions_) question.askers.erase(who);
    std::erase_if(questions_, [](const auto& entry) { return entry.second.askers.empty(); });
  }

 protected:
  struct Question {
    std::set<world::TaskKey> askers;
    Answer answer;
    std::uint64_t index = 0;
    std::optional<Call> call;  // the request in flight
    Instant due{};             // when to send the next request
    base::Failures failures;
  };
  using Questions = std::map<std::string, Question>;

  static std::string target(const std::string& text, const Question& question, Duration held_back) {
    return text + (text.find('?') == std::string::npos ? '?' : '&') + "index=" + std::to_string(question.index) +
           "&wait=" + std::to_string(held_back / std::chrono::seconds(1)) + 's';
  }
  /// Returns 0 if the response has no index header.
  static std::uint64_t index_in(const std::map<std::string, std::string>& headers, const std::string& name) {
    std::uint64_t out = 0;
    if (const auto found = headers.find(name); found != headers.end())
      std::from_chars(found->second.data(), found->second.data() + found->second.size(), out);
    return out;
  }
  /// Finds the query that `call` belongs to.
  typename Questions::iterator answered_by(const Call& call) {
    return std::ranges::find_if(questions_, [&](const auto& entry) { return entry.second.call == call; });
  }
  /// Stores a result and returns the tasks to notify, or none if the result is unchanged.
  static std::vector<world::TaskKey> take(Question& question, std::uint64_t index, boost::json::value value) {
    question.failures = {};
    // A lower index means that the servers restored an older snapshot, so reset the index to 0.
    question.index = index < question.index ? 0 : index;
    if (question.answer != nullptr && *question.answer == value) return {};
    question.answer = std::make_shared<const boost::json::value>(std::move(value));
    return {question.askers.begin(), question.askers.end()};
  }
  /// Records a failure and returns the tasks to notify.
  std::vector<world::TaskKey> fail(Now now, Question& question, std::string why, bool is_refusal, Rng& rng) const {
    question.due = question.failures.add(now.instant, std::move(why), is_refusal, retry_, rng);
    if (!question.failures.is_news() && !question.failures.is_given_up()) return {};
    return {question.askers.begin(), question.askers.end()};
  }

  Questions questions_;
  base::Retry retry_;
};

}  // namespace core::consul

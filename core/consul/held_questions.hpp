// Questions to an HTTP API that keeps its answer back until something has changed, as Consul's and Nomad's do. Each is
// asked once, whoever wants to know, and asked again with the index of its last answer.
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

/// `Call` names a call that is under way.
template <class Call>
class HeldQuestions {
 public:
  using Answer = std::shared_ptr<const boost::json::value>;

  /// What is known of it; null: nothing yet. From now on `who` hears when that changes. A question is a path of the API
  /// with its parameters.
  Answer ask(const std::string& question, const world::TaskKey& who) {
    Question& asked = questions_[question];
    asked.askers.insert(who);
    return asked.answer;
  }
  void set_retry(const base::Retry& retry) { retry_ = retry; }
  /// Of a question that is asked. Its askers hear of them when they are news, or given up.
  base::Failures failures(const std::string& question) const {
    const auto found = questions_.find(question);
    return found == questions_.end() ? base::Failures{} : found->second.failures;
  }
  /// `who` no longer wants to know this. The question ends with its last asker; its open call is returned then.
  std::optional<Call> forget(const std::string& question, const world::TaskKey& who) {
    const auto found = questions_.find(question);
    if (found == questions_.end()) return std::nullopt;
    found->second.askers.erase(who);
    return found->second.askers.empty() ? questions_.extract(found).mapped().call : std::nullopt;
  }
  /// `who` wants to know nothing any more.
  void forget(const world::TaskKey& who) {
    for (auto& [text, question] : questions_) question.askers.erase(who);
    std::erase_if(questions_, [](const auto& entry) { return entry.second.askers.empty(); });
  }

 protected:
  struct Question {
    std::set<world::TaskKey> askers;
    Answer answer;
    std::uint64_t index = 0;
    std::optional<Call> call;  // under way
    Instant due{};             // to be asked
    base::Failures failures;
  };
  using Questions = std::map<std::string, Question>;

  static std::string target(const std::string& text, const Question& question, Duration held_back) {
    return text + (text.find('?') == std::string::npos ? '?' : '&') + "index=" + std::to_string(question.index) +
           "&wait=" + std::to_string(held_back / std::chrono::seconds(1)) + 's';
  }
  /// 0: the answer has none.
  static std::uint64_t index_in(const std::map<std::string, std::string>& headers, const std::string& name) {
    std::uint64_t out = 0;
    if (const auto found = headers.find(name); found != headers.end())
      std::from_chars(found->second.data(), found->second.data() + found->second.size(), out);
    return out;
  }
  /// The question that this call was for.
  typename Questions::iterator answered_by(const Call& call) {
    return std::ranges::find_if(questions_, [&](const auto& entry) { return entry.second.call == call; });
  }
  /// Those who are to hear of it: none where nothing is new.
  static std::vector<world::TaskKey> take(Question& question, std::uint64_t index, boost::json::value value) {
    question.failures = {};
    // Less than was known: the servers' state was restored from an older one.
    question.index = index < question.index ? 0 : index;
    if (question.answer != nullptr && *question.answer == value) return {};
    question.answer = std::make_shared<const boost::json::value>(std::move(value));
    return {question.askers.begin(), question.askers.end()};
  }
  /// Those who are to hear of it.
  std::vector<world::TaskKey> fail(Now now, Question& question, std::string why, bool is_refusal, Rng& rng) const {
    question.due = question.failures.add(now.instant, std::move(why), is_refusal, retry_, rng);
    if (!question.failures.is_news() && !question.failures.is_given_up()) return {};
    return {question.askers.begin(), question.askers.end()};
  }

  Questions questions_;
  base::Retry retry_;
};

}  // namespace core::consul

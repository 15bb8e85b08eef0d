#include "core/consul/questions.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/parse.hpp>

namespace core::consul {
namespace {

namespace json = boost::json;

constexpr Duration blocking_wait = 60s;      // blocking query wait; Consul adds up to 1/16 as jitter
constexpr Duration patience = 75s;           // request timeout
constexpr Duration min_query_interval = 1s;  // minimum interval between repeats of a query
constexpr Duration poll_interval = 15s;      // poll interval for endpoints that do not block
constexpr std::uint16_t denied = 403;
constexpr std::uint16_t status_not_found = 404;
constexpr char secret_separator = ' ';  // separates the path from the ACL token in a query; cannot occur in a path

std::string path_of(const std::string& question) { return question.substr(0, question.find(secret_separator)); }

// Parses a response, or returns nullopt on failure. A 404 means a missing key for KV queries; for other queries it is a
// failure, usually from a proxy.
std::optional<json::value> value_of(const std::string& question, const world::HttpAnswered& answer) {
  if (answer.error.empty() && answer.status == status_not_found && question.starts_with("/v1/kv/"))
    return json::value(nullptr);
  if (!failure_of(answer).empty()) return std::nullopt;
  json::error_code error;
  json::value value = json::parse(answer.body, error);
  if (error) return std::nullopt;
  return value;
}

}  // namespace

std::string Questions::with_token(const std::string& path, const std::string& secret) {
  return secret.empty() ? path : path + secret_separator + secret;
}

void Questions::forget(const std::string& question, const world::TaskKey& who) {
  if (const auto call = HeldQuestions::forget(question, who)) abandoned_.push_back(*call);
}

void Questions::put_due(Now now, Connection& connection, world::Effects& effects) {
  for (const world::WorkToken call : std::exchange(abandoned_, {})) effects.push_back(world::EndWork{call});
  for (auto& [text, question] : questions_) {
    if (question.call || question.due > now.instant) continue;
    const std::string path = path_of(text);
    question.call = connection.send("GET", target(path, question, blocking_wait) + "&stale", "", patience, effects,
                                    text.substr(std::min(path.size() + 1, text.size())));
  }
}

std::optional<std::vector<world::TaskKey>> Questions::answered(Now now, const world::HttpAnswered& answer, Rng& rng) {
  const auto found = answered_by(answer.token);
  if (found == questions_.end()) return std::nullopt;
  auto& [text, question] = *found;
  question.call.reset();
  auto value = value_of(text, answer);
  if (!value) {
    question.index = 0;
    return fail(now, question, failure_of(answer), answer.status == denied, rng);
  }
  const std::uint64_t index = index_in(answer.headers, "x-consul-index");
  question.due = now.instant + (index == 0 ? poll_interval : min_query_interval);
  return take(question, index, std::move(*value));
}

Instant Questions::deadline() const {
  Instant out = abandoned_.empty() ? Instant::never() : Instant{};
  for (const auto& [text, question] : questions_)
    if (!question.call) out = std::min(out, question.due);
  return out;
}

}  // namespace core::consul

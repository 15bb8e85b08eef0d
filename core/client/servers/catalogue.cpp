#include "core/client/servers/catalogue.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

namespace core::client {
namespace {

namespace json = boost::json;

constexpr Duration server_query_wait = 60s;         // wait time of a blocking query
constexpr Duration min_server_query_interval = 1s;  // minimum interval between repeats of a query
constexpr Duration tokens_retry = 3s;
constexpr Duration min_token_interval = 5min;  // minimum interval between renewals after a token is rejected
constexpr std::string_view identities_prefix = "identities ";
constexpr char owner_separator = ' ';  // cannot occur in a request target

std::string identities_question(const world::TaskKey& who) {
  return std::string(identities_prefix) + who.alloc_id + '/' + who.task;
}

// Tasks have different permissions, so each task gets a separate query.
std::string own_question(const std::string& question, const world::TaskKey& who) {
  return question + owner_separator + who.alloc_id + '/' + who.task;
}

std::string failure_text(const wire::rpc::Body& body) {
  constexpr std::size_t max_reason = 200;
  if (const auto* const reply = base::get_if<wire::rpc::ApiReply>(&body))
    return "Unexpected response code: " + std::to_string(reply->status) + " (" +
           reply->body.data.substr(0, max_reason) + ')';
  const auto* const failure = base::get_if<wire::rpc::Failure>(&body);
  return failure != nullptr ? failure->message : "unexpected response";
}

// Returns the renewal time, or Instant::never() if the tokens do not expire.
Instant renewal_of(Now now, const json::value& tokens) {
  const json::value* const after = tokens.as_object().if_contains("RenewAfter");
  const bool ends = after != nullptr && after->is_int64() && after->get_int64() > 0;
  return ends ? now.instant + std::max(min_server_query_interval, Duration{after->get_int64()}) : Instant::never();
}

}  // namespace

wire::rpc::ApiForward identities_request(const world::TaskKey& who, const std::string& node_secret) {
  wire::rpc::ApiForward out;
  out.method = "PUT";
  out.target = "/v1/allocation/" + who.alloc_id + "/identities";
  out.headers = {{"x-nomad-node-secret", node_secret}, {"x-nomad-task", who.task}};
  return out;
}

std::string default_identity_in(const json::value& response) {
  boost::system::error_code missing;
  const json::value* const token = response.find_pointer("/Tokens/default", missing);
  return token != nullptr && token->is_string() ? std::string(token->get_string()) : "";
}

Catalogue::Answer Catalogue::ask(const std::string& question, const world::TaskKey& who) {
  if (!questions_.contains(question)) deadline_.reset();
  return HeldQuestions::ask(question, who);
}

void Catalogue::forget(const std::string& question, const world::TaskKey& who) {
  deadline_.reset();
  HeldQuestions::forget(question, who);
}

void Catalogue::forget(const world::TaskKey& who) {
  deadline_.reset();
  HeldQuestions::forget(who);
}

Catalogue::Answer Catalogue::identities(const world::TaskKey& who) {
  const std::string question = identities_question(who);
  asked_as_[question] = who;
  return ask(question, who);
}

void Catalogue::renew_identities_by(const world::TaskKey& who, Instant when) {
  Question& tokens = questions_.at(identities_question(who));
  deadline_.reset();
  if (!tokens.call) tokens.due = std::min(tokens.due, when);
}

base::Failures Catalogue::failures_as(const std::string& question, const world::TaskKey& who) const {
  return failures(own_question(question, who));
}

Catalogue::Answer Catalogue::ask_as(const std::string& question, const world::TaskKey& who) {
  identities(who);
  const std::string own = own_question(question, who);
  asked_as_[own] = who;
  return ask(own, who);
}

void Catalogue::forget_as(const std::string& question, const world::TaskKey& who) {
  forget(own_question(question, who), who);
}

std::string Catalogue::token_of(const world::TaskKey& who) const {
  const auto found = questions_.find(identities_question(who));
  if (found == questions_.end() || found->second.answer == nullptr) return "";
  return default_identity_in(*found->second.answer);
}

std::optional<std::pair<std::string, wire::rpc::ApiForward>> Catalogue::take_due(Now now,
                                                                                 const std::string& node_secret) {
  deadline_.reset();
  std::erase_if(asked_as_, [&](const auto& entry) { return !questions_.contains(entry.first); });
  std::erase_if(signed_at_, [&](const auto& entry) { return !questions_.contains(entry.first); });
  for (auto& [text, question] : questions_) {
    if (question.due > now.instant) continue;
    wire::rpc::ApiForward body{.method = "GET", .target = {}, .headers = {}, .body = {}, .node_id = {}};
    const auto owner = asked_as_.find(text);
    if (text.starts_with(identities_prefix)) {
      body = identities_request(owner->second, node_secret);
    } else if (owner != asked_as_.end()) {
      const std::string token = token_of(owner->second);
      if (token.empty()) {
        question.due = Instant::never();  // wait until the task has a token
        continue;
      }
      body.target = target(text.substr(0, text.rfind(owner_separator)), question, server_query_wait);
      body.headers["x-nomad-token"] = token;
    } else {
      body.target = target(text, question, server_query_wait);
    }
    question.due = now.instant + timeout;
    return std::pair(text, std::move(body));
  }
  return std::nullopt;
}

void Catalogue::put(const std::string& question, wire::rpc::CallId call) { questions_.at(question).call = call; }

std::vector<world::TaskKey> Catalogue::answered(Now now, wire::rpc::CallId call, const wire::rpc::Body& body,
                                                Rng& rng) {
  const auto found = answered_by(call);
  if (found == questions_.end()) return {};
  auto& [text, question] = *found;
  deadline_.reset();
  question.call.reset();
  const bool is_tokens = text.starts_with(identities_prefix);
  const auto owner = asked_as_.find(text);
  const auto* reply = base::get_if<wire::rpc::ApiReply>(&body);
  json::error_code error;
  json::value value;
  if (reply != nullptr && reply->status == 200 && !reply->more) value = json::parse(reply->body.data, error);
  const bool is_nothing = reply != nullptr && reply->status == 404 && owner != asked_as_.end() && !is_tokens;
  const bool is_list = value.is_array() && !is_tokens;
  const bool is_one = value.is_object() && owner != asked_as_.end();
  if ((!is_list && !is_one && !is_nothing) || error) {
    const bool is_denied = reply != nullptr && reply->status == 403;
    // The token may be invalid because the servers' state was replaced, so renew it. Rate-limit these renewals: if the
    // task simply lacks permission, it would otherwise receive new tokens continuously.
    if (is_denied && owner != asked_as_.end() && !is_tokens)
      if (const auto tokens = questions_.find(identities_question(owner->second)); tokens != questions_.end())
        tokens->second.due = std::min(tokens->second.due, signed_at_[tokens->first] + min_token_interval);
    const bool was_interrupted = question.answer != nullptr && !question.failures.any() && !is_denied;
    auto told = fail(now, question, failure_text(body), is_denied, rng);
    // A change of server ends all blocking queries, and must not keep a running task's files outdated for a backoff.
    if (was_interrupted) question.due = std::min(question.due, now.instant + min_server_query_interval);
    if (!is_tokens) return told;
    // Do not use `nomad_retry`: it applies to templates and may exceed the token's remaining lifetime.
    question.due = now.instant + rng.between(tokens_retry, 2 * tokens_retry);
    return {};
  }
  if (!is_tokens) {
    question.due = now.instant + min_server_query_interval;
    return take(question, index_in(reply->headers, "X-Nomad-Index"), std::move(value));
  }
  question.due = renewal_of(now, value);
  signed_at_[text] = now.instant;
  for (auto& [other, waits] : questions_)
    if (const auto whose = asked_as_.find(other); whose != asked_as_.end() && whose->second == owner->second &&
                                                  !other.starts_with(identities_prefix) &&
                                                  waits.due == Instant::never())
      waits.due = now.instant;
  return take(question, 0, std::move(value));
}

Instant Catalogue::deadline() const {
  if (deadline_) return *deadline_;
  Instant out = Instant::never();
  for (const auto& [text, question] : questions_) out = std::min(out, question.due);
  deadline_ = out;
  return out;
}

}  // namespace core::client

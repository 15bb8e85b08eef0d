#include "core/api/operator/webhook.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/api/agent/inspection.hpp"
#include "core/webhook/exchange.hpp"

namespace core::api {
namespace {

boost::json::value test_result_json(const Call& call, const std::string& key, const webhook::Receiver& receiver) {
  if (receiver.url.empty()) return nullptr;
  const world::HttpAnswered& answer = call.request.fetched.at(key);
  const bool is_accepted = webhook::verdict_of(answer) == webhook::Verdict::accepted;
  return boost::json::object{{"Status", answer.status},
                             {"Error", is_accepted ? "" : webhook::failure_text(answer, receiver)}};
}

}  // namespace

Outcome webhook_test(Call& call) {
  if (call.query.get("server_id").empty() && !call.view.is_raft_leader()) return ToLeader{};
  if (auto there = other_agent(call)) return std::move(*there);
  const core::telemetry::Config& config = call.view.telemetry();
  const webhook::Receiver hook{config.problem_webhook_url, config.problem_webhook_token, config.problem_webhook_format};
  const webhook::Receiver heartbeat{config.problem_heartbeat_url};
  const std::string server = call.view.node_name();
  if (hook.url.empty() && heartbeat.url.empty())
    return failure(400, fmt::format("server \"{}\" has no telemetry.problem_webhook_url", server));
  if (!hook.url.empty() && !call.request.fetched.contains("webhook"))
    return FetchDocument{webhook::test_request(hook, call.view.region(), server, call.now.wall), "webhook"};
  if (!heartbeat.url.empty() && !call.request.fetched.contains("heartbeat"))
    return FetchDocument{webhook::heartbeat_request(heartbeat.url), "heartbeat"};
  return json_answer(call, boost::json::object{{"Server", server},
                                               {"Format", webhook::format_of(hook).name},
                                               {"Webhook", test_result_json(call, "webhook", hook)},
                                               {"Heartbeat", test_result_json(call, "heartbeat", heartbeat)}});
}

}  // namespace core::api

#include "core/agent/requests/audit_log.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <boost/json/parse.hpp>
#include "core/agent/world_calls.hpp"
#include "core/api/acl/audit_facts.hpp"
#include "core/api/jobs/job_intake.hpp"
#include "core/api/query.hpp"
#include "core/base/glob.hpp"
#include "core/base/text.hpp"
#include "core/describe/loose_json.hpp"
#include "core/describe/text.hpp"

namespace core::agent {
namespace {

constexpr const char* received_stage = "OperationReceived";
constexpr const char* complete_stage = "OperationComplete";
constexpr const char* audit_refusal = "the audit log cannot be written, so the request was refused";
constexpr Duration longest_audit_write = 10s;
constexpr std::size_t max_audit_backlog_bytes = 8 << 20;
constexpr std::size_t max_audit_text_bytes = 4096;
constexpr std::size_t max_audited_job_bytes = 256 << 10;  // it is parsed on the event loop
constexpr std::uint16_t caller_left_status = 499;

std::string without_secret(std::string text, const std::string& secret) {
  constexpr std::size_t shortest_secret = 36;
  while (secret.size() >= shortest_secret && text.contains(secret))
    text.replace(text.find(secret), secret.size(), "REDACTED");
  return text;
}

std::string audit_text(std::string text, const std::string& secret) {
  return without_secret(std::move(text), secret).substr(0, max_audit_text_bytes);
}

// A registration names its job only in the body. The first record must have that name before any handler runs, and a
// request that is refused has no other. So this asks the function by which the handler will find it.
boost::json::value requested_job(const api::Request& request, const std::string& secret) {
  const auto query = api::Query::parse(request.target);
  if (!query || request.body.size() > max_audited_job_bytes) return {};
  const auto body = api::body_object(request);
  const state::JobName name = body ? api::job_named_in(*query, *body) : state::JobName{};
  if (name.job_id.empty()) return {};
  return boost::json::object{{"id", audit_text(name.job_id, secret)},
                             {"namespace", audit_text(name.namespace_, secret)}};
}

// What the handler knows replaces what this agent has assumed.
void add_facts(boost::json::object& payload, const std::string& text) {
  boost::system::error_code ignored;
  const boost::json::value parsed = boost::json::parse(text, ignored);
  const describe::LooseJson facts(parsed);
  if (facts["auth"].value().is_object()) payload["auth"] = facts["auth"].value();
  for (const char* const key : {"objects", "login"})
    if (!facts[key].value().is_null()) payload["response"].get_object()[key] = facts[key].value();
  const describe::LooseJson first = facts.at("/objects/0");
  if (auto* const job = payload["request"].get_object().if_contains("job");
      job != nullptr && first["type"].text() == "job")
    *job = boost::json::object{{"id", first["id"].text()}, {"namespace", first["namespace"].text()}};
}

}  // namespace

void AuditLog::on(Turn& turn, const world::ApiRequested& event) {
  if (!config_.audit || open_.contains(event.request)) return;
  const auto query = api::Query::parse(event.target);
  const std::string path(query ? query->path() : "");
  const auto is_wanted = [&](const char* stage) {
    const auto matches = [](const std::vector<std::string>& globs, std::string_view text) {
      return std::ranges::any_of(globs, [&](const std::string& glob) { return base::matches_glob(glob, text); });
    };
    return std::ranges::none_of(config_.audit->filters, [&](const AuditFilter& filter) {
      return matches(filter.endpoints, path) && matches(filter.stages, stage) &&
             matches(filter.operations, event.method);
    });
  };
  Open open{{}, api::secret_of({.headers = event.headers}), is_wanted(received_stage), is_wanted(complete_stage)};
  open.is_enforced = config_.audit->enforced && path != "/v1/agent/health" && path != "/v1/metrics";
  open.is_identified =
      open.secret.empty() || !(open.wants_received || open.wants_complete) || !(config_.acl.enabled || event.by_task);
  using Object = boost::json::object;
  Object request{
      {"id", rng_.uuid()},
      {"operation", event.method},
      {"endpoint", audit_text(api::without_secrets(event.target), open.secret)},
      {"namespace", Object{{"id", audit_text(query ? query->namespace_or_default() : "", open.secret)}}},
      {"request_meta",
       Object{{"remote_address", event.remote_address},
              {"user_agent",
               audit_text(event.headers.contains("user-agent") ? event.headers.at("user-agent") : "", open.secret)}}},
      {"node_meta", Object{{"ip", config_.audit->http_address}}}};
  open.awaits_job = path == "/v1/jobs" && event.method != "GET";
  if (open.awaits_job) request["job"] = nullptr;
  open.payload = {{"id", rng_.uuid()},
                  {"stage", ""},
                  {"type", "audit"},
                  {"timestamp", describe::wall_time_text(turn.now.wall)},
                  {"version", 1},
                  {"auth", Object{{"accessor_id", open.is_identified ? "anonymous" : "unknown"},
                                  {"name", open.is_identified ? "Anonymous Token" : ""},
                                  {"create_time", describe::wall_time_text({})}}},
                  {"request", std::move(request)}};
  open_.emplace(event.request, std::move(open));
}

bool AuditLog::holds(Turn& turn, ApiRequest& request) {
  if (!config_.audit || request.caller.is_local() || request.caller.is_another_agent()) return false;
  const auto found = open_.find(request.caller.http);
  // Its caller has left, perhaps before it was recorded. Only a request that has begun to write goes on.
  if (found == open_.end()) return request.request.next == nullptr && request.writes == 0;
  Open& open = found->second;
  if (open.wants_complete && request.request.method != "GET") request.request.headers[api::audit_header] = "true";
  if (!request.request.body_follows && std::exchange(open.awaits_job, false))
    open.payload["request"].get_object()["job"] = requested_job(request.request, open.secret);
  if (!open.is_identified) {
    const auto who = turn.view()->identity(open.secret);
    if (!who) {
      turn.carry_out(request, api::AskIdentity{open.secret});
      return true;
    }
    open.is_identified = who->has_value();
    if (*who) open.payload["auth"] = api::audited_caller(**who, open.secret);
  }
  // The headers of a large registration are only checked. Its record waits for the body, which is routed again.
  if (open.awaits_job) return false;
  if (!std::exchange(open.wants_received, false)) return false;
  const bool is_added = add(turn, open, received_stage);
  if (!open.is_enforced) return false;
  if (is_added)
    next_.requests.push_back(std::move(request));
  else
    turn.carry_out(request, api::failure(500, audit_refusal));
  return true;
}

void AuditLog::on(Turn& turn, const world::ApiCancelled& event) {
  complete(turn, {event.request, caller_left_status, {}, "the caller closed the connection"});
}

bool AuditLog::complete(Turn& turn, const world::ApiAnswered& response) {
  auto entry = open_.extract(response.request);
  if (entry.empty()) return false;
  Open& open = entry.mapped();
  if (open.wants_received) add(turn, open, received_stage);
  boost::json::object& shown = open.payload["response"].emplace_object();
  shown["status_code"] = response.status;
  // A conflict over a variable is answered with its values, and further lines can quote a job.
  if (response.status >= 400 && !response.body.empty() && !response.body.starts_with('{'))
    shown["error"] = audit_text(response.body.substr(0, response.body.find('\n')), open.secret);
  if (const auto index = response.headers.find("X-Nomad-Index"); index != response.headers.end())
    shown["index"] = base::parse_number<std::uint64_t>(index->second).value_or(0);
  // Only an accepted token is redacted here. A login ignores its token, so any other text could erase the subject.
  if (const auto facts = response.headers.find(api::audit_header); facts != response.headers.end())
    add_facts(open.payload,
              without_secret(facts->second, config_.acl.enabled && open.is_identified ? open.secret : ""));
  return open.wants_complete && add(turn, open, complete_stage) && open.is_enforced && !response.more;
}

void AuditLog::record_responses(Turn& turn, std::size_t from) {
  if (!config_.audit) return;
  for (std::size_t at = from; at < turn.out.size();) {
    auto* const found = base::get_if<world::ApiAnswered>(&turn.out[at]);
    bool waits = false;
    if (found != nullptr && found->status != 100) {
      const world::ApiAnswered response{found->request, found->status, found->headers,
                                        found->body.substr(0, max_audit_text_bytes), found->more};
      found->headers.erase(api::audit_header);
      waits = complete(turn, response);  // may add effects, which moves `found`
    }
    if (!waits) {
      ++at;
      continue;
    }
    next_.responses.push_back(std::move(base::get<world::ApiAnswered>(turn.out[at])));
    turn.out.erase(turn.out.begin() + static_cast<std::ptrdiff_t>(at));
  }
  flush(turn);
}

bool AuditLog::add(Turn& turn, const Open& open, const char* stage) {
  if (next_.lines.size() > max_audit_backlog_bytes || (calls_.has_open() && gives_up_at_ == Instant::never())) {
    release(turn, {}, "the disk does not keep up");
    return false;
  }
  boost::json::object payload = open.payload;
  payload["stage"] = stage;
  next_.lines += api::json_text(boost::json::object{{"created_at", describe::wall_time_text(turn.now.wall)},
                                                    {"event_type", "audit"},
                                                    {"payload", std::move(payload)}},
                                false) +
                 '\n';
  return true;
}

void AuditLog::flush(Turn& turn) {
  if (calls_.has_open() || next_.lines.empty()) return;
  writing_ = std::exchange(next_, {});
  gives_up_at_ = turn.now.instant + longest_audit_write;
  ask(turn, calls_, world::AppendAudit{{}, std::move(writing_.lines)}, no_limit,
      [this](Turn& later, const world::DiskBatchDone& done) {
        gives_up_at_ = Instant::never();
        release(later, std::exchange(writing_, {}), done.error);
      });
}

// A response is sent even if its record failed: the request is on record and has taken effect.
void AuditLog::release(Turn& turn, Batch batch, const std::string& error) {
  if (!error.empty())
    failures_.log(turn, {world::LogLevel::error, "audit", "failed to write the audit log", {{"error", error}}});
  for (world::ApiAnswered& response : batch.responses) turn.out.emplace_back(std::move(response));
  for (ApiRequest& request : batch.requests) {
    error.empty() ? turn.route(std::move(request)) : turn.carry_out(request, api::failure(500, audit_refusal));
  }
}

void AuditLog::wake(Turn& turn) {
  if (turn.now.instant < gives_up_at_) return;
  gives_up_at_ = Instant::never();
  for (Batch* batch : {&writing_, &next_})
    release(turn, std::exchange(*batch, {batch->lines, {}, {}}), "the disk does not answer");
}

void AuditLog::add_metrics(Now /*now*/, std::vector<base::Metric>& out) const {
  if (config_.audit) out.push_back(base::Metric::counter_of("agent.audit.failures", failures_.count()));
}

}  // namespace core::agent

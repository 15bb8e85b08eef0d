#include "simulator/search/shards/jobs_api.hpp"

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "agent/cli/jobs/placement.hpp"
#include "simulator/search/shards/job.hpp"

namespace simulator::shards {
namespace {

namespace cli = agent::cli;

constexpr std::chrono::seconds call_time_limit{10};

Answer<void> without_value(const Answer<cli::Json>& answer) {
  if (!answer) return std::unexpected(answer.error());
  return {};
}

}  // namespace

JobsApi::JobsApi(std::vector<std::string> addresses) : addresses_(std::move(addresses)) {
  call_.api().options().patience = call_time_limit;
}

Answer<cli::Json> JobsApi::ask(const char* purpose, const char* capability,
                               const std::function<Reply(cli::Api&)>& call) {
  CallError error;
  for (std::size_t tries = 0; tries < addresses_.size(); ++tries) {
    call_.api().options().address = addresses_[current_];
    Reply reply = call(call_.api());
    if (reply) return std::move(*reply);
    error = {reply.error().status, fmt::format("cannot {}: {}", purpose, reply.error().text)};
    if (error.status == 403) error.text += fmt::format("; NOMAD_TOKEN needs the capability {}", capability);
    if (!error.is_temporary()) break;
    current_ = (current_ + 1) % addresses_.size();
    if (error.status != 0) break;
  }
  return std::unexpected(std::move(error));
}

Answer<Prospect> JobsApi::plan(const cli::Json& job) {
  const cli::Json body = boost::json::object{{"Job", job}};
  const auto answer = ask("plan a shard", "submit-job", [&](cli::Api& api) {
    return api.put("/v1/job/" + cli::text(job, "ID") + "/plan", {}, &body);
  });
  if (!answer) return std::unexpected(answer.error());
  Prospect out;
  for (const auto& [group, metrics] : cli::members(*answer, "FailedTGAllocs")) {
    out.obstacles = cli::format_metrics(*metrics, false, "  ");
    out.may_come = cli::number(*metrics, "NodesExhausted") > 0 || cli::size(cli::at(*metrics, "QuotaExhausted")) > 0;
  }
  while (out.obstacles.ends_with('\n')) out.obstacles.pop_back();
  return out;
}

Answer<void> JobsApi::submit(const cli::Json& job) {
  const cli::Json body = boost::json::object{{"Job", job}};
  return without_value(
      ask("submit a shard", "submit-job", [&](cli::Api& api) { return api.put("/v1/jobs", {}, &body); }));
}

Answer<void> JobsApi::purge(const std::string& id) {
  const auto answer = ask("purge a shard", "submit-job",
                          [&](cli::Api& api) { return api.remove("/v1/job/" + id, {{"purge", "true"}}); });
  if (!answer && answer.error().status == 404) return {};
  return without_value(answer);
}

Answer<std::map<std::string, std::string>> JobsApi::list(const std::string& prefix) {
  const auto answer =
      ask("list jobs", "list-jobs", [&](cli::Api& api) { return api.get("/v1/jobs", {{"prefix", prefix}}); });
  if (!answer) return std::unexpected(answer.error());
  std::map<std::string, std::string> out;
  for (const cli::Json& job : cli::items(*answer))
    if (const std::string id = cli::text(job, "ID"); id.starts_with(prefix))
      out[id] = cli::text(job, "Status") + boost::json::serialize(cli::at(job, {"JobSummary", "Summary"}));
  return out;
}

Answer<cli::Json> JobsApi::allocation(const std::string& job_id) {
  const auto answer = ask("read a shard's allocation", "read-job",
                          [&](cli::Api& api) { return api.get("/v1/job/" + job_id + "/allocations"); });
  if (!answer) return std::unexpected(answer.error());
  cli::Json first;
  for (const cli::Json& alloc : cli::items(*answer))
    if (first.is_null() || cli::number(alloc, "CreateIndex") < cli::number(first, "CreateIndex")) first = alloc;
  return first;
}

Answer<std::string> JobsApi::log(const std::string& alloc_id, const std::string& type) {
  std::string out;
  const auto answer = ask("read a shard's output", "read-logs", [&](cli::Api& api) -> Reply {
    auto bytes = api.bytes("/v1/client/fs/logs/" + cli::url_escaped(alloc_id),
                           {{"task", task_name}, {"type", type}, {"origin", "start"}, {"plain", "true"}});
    if (!bytes) return std::unexpected(bytes.error());
    out = std::move(*bytes);
    return cli::Json();
  });
  if (!answer) return std::unexpected(answer.error());
  return out;
}

}  // namespace simulator::shards

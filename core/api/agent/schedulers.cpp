// Routes for a server's scheduler workers: their number and the job types they handle.
#include "core/server/leader/scheduling/scheduler_workers.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include <boost/json/array.hpp>

#include "core/api/routes.hpp"
#include "core/describe/json.hpp"

namespace core::api {
namespace {

namespace json = boost::json;

constexpr std::int64_t max_schedulers = 1024;

json::array kinds_json(const server::SchedulerWorkers& workers) {
  json::array out;
  for (const std::string_view kind : server::scheduler_kinds)
    if (workers.take(kind)) out.push_back(json::string(kind));
  return out;
}

std::string own_name(const Call& call) { return fmt::format("{}.{}", call.view.node_name(), call.view.region()); }

Answer configuration(const Call& call, const server::SchedulerWorkers& workers) {
  return json_answer(call, json::object{{"server_id", own_name(call)},
                                        {"num_schedulers", workers.count},
                                        {"enabled_schedulers", kinds_json(workers)}});
}

// Returns nullopt if the body is invalid.
std::optional<server::SchedulerWorkers> workers_in(const json::object& body) {
  const auto count = number_member(body, "num_schedulers");
  if (!count || *count < 0 || *count > max_schedulers) return std::nullopt;
  server::SchedulerWorkers out{static_cast<std::uint32_t>(*count), {}};
  const json::value* const kinds = member(body, "enabled_schedulers");
  if (kinds == nullptr || kinds->is_null()) return out;
  if (!kinds->is_array()) return std::nullopt;
  for (const json::value& kind : kinds->get_array()) {
    if (!kind.is_string() || std::ranges::find(server::scheduler_kinds, std::string_view(kind.get_string())) ==
                                 server::scheduler_kinds.end())
      return std::nullopt;
    out.enabled.emplace_back(kind.get_string());
  }
  return out;
}

}  // namespace

Outcome schedulers_list(Call& call) {
  if (!call.view.is_server()) return failure(400, "Server only endpoint");
  const server::SchedulerWorkers workers = call.view.scheduler_workers();
  const std::size_t busy = call.view.evaluations_at_work();
  WallTime started = call.now.wall;
  started.unix_ns -= call.view.age().count();
  json::array out;
  for (std::uint32_t i = 0; i < workers.count; ++i) {
    // Only the leader's schedulers process evaluations.
    const bool leads = call.view.is_leader();
    out.push_back(json::object{{"id", fmt::format("scheduler-{}", i + 1)},
                               {"enabled_schedulers", kinds_json(workers)},
                               {"started", describe::to_json(started)},
                               {"status", leads ? "Started" : "Paused"},
                               {"workload_status", !leads     ? "Paused"
                                                   : i < busy ? "Scheduling"
                                                              : "WaitingToDequeue"}});
  }
  return json_answer(call, json::object{{"server_id", own_name(call)}, {"schedulers", std::move(out)}});
}

Outcome schedulers_configuration(Call& call) {
  if (!call.view.is_server()) return failure(400, "Server only endpoint");
  return configuration(call, call.view.scheduler_workers());
}

Outcome schedulers_configure(Call& call) {
  if (!call.view.is_server()) return failure(400, "Server only endpoint");
  const auto body = body_object(call.request);
  if (!body) return body.error();
  auto workers = workers_in(*body);
  if (!workers) return failure(400, "Invalid request");
  Answer answer = configuration(call, *workers);
  return SetSchedulers{std::move(*workers), std::move(answer)};
}

}  // namespace core::api

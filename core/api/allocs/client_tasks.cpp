// Routes that control the tasks on this client, report their service checks and garbage collect allocations.
#include <algorithm>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>

#include <fmt/format.h>

#include "core/api/cross_site.hpp"
#include "core/api/routes.hpp"
#include "core/base/text.hpp"
#include "core/describe/json.hpp"

namespace core::api {
namespace {

std::string header(const Request& request, const std::string& name) {
  const auto found = request.headers.find(name);
  return found == request.headers.end() ? "" : found->second;
}

/// Returns an error if the request cannot be upgraded to a websocket. Cross-site requests are rejected, so that a web
/// page cannot reach tasks through an operator's browser.
std::optional<Answer> no_websocket(const Call& call) {
  const Request& request = call.request;
  if (header(request, "upgrade").empty() || header(request, "sec-websocket-key").empty())
    return failure(400,
                   "Bad Request\nfailed to upgrade connection: websocket: the client is not using the websocket "
                   "protocol: 'upgrade' token not found in 'Connection' header");
  // The agent that first received the request checks the origin.
  if (!request.forwarded && is_cross_site(request, call.view.allowed_origin()))
    return failure(403, "Forbidden\nfailed to upgrade connection: websocket: request origin not allowed");
  return std::nullopt;
}

/// Exec into a task without isolation gives access to the host, so it also requires alloc-node-exec. Only the task's
/// own client knows whether an external driver isolates.
std::optional<Outcome> exec_refused(Call& call, const std::string& task) {
  const auto stored = call.view.state() != nullptr ? call.state().alloc(call.id) : nullptr;
  const model::Allocation* const local = call.view.alloc(call.id);
  const model::Allocation* const alloc = stored != nullptr ? stored.get() : local;
  // Without such a task, the request fails later.
  if (alloc == nullptr || alloc->job == nullptr) return std::nullopt;
  const model::TaskGroup* const group = alloc->job->find_group(alloc->task_group);
  if (group == nullptr) return std::nullopt;
  const auto found = std::ranges::find(group->tasks, task, &model::Task::name);
  if (found == group->tasks.end()) return std::nullopt;
  if (found->driver != "raw_exec") {
    if (local == nullptr || call.view.isolates_tasks(found->driver)) return std::nullopt;
    if (call.request.trusted && call.view.acl().enabled) {
      auto identity = call.view.identity(secret_of(call.request));
      if (!identity) return AskIdentity{secret_of(call.request)};
      if (!identity->has_value()) return permission_denied();
      call.identity = std::move(**identity);
    }
  }
  if (call.may("alloc-node-exec", alloc->namespace_)) return std::nullopt;
  return denied_without("alloc-node-exec");
}

/// Returns an error for a cross-site garbage collection request. These routes also accept GET, and the router's
/// cross-site check skips GET requests.
std::optional<Answer> collection_refused(const Call& call) {
  if (call.request.forwarded) return std::nullopt;
  return refused_as_cross_site_write(call.request, call.view.allowed_origin());
}

/// Finds a port by its label, its number on the host, or its number in the task, in that order.
std::expected<model::AllocatedPort, Answer> port_named(const model::Allocation& alloc, const std::string& name) {
  const std::vector<model::AllocatedPort>& ports = alloc.allocated_resources.shared.ports;
  const std::int32_t number = base::parse_number<std::int32_t>(name).value_or(0);
  auto found = std::ranges::find(ports, name, &model::AllocatedPort::label);
  for (const auto field : {&model::AllocatedPort::value, &model::AllocatedPort::to})
    if (found == ports.end() && number > 0) found = std::ranges::find(ports, number, field);
  if (found != ports.end()) return *found;
  std::string known;
  for (const model::AllocatedPort& port : ports)
    known += fmt::format("{}{} ({})", known.empty() ? "" : ", ", port.label, port.to > 0 ? port.to : port.value);
  return std::unexpected(
      failure(400, fmt::format("the allocation has no port \"{}\"; it has {}", name, known.empty() ? "none" : known)));
}

}  // namespace

Outcome client_checks(Call& call) {
  if (auto there = other_client(call)) return std::move(*there);
  const auto checks = call.view.checks(call.id);
  if (!checks) return failure(404, fmt::format("Unknown allocation \"{}\"", call.id));
  return json_answer(call, *checks);
}

Outcome client_restart(Call& call) {
  const auto body = body_object(call.request, true);
  if (!body) return body.error();
  const auto task = text_member(*body, "TaskName");
  if (!task) return task.error();
  const auto all = bool_member(*body, "AllTasks");
  if (!all) return all.error();
  if (*all && !task->empty()) return failure(400, "TaskName must not be set if AllTasks is true");
  if (auto there = other_client(call)) return std::move(*there);
  return TellTasks{.alloc_id = call.id, .task = *task, .signal = {}, .in_turn = *all};
}

Outcome client_signal(Call& call) {
  const auto body = body_object(call.request);
  if (!body) return body.error();
  const auto task = text_member(*body, "Task");
  if (!task) return task.error();
  auto signal = text_member(*body, "Signal");
  if (!signal) return signal.error();
  if (signal->empty()) return failure(400, "missing signal");
  if (!signal->starts_with("SIG")) signal->insert(0, "SIG");
  if (auto there = other_client(call)) return std::move(*there);
  return TellTasks{.alloc_id = call.id, .task = *task, .signal = *signal};
}

// Task schedules are a Nomad Enterprise feature. Respond as the community edition does.
Outcome client_pause(Call& call) {
  if (call.request.method != "GET") {
    const auto body = body_object(call.request, true);
    if (!body) return body.error();
    const auto state = text_member(*body, "ScheduleState");
    if (!state) return state.error();
    if (*state != "pause" && *state != "run" && *state != "scheduled")
      return failure(400, "Not a valid task schedule state");
  }
  if (auto there = other_client(call)) return std::move(*there);
  return failure(500, "Enterprise only");
}

Outcome client_collect(Call& call) {
  if (auto refused = collection_refused(call)) return std::move(*refused);
  if (auto there = other_node(call, call.query.get("node_id"))) return std::move(*there);
  return CollectAllocs{};
}

Outcome client_collect_alloc(Call& call) {
  if (auto refused = collection_refused(call)) return std::move(*refused);
  if (!is_uuid(call.id)) return failure(404, fmt::format("Unknown allocation \"{}\"", call.id));
  if (auto there = other_client(call)) return std::move(*there);
  return CollectAllocs{call.id};
}

Outcome talk_to(Call& call, TalkToTask what) {
  const auto tty = call.query.boolean("tty", false);
  if (!tty) return failure(500, fmt::format("tty value is not a boolean: {}", tty.error()));
  what.tty = *tty;
  if (auto refused = no_websocket(call)) return std::move(*refused);
  if (auto refused = exec_refused(call, what.task)) return std::move(*refused);
  if (auto there = other_client(call)) {
    // Nomad's API clients expect to receive the error as a websocket message, so upgrade the connection anyway.
    const auto* const refused = base::get_if<Answer>(&*there);
    if (refused == nullptr) return std::move(*there);
    what.refusal = refused->body;
  }
  return what;
}

Outcome client_exec(Call& call) {
  boost::json::error_code error;
  const boost::json::value given = boost::json::parse(call.query.get("command"), error);
  TalkToTask out{.alloc_id = call.id, .task = call.query.get("task")};
  if (error || !given.is_array())
    return failure(500, fmt::format("failed to marshal command into json: {}",
                                    error ? error.message() : "command must be a list of strings"));
  for (const boost::json::value& word : given.get_array()) {
    if (!word.is_string())
      return failure(500, "failed to marshal command into json: command arguments must be strings");
    out.command.emplace_back(word.get_string());
  }
  return talk_to(call, std::move(out));
}

// Without an upgrade, the response only describes the port. The client connects to the port on its own host, as a
// health check does, so neither the driver nor the network mode matters.
Outcome client_port_forward(Call& call) {
  const bool connects = !header(call.request, "upgrade").empty();
  if (auto refused = connects ? no_websocket(call) : std::nullopt) return std::move(*refused);
  if (auto there = other_client(call)) return std::move(*there);
  const model::Allocation* const alloc = call.view.alloc(call.id);
  // The port of an ended allocation may belong to another one.
  if (alloc == nullptr || alloc->client_terminal()) return failure(404, "the allocation has ended");
  if (alloc->client_status != model::ClientStatus::running) return failure(409, "the allocation is not running");
  const auto port = port_named(*alloc, call.query.get("port"));
  if (!port) return port.error();
  if (!connects) return json_answer(call, describe::to_json(*port));
  return TalkToTask{.alloc_id = call.id, .address = port->host_ip, .port = static_cast<std::uint16_t>(port->value)};
}

}  // namespace core::api

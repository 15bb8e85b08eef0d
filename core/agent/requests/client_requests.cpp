#include "core/agent/requests/client_requests.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/agent/world_calls.hpp"
#include "core/client/node/metadata.hpp"

namespace core::agent {
namespace {

api::Answer empty_object() { return {200, {{"Content-Type", "application/json"}}, "{}"}; }

api::Answer unknown_alloc(const std::string& id) {
  return api::failure(404, fmt::format("Unknown allocation \"{}\"", id));
}

std::optional<api::Answer> refusal_to_tell(const ClientHalf& client, const api::TellTasks& what) {
  const model::Allocation* const alloc = client.alloc(what.alloc_id);
  if (alloc == nullptr) return unknown_alloc(what.alloc_id);
  if (!what.task.empty() && !alloc->task_states.contains(what.task))
    return api::failure(404, fmt::format("Could not find task runner for task: {}", what.task));
  const auto signals = client->node().attributes.find("os.signals");
  if (!what.signal.empty() && signals != client->node().attributes.end() &&
      !("," + signals->second + ",").contains("," + what.signal + ","))
    return api::failure(400, fmt::format("invalid signal \"{}\"", what.signal));
  const bool restarts_allocation = what.in_turn || (what.signal.empty() && what.task.empty());
  if (restarts_allocation && (alloc->server_terminal() || alloc->client_terminal()))
    return api::failure(500, "restart of an alloc that should not run");
  const bool any_runs =
      what.in_turn || std::ranges::any_of(alloc->task_states, [&](const auto& task) {
        return (what.task.empty() || what.task == task.first) && task.second.state == model::TaskRunState::running;
      });
  if (!any_runs) return api::failure(400, "Task not running");
  return std::nullopt;
}

}  // namespace

boost::json::value metadata_json(const client::Metadata& metadata) {
  boost::json::object merged, configured, changed;
  for (const auto& [key, value] : metadata.merged()) merged[key] = value;
  for (const auto& [key, value] : metadata.configured()) configured[key] = value;
  for (const auto& [key, value] : metadata.changed())
    changed[key] = value ? boost::json::value(*value) : boost::json::value();
  return boost::json::object{
      {"Meta", std::move(merged)}, {"Dynamic", std::move(changed)}, {"Static", std::move(configured)}};
}

void ClientRequests::read_file(Turn& turn, const Caller& caller, api::ReadFile what) {
  ask(turn, replies_.calls_for(caller), std::move(what.read), host_timeout,
      [this, caller, reply = std::move(what.answer)](Turn& later, const world::AllocFileRead& read) {
        replies_.answer(later, caller, reply(read));
      });
}

void ClientRequests::on(Turn& turn, const Routed<api::ReadFile>& routed) {
  read_file(turn, routed.request.caller, std::move(routed.what));
}

void ClientRequests::on(Turn& turn, const Routed<api::ListFiles>& routed) {
  const Caller caller = routed.request.caller;
  ask(turn, replies_.calls_for(caller), std::move(routed.what.list), host_timeout,
      [this, caller, reply = std::move(routed.what.answer), then_read = std::move(routed.what.then_read)](
          Turn& later, const world::AllocDirListed& listed) {
        if (auto next = then_read ? then_read(listed) : std::nullopt) return read_file(later, caller, std::move(*next));
        replies_.answer(later, caller, reply(listed));
      });
}

void ClientRequests::on(Turn& turn, const Routed<api::TellTasks>& routed) {
  const api::TellTasks& what = routed.what;
  if (auto refusal = refusal_to_tell(client_, what))
    return replies_.answer(turn, routed.request.caller, std::move(*refusal));
  client_.feed(turn, client::TasksTold{what.alloc_id, what.task, what.signal, what.in_turn});
  replies_.answer(turn, routed.request.caller, empty_object());
}

void ClientRequests::on(Turn& turn, const Routed<api::CollectAllocs>& routed) {
  const Caller& caller = routed.request.caller;
  const std::string& id = routed.what.alloc_id;
  if (!client_ || (!id.empty() && client_.alloc(id) == nullptr))
    return replies_.answer(turn, caller, unknown_alloc(id));
  if (!id.empty() && !client_->can_collect(id))
    return replies_.fail(turn, caller, 500, "No such allocation on client, or allocation not eligible for GC");
  client_.feed(turn, client::CollectionRequested{id});
  replies_.answer(turn, caller, {});
}

void ClientRequests::on(Turn& turn, const Routed<api::RenewNodeIdentity>& routed) {
  client_.feed(turn, client::IdentityRenewalWanted{});
  replies_.answer(turn, routed.request.caller, empty_object());
}

// This call has no timeout, because a slow disk write may still succeed.
void ClientRequests::on(Turn& turn, const Routed<api::ChangeMetadata>& routed) {
  const Caller caller = routed.request.caller;
  const parts::Ticket ticket = replies_.calls_for(caller).open<client::MetadataKept>(
      turn.now.instant, parts::Wait::without_limit("the node's metadata to be stored"),
      [this, caller, reply = std::move(routed.what.answer)](Turn& later, const client::MetadataKept& kept) {
        if (!kept.error.empty())
          return replies_.fail(later, caller, 500, "could not store the metadata: " + kept.error);
        replies_.answer(later, caller, reply(metadata_json(client_->metadata())));
      });
  client_.feed(turn, client::MetadataChanged{{ticket.value}, std::move(routed.what.values)});
}

// No timeout is needed here, because the client applies its own timeout to each plugin call.
void ClientRequests::serve_volume_call(Turn& turn, ApiRequest& request) {
  const Caller caller = request.caller;
  const parts::Ticket ticket = replies_.calls_for(caller).open<client::VolumeAnswered>(
      turn.now.instant, parts::Wait::without_limit("a volume operation"),
      [this, caller](Turn& later, const client::VolumeAnswered& done) {
        replies_.answer(later, caller,
                        done.result ? api::Answer{200, {}, *done.result} : api::failure(500, done.result.error()));
      });
  client_.feed(turn, client::VolumeCalled{{ticket.value}, std::move(request.request.body)});
}

}  // namespace core::agent

// Multi-step requests, in which each step is a Raft command or a call to a node. ACLs are checked only before the first
// step.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include "core/api/call.hpp"
#include "core/describe/json.hpp"
#include "core/state/csi_plugins.hpp"
#include "core/wire/csi/csi.hpp"

namespace core::api::volumes {

using Result = wire::rpc::VolumeResult;
using Next = std::function<Outcome(Call&, const Result&)>;

/// Commits the command and passes the result to `next`.
Outcome commit_then(state::Command command, Next next);
/// Sends `what` to a node and passes the result to `next`. If the node is unknown, down or disconnected, the error "No
/// path to node" is passed to `unreachable`, or to `next` if `unreachable` is not set.
Outcome ask_node(Call& call, const std::string& node_id, const wire::rpc::VolumeCall& what, Next next,
                 Next unreachable = {});

/// Returns the plugin if it has a healthy controller with this feature. `unsupported` is the error for a missing
/// feature.
std::expected<state::CsiPlugin, Answer> controller_with(const Call& call, const std::string& plugin_id,
                                                        bool model::CsiControllerInfo::* feature,
                                                        std::string unsupported);

/// Calls the plugin's controller. An error ends the request; `next` gets the response.
template <class Response, class Request>
Outcome ask_controller(Call& call, const state::CsiPlugin& plugin, const std::string& method, const Request& request,
                       std::function<Outcome(Call&, const Response&)> next) {
  return ask_node(call, plugin.controller_node, wire::csi::controller_call(plugin.id, method, request),
                  [method, next = std::move(next)](Call& later, const Result& result) -> Outcome {
                    const auto response = wire::csi::response_of<Response>(result);
                    if (!response) return failure(500, "controller plugin: " + method + ": " + response.error());
                    return next(later, *response);
                  });
}

/// Builds the response after the last step.
Answer finished(const Call& call, boost::json::object body);
bool may_read_plugins(const Call& call);
/// Returns `stored`, overridden by the secrets in the X-Nomad-CSI-Secrets header.
wire::csi::Strings secrets_of(const Call& call, wire::csi::Strings stored = {});

/// Decodes a body field into a model value. A missing field gives an empty value.
template <class T>
std::expected<T, Answer> body_member(const Call& call, std::string_view name) {
  auto body = body_object(call.request);
  if (!body) return std::unexpected(std::move(body.error()));
  const boost::json::value* const found = member(*body, name);
  boost::json::value given = found != nullptr ? *found : nullptr;
  if (given.is_object()) given.get_object().erase("State");  // only servers set State, but the Go client sends ""
  auto value = describe::from_json<T>(given);
  if (!value) return std::unexpected(failure(400, std::string(name) + ": " + value.error().text()));
  return std::move(*value);
}

}  // namespace core::api::volumes

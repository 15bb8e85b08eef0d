// Requests that take several steps, each a command or a call of a node. Rights are checked before the first step only.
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

/// Commits the command. `next` hears whether the state refused it.
Outcome commit_then(state::Command command, Next next);
/// When the node is unknown, down or not connected, `unreachable` hears the error "No path to node"; without it,
/// `next`.
Outcome ask_node(Call& call, const std::string& node_id, const wire::rpc::VolumeCall& what, Next next,
                 Next unreachable = {});

/// The plugin, when it has a healthy controller that has this feature. `unsupported` is the error when it has not.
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

/// The answer of a request that has taken its last step.
Answer finished(const Call& call, boost::json::object body);
bool may_read_plugins(const Call& call);
/// `stored`, with those of the header X-Nomad-CSI-Secrets in their place.
wire::csi::Strings secrets_of(const Call& call, wire::csi::Strings stored = {});

/// A member of the body as a value of the model; what is absent is empty.
template <class T>
std::expected<T, Answer> body_member(const Call& call, std::string_view name) {
  auto body = body_object(call.request);
  if (!body) return std::unexpected(std::move(body.error()));
  const boost::json::value* const found = member(*body, name);
  boost::json::value given = found != nullptr ? *found : nullptr;
  if (given.is_object()) given.get_object().erase("State");  // the servers' to say; Go's client sends ""
  auto value = describe::from_json<T>(given);
  if (!value) return std::unexpected(failure(400, std::string(name) + ": " + value.error().text()));
  return std::move(*value);
}

}  // namespace core::api::volumes

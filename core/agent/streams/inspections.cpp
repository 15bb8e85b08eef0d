// Profiles, host reports and exported logs, from the request to the last byte. The shell produces them.
#include <algorithm>

#include <boost/json/serialize.hpp>

#include "core/agent/impl.hpp"
#include "core/describe/json.hpp"
#include "core/describe/text.hpp"
#include "core/server/membership.hpp"

namespace core::agent {
namespace {

constexpr std::size_t max_inspections = 16;  // each takes a thread of the shell

}  // namespace

void Agent::Impl::to_server(Now now, const ApiRequest& request, const std::string& name, world::Effects& effects) {
  for (const gossip::Member& member : server_->gossip()->members()) {
    const auto found = member.name() == name ? server::server_of(member) : std::nullopt;
    if (found && found->alive() && request.hops < max_hops) return forward(now, request, found->rpc, false, effects);
  }
  answer(request.caller, api::failure(500, "No path to server " + name), effects);
}

void Agent::Impl::inspect(const ApiRequest& request, world::InspectProcess what, Inspecting inspecting,
                          world::Effects& effects) {
  if (inspections_.size() >= max_inspections)
    return answer(request.caller, api::failure(429, "too many profiles and log exports at once"), effects);
  what.token = {++last_host_token_};
  inspecting.caller = request.caller;
  inspecting.is_paced = !request.request.forwarded || request.request.headers.contains(paced_header);
  inspections_.emplace(what.token, std::move(inspecting));
  effects.push_back(std::move(what));
}

void Agent::Impl::inspected(Now now, const world::ProcessInspected& result, world::Effects& effects) {
  const auto found = inspections_.find(result.token);
  if (found == inspections_.end()) return came(now, result.token, result, effects);
  Inspecting& one = found->second;
  if (one.answer)
    answer(one.caller, result.error.empty() ? one.answer(result.bytes) : api::failure(500, result.error), effects);
  else if (!one.begun && !result.error.empty())
    answer(one.caller, api::failure(400, result.error), effects);
  else
    export_part(one, result, effects);
  if (!result.more) inspections_.erase(found);
}

// The next part is read when the caller has taken this one, so a large log is never in memory.
void Agent::Impl::export_part(Inspecting& one, const world::ProcessInspected& part, world::Effects& effects) {
  if (!std::exchange(one.begun, true)) {
    api::Answer head{200, {{"Content-Type", one.plain ? "text/plain" : "application/json"}}, ""};
    if (one.is_paced && one.caller.connection.value != 0) head.headers[paced_header] = "true";
    answer(one.caller, head, effects, true);
  }
  std::string bytes = part.error.empty() ? part.bytes : "\nthe export is incomplete: " + part.error + "\n";
  const bool is_empty = bytes.empty();
  if (!one.plain && !is_empty)
    bytes = boost::json::serialize(boost::json::object{{"Data", describe::to_base64(bytes)}});
  if (!is_empty || !part.more) stream(one.caller, std::move(bytes), part.more, effects);
  one.waits = one.is_paced && !is_empty;
  if (part.more && !one.waits) effects.push_back(world::ContinueInspection{part.token});
}

void Agent::Impl::export_part_taken(const Caller& caller, world::Effects& effects) {
  for (auto& [token, one] : inspections_)
    if (one.caller == caller && std::exchange(one.waits, false)) effects.push_back(world::ContinueInspection{token});
}

void Agent::Impl::end_inspection(const Caller& caller, world::Effects& effects) {
  const auto found = std::ranges::find(inspections_, caller, [](const auto& entry) { return entry.second.caller; });
  if (found == inspections_.end()) return;
  effects.push_back(world::EndInspection{found->first});
  inspections_.erase(found);
}

}  // namespace core::agent

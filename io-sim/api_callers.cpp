#include "io-sim/api_callers.hpp"

#include <algorithm>
#include <utility>

namespace io_sim {

namespace world = core::world;

world::RequestId ApiCallers::add(ApiCaller caller) {
  open_.emplace(++last_, Open{std::move(caller)});
  return last_;
}

constexpr std::size_t upload_part_bytes = 4 << 10;

void ApiCallers::offer_body(world::ApiRequested& request) {
  if (request.method != "PUT" || !request.target.starts_with("/v1/operator/snapshot") ||
      request.body.size() <= upload_part_bytes)
    return;
  open_.at(request.request).unsent = request;
  request.body.clear();
  request.body_follows = true;
  request.headers[world::body_parts_header] = "0";
}

std::optional<world::Event> ApiCallers::continue_body(world::RequestId request, bool in_parts) {
  const auto found = open_.find(request);
  if (found == open_.end()) return std::nullopt;
  auto& unsent = found->second.unsent;
  if (!unsent || !in_parts) return std::exchange(unsent, std::nullopt);
  world::ApiReceived part{request, unsent->body.substr(0, std::max(upload_part_bytes, unsent->body.size() / 4))};
  unsent->body.erase(0, part.bytes.size());
  if (part.bytes.empty()) unsent.reset();
  return part;
}

void ApiCallers::on(world::ApiAnswered& answered) {
  const auto found = open_.find(answered.request);
  if (found == open_.end()) return;
  if (!answered.more) return open_.extract(found).mapped().caller.done(std::move(answered));
  Open& open = found->second;
  open.so_far = std::move(answered);
  if (open.caller.on_head) open.caller.on_head(open.so_far.status);
  if (open.caller.on_part && !open.so_far.body.empty()) open.caller.on_part(std::exchange(open.so_far.body, {}));
}

bool ApiCallers::on(const world::ApiStreamed& streamed) {
  const auto found = open_.find(streamed.request);
  if (found == open_.end()) return false;
  Open& open = found->second;
  if (!streamed.more) {
    auto ended = open_.extract(found);
    ended.mapped().so_far.body += streamed.bytes;
    ended.mapped().caller.done(streamed.is_cut ? std::nullopt : std::optional(std::move(ended.mapped().so_far)));
    return false;
  }
  if (streamed.bytes.empty()) return false;
  if (open.caller.on_part)
    open.caller.on_part(streamed.bytes);
  else
    open.so_far.body += streamed.bytes;
  return true;
}

void ApiCallers::agent_ended() {
  for (auto& [request, open] : std::exchange(open_, {})) open.caller.done(std::nullopt);
}

}  // namespace io_sim

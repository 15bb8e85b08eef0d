#include "core/model/unresponsive.hpp"

#include <ranges>
#include <string>

#include "core/base/text.hpp"
#include "core/describe/text.hpp"
#include "core/model/node_events.hpp"

namespace core::model {
namespace {

constexpr const char* stop_detail = "stop";
constexpr const char* stop_life_detail = "agent_process";
constexpr const char* stop_grace_detail = "grace";
constexpr const char* stop_of_machine = "machine";

std::string presence_detail(const NodeEvent& event, const char* name) {
  const auto found = event.details.find(name);
  return found == event.details.end() ? "" : found->second;
}

const NodeEvent* presence_mark(const Node& node) {
  for (const NodeEvent& event : std::views::reverse(node.events)) {
    if (event.create_index <= node.last_missed_heartbeat_index) break;
    if (event.details.contains(responds_detail)) return &event;
  }
  return nullptr;
}

}  // namespace

Presence presence_of(const Node& node) {
  if (node.status == NodeStatus::down || node.status == NodeStatus::disconnected) {
    for (const NodeEvent& event : node.events)
      if (event.create_index == node.last_missed_heartbeat_index && event.details.contains(stop_detail))
        return Presence::shut_down;
    return Presence::present;
  }
  const NodeEvent* const mark = presence_mark(node);
  if (mark == nullptr) return Presence::present;
  const bool responds = presence_detail(*mark, responds_detail) != "false";
  if (mark->details.contains(stop_detail)) return responds ? Presence::agent_stopped : Presence::shut_down;
  return responds ? Presence::present : Presence::unresponsive;
}

bool is_unresponsive(const Node& node) {
  const NodeEvent* const mark = presence_mark(node);
  return mark != nullptr && presence_detail(*mark, responds_detail) == "false";
}

std::optional<AnnouncedStop> announced_stop(const Node& node) {
  const NodeEvent* const mark = presence_mark(node);
  if (mark == nullptr || !mark->details.contains(stop_detail)) return std::nullopt;
  return AnnouncedStop{
      .life = base::parse_number<std::uint64_t>(presence_detail(*mark, stop_life_detail)).value_or(0),
      .time = mark->timestamp,
      .grace = describe::parse_duration(presence_detail(*mark, stop_grace_detail)).value_or(Duration{})};
}

NodeEvent responsiveness_event(bool responds, WallTime time) {
  return {responds ? "Node is responding again" : "Node is not responding",
          "Cluster",
          {{responds_detail, responds ? "true" : "false"}},
          time};
}

NodeEvent stop_event(const AnnouncedStop& stop) {
  const bool keeps_tasks = stop.grace > Duration{};
  NodeEvent out = responsiveness_event(keeps_tasks, stop.time);
  out.message = keeps_tasks ? "Agent is stopping, and its tasks keep running" : "Machine is shutting down";
  out.details[stop_detail] = keeps_tasks ? "agent" : stop_of_machine;
  out.details[stop_life_detail] = std::to_string(stop.life);
  if (keeps_tasks) out.details[stop_grace_detail] = describe::duration_text(stop.grace);
  return out;
}

NodeEvent missed_heartbeat_event(const Node& node, WallTime time) {
  NodeEvent out{node_event::heartbeat_missed, "Cluster", {}, time};
  if (presence_of(node) == Presence::shut_down) out.details[stop_detail] = stop_of_machine;
  return out;
}

}  // namespace core::model

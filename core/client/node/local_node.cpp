#include "core/client/node/local_node.hpp"

#include <algorithm>

#include "core/base/utf8.hpp"
#include "core/client/node/node.hpp"
#include "core/model/machine_warnings.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_unsent_node_events = 4;
constexpr std::size_t max_node_event_bytes = 1024;  // of the message and of each detail

}  // namespace

void LocalNode::change(Turn& turn, base::FunctionRef<void(model::Node&)> edit) {
  const model::Node before = node_;
  edit(node_);
  node_.computed_class = computed_class(node_);
  if (differs_for_servers(before, node_)) turn.tell(NodeChanged{});
}

bool LocalNode::set_warning(Turn& turn, std::string_view key, const std::string& value) {
  const std::string name = std::string(model::machine_warning::attribute_prefix).append(key);
  const auto old = node_.attributes.find(name);
  if (old != node_.attributes.end() ? old->second == value : value.empty()) return false;
  change(turn, [&](model::Node& node) {
    if (value.empty())
      node.attributes.erase(name);
    else
      node.attributes[name] = value;
  });
  return true;
}

void LocalNode::add_event(Turn& turn, std::string subsystem, std::string message,
                          std::map<std::string, std::string> details) {
  const auto shorten = [](std::string& text) { text = base::valid_utf8(text.substr(0, max_node_event_bytes)); };
  shorten(message);
  for (auto& [key, value] : details) shorten(value);
  if (node_.events.size() == max_unsent_node_events) node_.events.erase(node_.events.begin());
  node_.events.push_back({std::move(message), std::move(subsystem), std::move(details), turn.now.wall, 0});
  turn.tell(NodeChanged{});
}

void LocalNode::forget_events_of(const model::Node& registered) {
  std::erase_if(node_.events, [&](const model::NodeEvent& event) {
    return std::ranges::any_of(registered.events, [&](const model::NodeEvent& sent) {
      return sent.timestamp == event.timestamp && sent.message == event.message;
    });
  });
}

}  // namespace core::client

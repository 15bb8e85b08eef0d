#include "core/api/volumes/steps.hpp"

#include <ranges>

namespace core::api::volumes {

Outcome commit_then(state::Command command, Next next) {
  return Write{
      .command = std::move(command), .answer = {}, .next = std::make_shared<const NextStep>(NextStep{std::move(next)})};
}

Outcome ask_node(Call& call, const std::string& node_id, const wire::rpc::VolumeCall& what, Next next,
                 Next unreachable) {
  if (!unreachable) unreachable = next;
  const auto node = call.state().node(node_id);
  if (node == nullptr || node->status == model::NodeStatus::down)
    return unreachable(call, std::unexpected(std::string(wire::rpc::no_path_to_node_text)));
  auto step = [next = std::move(next), unreachable = std::move(unreachable)](Call& later, const Result& result) {
    return later.request.step_found_no_path ? unreachable(later, result) : next(later, result);
  };
  return CallNode{node_id, wire::rpc::wrap(what, *node).body,
                  std::make_shared<const NextStep>(NextStep{std::move(step)})};
}

std::expected<state::CsiPlugin, Answer> controller_with(const Call& call, const std::string& plugin_id,
                                                        bool model::CsiControllerInfo::* feature,
                                                        std::string unsupported) {
  auto plugin = state::csi_plugin(call.state(), plugin_id);
  if (!plugin) return std::unexpected(failure(500, "no CSI plugin named: " + plugin_id + " could be found"));
  if (!plugin->controller_required) return std::unexpected(failure(500, "plugin has no controller"));
  if (plugin->controller_node.empty())
    return std::unexpected(failure(500, "no healthy controllers for CSI plugin: " + plugin_id));
  if (!(plugin->controller.*feature)) return std::unexpected(failure(500, std::move(unsupported)));
  return std::move(*plugin);
}

Answer finished(const Call& call, boost::json::object body) {
  body["Index"] = call.state().index();
  body["KnownLeader"] = true;
  body["LastContact"] = 0;
  Answer out = json_answer(call, body);
  add_query_headers(call, call.state().index(), out);
  return out;
}

bool may_read_plugins(const Call& call) { return call.identity.rights->on_plugins().may("read"); }

wire::csi::Strings secrets_of(const Call& call, wire::csi::Strings stored) {
  const auto header = call.request.headers.find("x-nomad-csi-secrets");
  if (header == call.request.headers.end()) return stored;
  for (const auto part : std::views::split(header->second, ',')) {
    const std::string pair(part.begin(), part.end());
    if (const auto equals = pair.find('='); equals != std::string::npos)
      stored[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  return stored;
}

}  // namespace core::api::volumes

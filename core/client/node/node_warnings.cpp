#include "core/client/node/node_warnings.hpp"

#include "core/model/machine_warnings.hpp"

namespace core::client {

void NodeWarnings::on(Turn& turn, const WarningsChanged& changed) {
  warnings_ = changed.warnings;
  if (!node_.get().id.empty()) publish(turn);
}

void NodeWarnings::publish(Turn& turn) {
  for (const char* const key : model::machine_warning::all) {
    const std::string name = std::string(model::machine_warning::attribute_prefix) + key;
    if (const auto found = warnings_.find(key); found != warnings_.end())
      node_.change(turn, [&](model::Node& node) { node.attributes[name] = found->second; });
    else if (node_.get().attributes.contains(name))
      node_.change(turn, [&](model::Node& node) { node.attributes.erase(name); });
  }
}

}  // namespace core::client

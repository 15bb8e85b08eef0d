#include "core/client/node/service_attributes.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/client/node/node.hpp"
#include "core/describe/loose_json.hpp"

namespace core::client {
namespace {

constexpr Duration attributes_write_retry = 15s;

// Returns the cluster of "vault.KEY" or "vault.CLUSTER.KEY", or "" for any other attribute.
std::string vault_cluster_of(std::string_view attribute) {
  constexpr std::string_view prefix = "vault.";
  if (!attribute.starts_with(prefix)) return "";
  attribute.remove_prefix(prefix.size());
  return attribute.contains('.') ? std::string(attribute.substr(0, attribute.rfind('.'))) : "default";
}

std::string encode_service_attributes(const model::Node& node) {
  boost::json::object out;
  for (const auto& [name, value] : node.attributes)
    if (is_consul_attribute(name) || !vault_cluster_of(name).empty()) out[name] = value;
  return out.empty() ? "" : boost::json::serialize(out);
}

bool has_live_task(const StoredState& stored, const std::string& boot_id) {
  const auto is_live = [](const auto& task) { return task.second.state.state != model::TaskRunState::dead; };
  return std::ranges::any_of(stored.tasks, [&](const auto& alloc) {
    return !is_of_earlier_boot(alloc.second, boot_id) && std::ranges::any_of(alloc.second.tasks, is_live);
  });
}

}  // namespace

void ServiceAttributes::on(Turn& turn, const ClientStarted& started) {
  has_started_ = true;
  saved_ = started.stored->service_attributes;
  if (saved_.empty()) return;
  if (has_live_task(*started.stored, boot_id_)) node_.change(turn, [this](model::Node& node) { restore(node); });
  save_at_ = turn.now.instant;  // removes from the file what was not restored
}

void ServiceAttributes::restore(model::Node& node) const {
  const boost::json::value saved = describe::parse_or_null(saved_);
  if (!saved.is_object()) return;
  std::map<std::string, std::string> of_consul;
  std::map<std::string, std::string> of_vault;
  for (const auto& [name, value] : saved.get_object()) {
    if (!value.is_string()) continue;
    if (config_.consul && is_consul_attribute(name)) of_consul.emplace(name, value.get_string());
    if (config_.vaults.contains(vault_cluster_of(name))) of_vault.emplace(name, value.get_string());
  }
  if (!of_consul.empty()) set_consul(node, of_consul);
  add_attributes(node, of_vault);
}

void ServiceAttributes::on(Turn& turn, const NodeChanged&) {
  if (has_started_ && store_.keeps()) save_at_ = turn.now.instant;
}

void ServiceAttributes::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  save_at_ = Instant::never();
  const std::string current = encode_service_attributes(node_.get());
  if (current == saved_) return;
  store_.write(turn, calls_, store_.put_service_attributes(current),
               [this, current](Turn& next, const std::string& error) {
                 if (error.empty()) {
                   saved_ = current;
                   return;
                 }
                 next.log(world::LogLevel::warn, "failed to write the Consul and Vault attributes, retrying",
                          {{"error", error}});
                 save_at_ = next.now.instant + attributes_write_retry;
               });
}

}  // namespace core::client

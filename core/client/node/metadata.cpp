#include "core/client/node/metadata.hpp"

#include "core/client/impl.hpp"
#include "core/client/node/node.hpp"

namespace core::client {

Metadata::Metadata(Values configured, const StoredMetadata& stored) : configured_(std::move(configured)) {
  Changes changes(stored.values.begin(), stored.values.end());
  for (const std::string& key : stored.removed) changes[key] = std::nullopt;
  change(changes);
}

void Metadata::change(const Changes& changes) {
  for (const auto& [key, value] : changes) {
    if (value || configured_.contains(key))
      changed_[key] = value;
    else
      changed_.erase(key);
  }
}

Metadata::Values Metadata::merged() const {
  Values out = configured_;
  for (const auto& [key, value] : changed_) {
    if (value)
      out[key] = *value;
    else
      out.erase(key);
  }
  return out;
}

StoredMetadata Metadata::stored() const {
  StoredMetadata out;
  for (const auto& [key, value] : changed_) {
    if (value)
      out.values.emplace(key, *value);
    else
      out.removed.push_back(key);
  }
  return out;
}

void Client::set_configured_metadata(Now now, std::map<std::string, std::string> meta) {
  if (meta == impl_->config_.meta) return;
  impl_->config_.meta = std::move(meta);
  if (impl_->node_.id.empty()) return;  // the node is yet to be made of the configuration
  impl_->metadata_ = Metadata(configured_metadata(impl_->config_), impl_->metadata_.stored());
  impl_->publish_metadata(now);
}

void Client::Impl::publish_metadata(Now now) {
  const model::Node before = node_;
  node_.meta = metadata_.merged();
  node_.computed_class = computed_class(node_);
  tell_of_node(now, before);
}

void Client::Impl::on(Now now, const MetadataChanged& event, Effects& effects) {
  if (stage_ != Stage::up) {
    effects.metadata_kept = MetadataKept{event.token, "the client has not started yet"};
    return;
  }
  metadata_changes_.push_back(event);
  if (metadata_changes_.size() == 1) keep_metadata(now, effects);
}

// One after the other: what could not be kept must not come along with the next.
void Client::Impl::keep_metadata(Now now, Effects& effects) {
  if (!store_.keeps()) return metadata_kept(now, "", effects);
  Metadata next = metadata_;
  next.change(metadata_changes_.front().values);
  metadata_write_ = store_.put_metadata(next.stored(), effects.world);
}

void Client::Impl::metadata_kept(Now now, const std::string& error, Effects& effects) {
  const MetadataChanged done = std::move(metadata_changes_.front());
  metadata_changes_.pop_front();
  effects.metadata_kept = MetadataKept{done.token, error};
  if (error.empty()) {
    metadata_.change(done.values);
    publish_metadata(now);
  }
  if (!metadata_changes_.empty()) keep_metadata(now, effects);
}

}  // namespace core::client

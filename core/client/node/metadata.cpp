#include "core/client/node/metadata.hpp"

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

}  // namespace core::client

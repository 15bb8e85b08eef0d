#include "core/client/node/node_metadata.hpp"

#include "core/client/node/node.hpp"

namespace core::client {

void NodeMetadata::on(Turn& turn, const ClientStarted& started) {
  has_started_ = true;
  metadata_ = Metadata(configured_metadata(config_), started.stored->metadata);
  publish(turn);
}

void NodeMetadata::reload(Turn& turn) {
  if (!has_started_) return;
  metadata_ = Metadata(configured_metadata(config_), metadata_.stored());
  publish(turn);
}

void NodeMetadata::publish(Turn& turn) {
  node_.change(turn, [&](model::Node& node) { node.meta = metadata_.merged(); });
}

void NodeMetadata::on(Turn& turn, const MetadataChanged& change) {
  if (!has_started_) {
    turn.effects.metadata_kept = MetadataKept{change.token, "the client has not started yet"};
    return;
  }
  changes_.push_back(change);
  if (changes_.size() == 1) write_next(turn);
}

// Write one change at a time, so that a failed change is not persisted along with the next.
void NodeMetadata::write_next(Turn& turn) {
  if (!store_.keeps()) return written(turn, "");
  Metadata changed = metadata_;
  changed.change(changes_.front().values);
  store_.write(turn, calls_, store_.put_metadata(changed.stored()),
               [this](Turn& next, const std::string& error) { written(next, error); });
}

void NodeMetadata::written(Turn& turn, const std::string& error) {
  check(!changes_.empty(), "a metadata write has a pending change");
  const MetadataChanged done = std::move(changes_.front());
  changes_.erase(changes_.begin());
  turn.effects.metadata_kept = MetadataKept{done.token, error};
  if (error.empty()) {
    metadata_.change(done.values);
    publish(turn);
  }
  if (!changes_.empty()) write_next(turn);
}

}  // namespace core::client

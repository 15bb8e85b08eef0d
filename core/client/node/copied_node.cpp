#include "core/client/node/copied_node.hpp"

namespace core::client {

void CopiedNode::on(Turn& turn, const NodeIdsInUse&) {
  is_refused_ = is_member_;
  if (is_refused_) return;
  model::Node node = node_.get();
  const std::string old_id = std::exchange(node.id, turn.rng.uuid());
  node.secret_id = turn.rng.uuid();
  turn.log(world::LogLevel::error,
           "node ID is already in use by another agent whose data directory was copied to this machine; stopping the "
           "duplicate tasks and registering as a new node",
           {{"old_id", old_id}, {"node_id", node.id}});
  node_.set(std::move(node));
  if (!store_.keeps()) return turn.tell(NodeIdsReplaced{});
  calls_.cancel_all();
  store_.write(turn, calls_, store_.put_ids(node_.get().id, node_.get().secret_id),
               [](Turn& next, const std::string& error) {
                 if (error.empty())
                   next.tell(NodeIdsReplaced{});
                 else
                   next.effects.broken = error;
               });
}

}  // namespace core::client

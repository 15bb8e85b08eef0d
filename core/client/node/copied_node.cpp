// This node's ids are another agent's, which was here first: this machine's folder was copied from it.
#include "core/client/impl.hpp"

namespace core::client {

// Its work is the other one's, too: what runs of it here is there twice, and of what becomes of it the servers hear
// from the other one alone.
void Client::Impl::become_another_node(Now now, Effects& effects) {
  const std::string old = std::exchange(node_.id, rng_.uuid());
  node_.secret_id = rng_.uuid();
  take_identity(now, "", {});
  log(effects, world::LogLevel::error,
      "another agent runs under this node's ID and was here first: its data folder was copied to this machine. This "
      "one "
      "ends the tasks that it has of the other's, and begins as a new node",
      {{"old_id", old}, {"node_id", node_.id}});
  registered_ = contacted_ = false;
  heartbeat_at_ = watch_at_ = register_at_ = report_at_ = Instant::never();
  last_heartbeat_.reset();
  watch_index_ = seen_index_ = 0;
  heard_stamp_ = 0;
  for (auto& open : calls_) open.reset();
  to_pull_.clear();
  missing_.clear();
  asked_.clear();
  unreported_.clear();
  sent_.clear();
  acknowledged_.clear();
  for (auto& [id, runner] : allocs_) {
    removed_.insert(id);
    Turn turn = this->turn(now, effects);
    runner->destroy(turn);
  }
  if (store_.keeps())
    ids_write_ = store_.put_ids(node_.id, node_.secret_id, effects.world);
  else
    register_at_ = now.instant;
}

}  // namespace core::client

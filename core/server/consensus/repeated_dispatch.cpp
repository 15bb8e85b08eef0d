#include "core/server/consensus/repeated_dispatch.hpp"

#include "core/server/consensus/entries.hpp"
#include "core/state/dispatch.hpp"

namespace core::server {

bool repeats_dispatch(const state::RegisterJob& command, const state::State& applied, const raft::Log& log) {
  const model::Job& job = command.job;
  const std::string& token = job.dispatch_idempotency_token;
  for (raft::Index index = log.last_index(); index.value > applied.index() && index >= log.first_index();
       --index.value) {
    const raft::Entry& entry = log.at(index);
    if (!is_command(entry) || !entry.payload->contains(token)) continue;  // nothing is compressed at these levels
    const auto read = decode_command(entry);
    const auto* const other = read ? base::get_if<state::RegisterJob>(read->command.get()) : nullptr;
    if (other != nullptr && other->job.namespace_ == job.namespace_ &&
        state::has_token(other->job, job.parent_id, token))
      return true;
  }
  return state::dispatched_with(applied, job.namespace_, job.parent_id, token) != nullptr;
}

}  // namespace core::server

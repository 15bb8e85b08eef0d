#include "io-sim/host/sessions.hpp"

#include <algorithm>

namespace io_sim {

namespace world = core::world;

void Sessions::on(const world::OpenSession& open) {
  // A task echoes what it receives on a forwarded connection.
  if (!open.address.empty()) {
    const bool is_accepted = std::ranges::any_of(
        tasks_.all(), [&](const auto& entry) { return entry.second.listens(link_.now(), open.port); });
    if (!is_accepted) return link_.tell(world::SessionEnded{open.session, 0, "connect: connection refused"});
    open_[open.session] = {.copies_input = true};
    return;
  }
  const HostTask* const task = tasks_.running(open.inside);
  if (task == nullptr) return link_.tell(world::SessionEnded{open.session, 0, "the task is not running"});
  const CommandResult& command = open_[open.session] = run_command(open.argv, task->is_healthy(link_.now()));
  if (!command.output.empty()) link_.tell(world::SessionOutput{open.session, command.output});
  if (command.copies_input) return;
  link_.after(link_.program_time() + command.takes, [this, session = open.session, life = link_.life()] {
    if (life == link_.life()) end(session);
  });
}

void Sessions::on(const world::SendToSession& input) {
  const auto found = open_.find(input.session);
  if (found == open_.end()) return;
  const bool copies = found->second.copies_input;
  if (!input.bytes.empty()) {
    link_.tell(world::SessionOutput{input.session, ""});  // acknowledge the input
    if (copies) link_.tell(world::SessionOutput{input.session, input.bytes});
  }
  if (input.ends && copies) end(input.session);
}

void Sessions::end(world::SessionId session) {
  if (const auto ended = open_.extract(session)) link_.tell(world::SessionEnded{session, ended.mapped().exit_code, ""});
}

}  // namespace io_sim

// Work for tasks on a simulated host: artifacts, files, programs. They take time, and fail as the run's script says.
#include "io-sim/volumes.hpp"
#include "io-sim/world.hpp"

namespace io_sim {

namespace world = core::world;

void World::fetch_artifact(NodeId id, const world::FetchArtifact& fetch) {
  Node& node = *nodes_[id];
  const FetchLife life = script_fetch ? script_fetch(id, fetch) : FetchLife{};
  const core::Duration takes = timings_.task_start.draw(node.chance.host) + life.takes + node.lag;
  node.host.begin_work(fetch.token);
  schedule(now_ + takes, WorkEnd{id, node.life, fetch.key, fetch.destination,
                                 world::ArtifactFetched{fetch.token, life.error, life.recoverable}});
}

void World::end_fetch(const WorkEnd& end) {
  Node& node = *nodes_[end.node];
  // The agent's fetchers end with it; what was half done is nowhere to be seen.
  if (!node.machine || node.life != end.agent_life || !node.host.end_work(end.answer.token)) return;
  if (end.answer.error.empty()) node.host.files()[{end.key.alloc_id, end.destination}] = "artifact";
  deliver(end.node, end.answer, now_);
}

void World::write_task_file(NodeId id, const world::WriteTaskFile& write) {
  Node& node = *nodes_[id];
  node.host.files()[{write.key.alloc_id, write.path}] = write.bytes;
  const core::Duration longer = script_write ? script_write(id, write) : core::Duration{};
  deliver(id, world::TaskFileWritten{write.token, ""},
          now_ + timings_.disk_write.draw(node.chance.disk) + longer + node.lag);
}

void World::read_task_file(NodeId id, const world::ReadTaskFile& read) {
  Node& node = *nodes_[id];
  world::TaskFileRead answer{read.token, "", ""};
  const auto found = node.host.files().find({read.key.alloc_id, read.path});
  if (found == node.host.files().end())
    answer.error = "open " + read.path + ": no such file or directory";
  else
    answer.bytes = found->second;
  deliver(id, std::move(answer), now_ + timings_.disk_write.draw(node.chance.disk) + node.lag);
}

void World::run_program(NodeId id, const world::RunProgram& program) {
  if (program.env.contains("CNI_COMMAND")) return run_cni_plugin(id, program);
  Node& node = *nodes_[id];
  // Every client asks this when it starts. There are none, and no choice is spent on saying so.
  if (volume_operation(program) == "plugins") return deliver(id, world::ProgramRan{.token = program.token}, now_);
  deliver(id, world::ProgramRan{.token = program.token, .output = volume_output(program)},
          now_ + timings_.task_start.draw(node.chance.host) + node.lag);
}

}  // namespace io_sim

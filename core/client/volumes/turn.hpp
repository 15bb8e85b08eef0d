// What the parts of this folder are handed with each event.
#pragma once

#include <cstdint>
#include <string>
#include <vector>
#include "core/client/client.hpp"
#include "core/client/task/steps/step.hpp"
#include "core/client/volumes/programs.hpp"

namespace core::client {

/// Counts the changes of the file "volumes", so that a part can wait until its change is on the disk.
struct VolumeRecords {
  std::uint64_t changed = 0;
  std::uint64_t saved = 0;
};

struct VolumeTurn {
  Now now;
  const VolumeSettings& settings;
  const model::Node& node;
  WorkNumbers& work;
  VolumeRecords& records;
  Effects& effects;

  world::WorkToken next_token() { return work.next({}); }
  world::WorkToken run(world::RunProgram program) {
    const world::WorkToken token = program.token;
    effects.world.emplace_back(std::move(program));
    return token;
  }
  void answer(world::HostToken call, wire::rpc::VolumeResult result) {
    effects.volume_answers.push_back({call, std::move(result)});
  }
  void warn(std::string message, std::vector<world::LogField> fields) {
    effects.world.emplace_back(
        world::Logged{world::LogLevel::warn, "client.volumes", std::move(message), std::move(fields)});
  }
};

}  // namespace core::client

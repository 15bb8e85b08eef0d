// Runs generated workloads against the server logic only (see README.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "simulator/drive/generated/mix.hpp"
#include "simulator/rules/jobs/promises.hpp"
#include "simulator/worlds/small_world.hpp"

namespace simulator::worlds {
extern const SmallWorld jobs_world;
}

namespace simulator::quick {

struct Played {
  std::optional<promises::Broken> broken;
  std::string story;       // a text log of the run; empty with Telling::nothing
  std::uint64_t hash = 0;  // hash of the final state
  std::uint64_t commands = 0;
  std::uint64_t requests = 0;
  std::uint64_t refused = 0;  // rejected requests
  std::uint64_t placed = 0;   // allocations placed
  std::uint64_t steps = 0;
  core::Instant ended;
};
using Telling = worlds::Detail;
Played play(io_sim::Choices& choices, std::size_t max_steps, const generated::Mix& mix,
            Telling telling = Telling::nothing);

}  // namespace simulator::quick

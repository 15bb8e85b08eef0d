// The scenario's settings for external services: their faults and their contents.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "io-sim/outside/services.hpp"
#include "simulator/scenario/values.hpp"

namespace simulator {

/// Latency and failure rates of the calls to one service.
struct CallPlan {
  Span takes;
  Share fails;
  Share loses_answer;
  Share hangs;

  bool is_trouble() const {
    return takes.high > Duration{} || fails.high > 0 || loses_answer.high > 0 || hangs.high > 0;
  }
};

struct OutsidePlan {
  std::array<CallPlan, io_sim::services.size()> calls;  // indexed like io_sim::services
};

struct ImagePlan {
  std::optional<Span> pulls_in;
  bool missing = false;
  bool present = false;
};

struct ArtifactPlan {
  std::map<std::string, std::string> files;
  std::string error;
};

struct SitePlan {
  std::uint32_t status = 200;
  std::string text;
};

}  // namespace simulator

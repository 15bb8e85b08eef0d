// The scenario's settings for external services: their faults and their contents.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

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
  bool health_check = false;
};

struct ArtifactPlan {
  std::map<std::string, std::string> files;
  std::string error;
};

/// A time during which a site answers every request with another status.
struct SiteOutage {
  Duration from{};
  Duration length{};
  std::uint32_t status = 503;
  Duration retry_after{};
};

struct SitePlan {
  std::uint32_t status = 200;
  std::string text;
  std::uint32_t max_bytes = 0;  // of a request's body; 0 means no limit
  std::string refuses{};        // a text that no request's body may contain
  std::vector<SiteOutage> outages{};
};

}  // namespace simulator

// Counts plan rejections per node. A node that looks feasible but whose plans keep being rejected would block jobs
// forever, so it is marked ineligible until an operator intervenes.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include <boost/describe/class.hpp>

#include "core/base/time.hpp"

namespace core::server {

struct RejectionConfig {
  bool enabled = false;
  std::uint32_t threshold = 100;              // rejections that make a node ineligible
  Duration window = std::chrono::minutes(5);  // the period over which rejections are counted
};
BOOST_DESCRIBE_STRUCT(RejectionConfig, (), (enabled, threshold, window))

class Rejections {
 public:
  explicit Rejections(const RejectionConfig& config) : config_(config) {}

  /// Records a rejection. Returns true if the node should be marked ineligible.
  bool add(Instant now, const std::string& node_id);

 private:
  RejectionConfig config_;
  std::map<std::string, std::deque<Instant>> times_;  // rejection times by node ID
  std::deque<Instant> marked_ineligible_at_;          // times at which nodes were marked ineligible
};

}  // namespace core::server

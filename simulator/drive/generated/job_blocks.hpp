// The table of job specification blocks and settings that the generator uses.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include <boost/json/value.hpp>

#include "simulator/drive/generated/job_files.hpp"

namespace simulator::generated {

/// The context in which a block is generated.
struct Drawing {
  Dice& dice;
  const Mix& mix;
  const Nodes& nodes;
  std::string_view type;  // service, batch, system or sysbatch
};

struct Block {
  enum class Of { job, group } of = Of::group;
  const char* key = "";
  std::string_view types;   // job types that allow the block, each followed by a space; empty for all
  std::size_t percent = 0;  // percentage of new jobs or groups that get the block
  std::size_t weight = 0;   // relative chance that a job change picks this block
  boost::json::value (*draw)(const Drawing&) = nullptr;
  std::string_view feature{};  // the feature that the block needs, if any

  bool is_for(std::string_view type) const;
};

/// Returns the table of all blocks. Its first row generates the tasks of a group.
std::span<const Block> job_blocks();

}  // namespace simulator::generated

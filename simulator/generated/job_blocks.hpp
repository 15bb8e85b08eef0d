// The blocks and settings of the job language that are drawn: a row each.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include <boost/json/value.hpp>

#include "simulator/generated/job_files.hpp"

namespace simulator::generated {

/// What a block is drawn for.
struct Drawing {
  Dice& dice;
  const Mix& mix;
  const Nodes& nodes;
  std::string_view type;  // service, batch, system or sysbatch
};

struct Block {
  enum class Of { job, group } of = Of::group;
  const char* key = "";
  std::string_view types;   // the job types that have it, each followed by a space; empty: all
  std::size_t percent = 0;  // of new jobs that have it
  std::size_t weight = 0;   // among the changes
  boost::json::value (*draw)(const Drawing&) = nullptr;

  bool is_for(std::string_view type) const;
};

/// The first row is that of a group's tasks.
std::span<const Block> job_blocks();

}  // namespace simulator::generated

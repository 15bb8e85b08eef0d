// What the caller sends to a worker, and what the worker prints:
//
//   build 0.3.0-5c1f0a9be2d1     once it is able to run the shard, or has seen that the request is of another build
//   runs 57                      at most once a second, while it works
//   result eJzt...               deflated, with a checksum, in base64
//
// A request is the same first line and one packed line. Every build reads the first lines; the packed bytes pass only
// between equal builds, so their format is free to change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "simulator/scenario/files.hpp"
#include "simulator/search/hunt.hpp"

namespace simulator::shards {

struct ShardRequest {
  std::string scenario;  // its path among the files
  Files::Texts files;
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  unsigned threads = 1;
  bool guided = true;
  bool check_determinism = false;
  bool keep_going = false;
  std::string mutant;
};

std::string build_line(std::string_view build);
/// The build that the first line of a request or of a worker's output names; empty if it names none.
std::string build_of(std::string_view text);

/// Only letters, digits and a few signs, none of which means anything in a job's template.
std::string request_text(const ShardRequest& request, std::string_view build);
std::optional<ShardRequest> parse_request(std::string_view text);

std::string progress_line(std::uint64_t runs);
/// Of a failed run it has what reports show. Replay files are made by running the seed again.
std::string result_line(search::Hunted result);

struct WorkerOutput {
  std::string build;
  std::uint64_t runs = 0;
  std::optional<search::Hunted> result;  // nothing: not there, cut off or damaged
};
/// Reads as much as has been printed.
WorkerOutput parse_output(std::string_view text);

}  // namespace simulator::shards

// The protocol between the caller and a worker. The worker prints:
//
//   build 0.3.0-5c1f0a9be2d1     when it is ready to run the shard, or finds that the request is for another build
//   runs 57                      at most once per second while it runs
//   result eJzt...               deflated, checksummed and base64-encoded
//
// A request consists of a `build` line and one packed line. Every build can read the `build` line. Packed data is
// exchanged only between identical builds, so its format may change.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "simulator/scenario/files.hpp"
#include "simulator/search/hunt.hpp"

namespace simulator::shards {

struct ShardRequest {
  std::string scenario;  // path of the scenario in `files`
  Files::Texts files;
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  unsigned threads = 1;
  bool guided = true;
  bool check_determinism = false;
  bool keep_going = false;
  std::string mutant;

  void fields(auto& codec) {
    codec(scenario, files, first_seed, seeds, threads, guided, check_determinism, keep_going, mutant);
  }
};

std::string build_line(std::string_view build);
/// Returns the build ID in the first line of a request or of a worker's output, or an empty string.
std::string build_of(std::string_view text);

/// Encodes a request using only characters that have no special meaning in a job template.
std::string request_text(const ShardRequest& request, std::string_view build);
std::optional<ShardRequest> parse_request(std::string_view text);

std::string progress_line(std::uint64_t runs);
/// Encodes a result. Failed runs include only the data for reports; replay files are created by rerunning the seed.
std::string result_line(search::Hunted result);

struct WorkerOutput {
  std::string build;
  std::uint64_t runs = 0;
  std::optional<search::Hunted> result;  // nullopt if missing, truncated or corrupt
};
/// Parses a worker's output, which may be incomplete.
WorkerOutput parse_output(std::string_view text);

}  // namespace simulator::shards

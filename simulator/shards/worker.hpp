// Runs the shard described in a request file, on a worker.
#pragma once

#include <cstdio>
#include <expected>
#include <string>

namespace simulator::shards {

/// Prints the lines described in messages.hpp to `out`. Failed runs count as a result. Returns an error only if there
/// is no result.
std::expected<void, std::string> work(const std::string& request_file, std::FILE* out);

}  // namespace simulator::shards

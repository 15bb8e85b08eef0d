// Runs the shard described in a request file, on a worker.
#pragma once

#include <cstdio>
#include <expected>
#include <string>

namespace simulator::shards {

/// Runs the shard and prints the lines described in messages.hpp to `out`. Returns an error only if it cannot deliver a
/// result; failed runs are part of the result.
std::expected<void, std::string> work(const std::string& request_file, std::FILE* out);

}  // namespace simulator::shards

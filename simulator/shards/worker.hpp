// The worker's side: runs the shard that a file asks for.
#pragma once

#include <cstdio>
#include <expected>
#include <string>

namespace simulator::shards {

/// Prints the lines of messages.hpp to `out`. Failed runs are a result; the error says why there is none.
std::expected<void, std::string> work(const std::string& request_file, std::FILE* out);

}  // namespace simulator::shards

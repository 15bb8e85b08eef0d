// Turns what a plugin writes to its standard error into lines of the agent's log.
#pragma once

#include <string>
#include <string_view>

#include "core/world/process.hpp"

namespace core::plugins {

struct LogLine {
  world::Logged logged;
  bool has_level = false;  // false for plain output, such as a panic or a message of the dynamic linker
};

/// Reads one of hclog's JSON objects, a line that begins with a level such as "[WARN]", or plain text, which is logged
/// at the debug level. The result is bounded, and neither its message nor its keys hold control characters.
LogLine read_log_line(const std::string& label, std::string_view line);

}  // namespace core::plugins

// Error codes for external failures. Core acts on the code; the accompanying message is only for display.
#pragma once

#include <boost/describe.hpp>

namespace core::world {

enum class ErrorCode {
  unspecified,    // no error, or one that needs no special handling
  timed_out,      // the deadline passed; the operation may still have happened
  not_connected,  // the connection failed, so nothing was sent
  not_found,      // there is no such file or program
  no_resources,   // the agent itself lacks descriptors, memory or processes, so the other side was never asked
};
BOOST_DESCRIBE_ENUM(ErrorCode, unspecified, timed_out, not_connected, not_found, no_resources)

}  // namespace core::world

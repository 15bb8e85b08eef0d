// Why something outside failed, for core to decide by. The text beside a code is for people only.
#pragma once

#include <boost/describe.hpp>

namespace core::world {

enum class ErrorCode {
  unspecified,    // there is no error, or none that core tells apart
  timed_out,      // the deadline passed; what was asked for may have been done
  not_connected,  // nobody listens there; nothing was sent
  not_found,      // there is no such file or program
};
BOOST_DESCRIBE_ENUM(ErrorCode, unspecified, timed_out, not_connected, not_found)

}  // namespace core::world

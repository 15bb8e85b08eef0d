// Formats a generated job on one line: "a{Count=3 Update{MaxParallel=1 MinHealthyTime=3s}}". Fields that are the same
// in all generated jobs are omitted.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/value.hpp>

namespace simulator::generated {

std::string text_of(const boost::json::value& value);
std::string text_of(std::string_view key, const boost::json::value& value);

}  // namespace simulator::generated

// A generated job in one line of a story: "a{Count=3 Update{MaxParallel=1 MinHealthyTime=3s}}". What is the same in all
// of them is left out.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/value.hpp>

namespace simulator::generated {

std::string text_of(const boost::json::value& value);
std::string text_of(std::string_view key, const boost::json::value& value);

}  // namespace simulator::generated

// The one filter for text that leaves a task: its events, log lines about it, and the output of its checks.
#pragma once

#include <cstddef>
#include <list>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/model/allocation.hpp"

namespace core::client {

/// It finds a value as it is, in base64 and in hex, with any of its bytes escaped as in URLs, JSON, Go or HTML, and cut
/// off by the end of the text. Each line of a value counts as one, too. What a template computes from a value, such as
/// its upper case, is not found.
class SecretFilter {
 public:
  /// Shorter values occur by chance.
  static constexpr std::size_t min_length = 6;

  void add(std::string_view value);
  /// Every string in it, but not the names of members.
  void add_strings(const boost::json::value& value);

  /// With "*****" in place of each value.
  std::string apply(std::string text) const;
  model::TaskEvent apply(model::TaskEvent event) const;

 private:
  void add_form(std::string form);

  std::list<std::string> forms_;  // the oldest first, which go when there are too many
  std::size_t bytes_ = 0;
};

}  // namespace core::client

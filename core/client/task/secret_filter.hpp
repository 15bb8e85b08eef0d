// Redacts secrets from task events, log lines about the task, and check output.
#pragma once

#include <cstddef>
#include <list>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "core/model/allocation.hpp"

namespace core::client {

/// Matches a value verbatim, in base64 or hex, with URL, JSON, Go or HTML escapes, and when truncated at the end of the
/// text. Each line of a multi-line value is also matched. Values that a template derives, such as an uppercase copy,
/// are not matched.
class SecretFilter {
 public:
  /// Shorter values are ignored, because they would match unrelated text.
  static constexpr std::size_t min_length = 6;

  void add(std::string_view value);
  /// Adds every string in `value`, except for object keys.
  void add_strings(const boost::json::value& value);

  /// Returns `text` with each secret replaced by "*****".
  std::string apply(std::string text) const;
  model::TaskEvent apply(model::TaskEvent event) const;

 private:
  void add_form(std::string form);

  std::list<std::string> forms_;  // encodings of the secrets; the oldest are evicted at the size limit
  std::size_t bytes_ = 0;
};

}  // namespace core::client

// The order in which people sort names: without regard to case, and with numbers by value.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace core::base {

/// Appends bytes whose order is the natural one of the texts, so that "node-2" comes before "node-10". A run of digits
/// becomes "0", its length and its digits. The final zero byte puts a text before its continuations.
inline void append_natural_text(std::string& key, std::string_view text) {
  while (!text.empty()) {
    const char first = text.front();
    const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    if (digits == 0) {
      key += first >= 'A' && first <= 'Z' ? static_cast<char>(first - 'A' + 'a') : first == '\0' ? '\1' : first;
    } else {
      const std::size_t zeros = std::min(text.find_first_not_of('0'), digits);
      key += '0';
      key += static_cast<char>(digits - zeros + 1);
      key += text.substr(zeros, digits - zeros);
    }
    text.remove_prefix(std::max<std::size_t>(digits, 1));
  }
  key += '\0';
}

}  // namespace core::base

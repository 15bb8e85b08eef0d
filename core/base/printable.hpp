// Keeps text from controlling a terminal.
#pragma once

#include <string>
#include <string_view>

#include "core/base/text.hpp"

namespace core::base {

/// Writes the control characters of ASCII and Unicode as "\u001b", so JSON and HCL keep their meaning. With
/// `keeps_lines`, tabs and line ends stay; otherwise they become spaces.
inline std::string printable(std::string_view text, bool keeps_lines) {
  std::string out;
  out.reserve(text.size());
  for (; !text.empty(); text.remove_prefix(1)) {
    const bool is_c1 = text.size() > 1 && text[0] == '\xc2' && (static_cast<unsigned char>(text[1]) & 0xe0U) == 0x80U;
    if (is_c1) text.remove_prefix(1);
    const bool is_control = is_c1 || static_cast<unsigned char>(text[0]) < ' ' || text[0] == '\x7f';
    const bool is_spacing = text[0] == '\n' || text[0] == '\t' || text.starts_with("\r\n");
    if (!is_control || (is_spacing && keeps_lines))
      out += text[0];
    else
      out += is_spacing ? " " : "\\u00" + hex_of_bytes(text.substr(0, 1));
  }
  return out;
}

}  // namespace core::base

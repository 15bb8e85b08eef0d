// Tables and key-value blocks, spaced as Nomad spaces them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace agent::cli {

using Row = std::vector<std::string>;

enum class Blank { none_text, kept };  // what an empty cell shows: "<none>" or nothing

/// Left-aligned columns, two spaces apart; the last column is not padded. No newline at the end.
std::string format_table(const std::vector<Row>& rows, Blank blank = Blank::none_text);

/// `Key   = value` lines with the `=` aligned. Further lines of a value are indented, so that none can pose as a key.
std::string format_pairs(const std::vector<Row>& rows);
/// The same, but the values from row `first_block` on are formatted text that stays as it is.
std::string format_pairs(const std::vector<Row>& rows, std::size_t first_block);

/// What a terminal is told beside the words.
struct Paint {
  bool on = false;
  char escape = '\x1b';
  /// No text in UTF-8 contains this byte. As `escape`, it tells our colours from those in users' text.
  static constexpr char mark = '\xff';
  /// Makes all control characters harmless, and then turns marked colours into the terminal's.
  std::string finish(std::string_view words) const;
  std::string bold(std::string_view words) const;
  std::string red(std::string_view words) const;
  std::string green(std::string_view words) const;
  std::string yellow(std::string_view words) const;
};

/// quoted(words) is Go's %q: quotes, and escapes for what does not print.
// An object and no function: a function would have to compete with std::quoted, which fits strings better.
struct Quoted {
  std::string operator()(std::string_view words) const;
};
inline constexpr Quoted quoted;

/// The first `length` bytes of an id.
std::string limit(std::string_view id, std::size_t length);
inline constexpr std::size_t short_id_length = 8;
inline constexpr std::size_t full_id_length = 36;

std::string join(const std::vector<std::string>& parts, std::string_view between);
std::string trimmed(std::string_view words);
std::vector<std::string> lines_of(std::string_view words);

}  // namespace agent::cli

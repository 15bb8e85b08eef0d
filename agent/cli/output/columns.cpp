#include "agent/cli/output/columns.hpp"
#include "core/base/printable.hpp"
#include "core/base/text.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <optional>
#include <utility>

namespace agent::cli {
namespace {

std::size_t width(std::string_view words) {
  // Code points, as Go's column printer counts; a continuation byte starts none.
  return static_cast<std::size_t>(
      std::ranges::count_if(words, [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }));
}

std::string columns(std::vector<Row> rows, std::string_view glue, Blank blank, std::optional<std::size_t> first_block) {
  std::vector<std::size_t> widths;
  for (auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      const bool begins_below = row[i].starts_with('\n');
      row[i] = (begins_below ? "\n" : "") + trimmed(row[i]);
      if (!first_block || i == 0) row[i] = core::base::printable(row[i], false);
      if (row[i].empty() && blank == Blank::none_text) row[i] = "<none>";
      if (widths.size() <= i) widths.push_back(0);
      widths[i] = std::max(widths[i], width(row[i]));
    }
  }
  std::string out;
  for (const auto& row : rows) {
    if (!out.empty()) out += '\n';
    for (std::size_t i = 0; i < row.size(); ++i) {
      const bool is_block = std::cmp_greater_equal(&row - rows.data(), first_block.value_or(0));
      out += is_block ? row[i] : join(lines_of(row[i]), '\n' + std::string(widths[0] + glue.size(), ' '));
      if (i + 1 == row.size()) break;
      out.append(widths[i] - width(row[i]), ' ');
      out += glue;
    }
  }
  return out;
}

std::string painted(const Paint& paint, std::string_view code, std::string_view words) {
  return paint.on ? fmt::format("{0}[{1}m{2}{0}[0m", paint.escape, code, words) : std::string(words);
}

}  // namespace

std::string format_table(const std::vector<Row>& rows, Blank blank) { return columns(rows, "  ", blank, std::nullopt); }
std::string format_pairs(const std::vector<Row>& rows) { return format_pairs(rows, rows.size()); }
std::string format_pairs(const std::vector<Row>& rows, std::size_t first_block) {
  return columns(rows, " = ", Blank::none_text, first_block);
}

std::string Paint::bold(std::string_view words) const { return painted(*this, "1", words); }
std::string Paint::red(std::string_view words) const { return painted(*this, "31", words); }
std::string Paint::green(std::string_view words) const { return painted(*this, "32", words); }
std::string Paint::yellow(std::string_view words) const { return painted(*this, "33", words); }

std::string Paint::finish(std::string_view words) const {
  std::string out = core::base::printable(words, true);
  for (std::size_t at = 0; on && (at = out.find(mark, at)) != std::string::npos; ++at)
    for (const std::string_view colour : {"[0m", "[1m", "[31m", "[32m", "[33m"})
      if (out.compare(at + 1, colour.size(), colour) == 0) out[at] = '\x1b';
  return out;
}

std::string Quoted::operator()(std::string_view words) const {
  std::string out = "\"";
  for (const char c : words) {
    switch (c) {
      case '"':
        out += "\\\"";
        break;
      case '\\':
        out += "\\\\";
        break;
      case '\n':
        out += "\\n";
        break;
      case '\t':
        out += "\\t";
        break;
      case '\r':
        out += "\\r";
        break;
      default:
        if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
          out += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
        } else {
          out += c;
        }
    }
  }
  return out + '"';
}

std::string limit(std::string_view id, std::size_t length) { return std::string(id.substr(0, length)); }

std::string join(const std::vector<std::string>& parts, std::string_view between) {
  return fmt::format("{}", fmt::join(parts, between));
}

std::string trimmed(std::string_view words) {
  return std::string(core::base::trimmed(words, core::base::ascii_spaces));
}

std::vector<std::string> lines_of(std::string_view words) {
  std::vector<std::string> out;
  while (true) {
    const auto end = words.find('\n');
    out.emplace_back(words.substr(0, end));
    if (end == std::string_view::npos) return out;
    words.remove_prefix(end + 1);
  }
}

}  // namespace agent::cli

#include "core/template/regex.hpp"

#include <charconv>
#include <optional>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

constexpr std::size_t max_pattern = std::size_t{64} << 10;
constexpr std::int64_t max_memory = std::int64_t{8} << 20;

/// Maps an RE2 error code to Go's message.
std::string_view go_error_text(re2::RE2::ErrorCode code) {
  switch (code) {
    case re2::RE2::ErrorBadEscape:
      return "invalid escape sequence";
    case re2::RE2::ErrorBadCharClass:
      return "invalid character class";
    case re2::RE2::ErrorBadCharRange:
      return "invalid character class range";
    case re2::RE2::ErrorMissingBracket:
      return "missing closing ]";
    case re2::RE2::ErrorMissingParen:
      return "missing closing )";
    case re2::RE2::ErrorUnexpectedParen:
      return "unexpected )";
    case re2::RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case re2::RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case re2::RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case re2::RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case re2::RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case re2::RE2::ErrorBadUTF8:
      return "invalid UTF-8";
    case re2::RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    default:
      return "expression too large";
  }
}

/// Rewrites Go's newer `(?<name>...)` syntax to `(?P<name>...)`, which this RE2 version requires.
std::string with_old_names(std::string_view pattern) {
  std::string out;
  bool in_class = false;
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    const char c = pattern[at];
    out += c;
    if (c == '\\' && at + 1 < pattern.size()) {
      out += pattern[++at];
    } else if (c == '[' || c == ']') {
      in_class = c == '[';
    } else if (!in_class && pattern.substr(at).starts_with("(?<")) {
      out += "?P";
      ++at;
    }
  }
  return out;
}

class Pattern {
 public:
  explicit Pattern(std::string_view pattern)
      : compiled_(with_old_names(pattern.substr(0, max_pattern + 1)), options()),
        too_long_(pattern.size() > max_pattern) {}

  std::optional<std::string> error() const {
    if (too_long_) return "error parsing regexp: expression too large";
    if (compiled_.ok()) return std::nullopt;
    return fmt::format("error parsing regexp: {}: `{}`", go_error_text(compiled_.error_code()), compiled_.error_arg());
  }
  const re2::RE2& compiled() const { return compiled_; }

  /// Calls `take` with each match and its groups until it returns false. As in Go, an empty match directly after
  /// another match is skipped.
  template <typename Take>
  void each(std::string_view text, const Take& take) const {
    std::vector<re2::StringPiece> groups(static_cast<std::size_t>(compiled_.NumberOfCapturingGroups()) + 1);
    const re2::StringPiece all(text.data(), text.size());
    std::size_t last = std::string_view::npos;  // where the last match ended
    for (std::size_t at = 0; at <= text.size();) {
      if (!compiled_.Match(all, at, text.size(), re2::RE2::UNANCHORED, groups.data(), static_cast<int>(groups.size())))
        return;
      const auto begin = static_cast<std::size_t>(groups[0].data() - text.data());
      const auto end = begin + groups[0].size();
      if ((end > begin || begin != last) && !take(begin, end, groups)) return;
      last = end;
      at = end > begin ? end : end < text.size() ? end + decode(text.substr(end)).size : end + 1;
    }
  }

 private:
  static re2::RE2::Options options() {
    re2::RE2::Options out(re2::RE2::Quiet);
    out.set_max_mem(max_memory);
    return out;
  }

  re2::RE2 compiled_;
  bool too_long_;
};

/// Returns a capture group by number or name, or "" if it does not exist.
re2::StringPiece group(const re2::RE2& pattern, const std::vector<re2::StringPiece>& groups, std::string_view name) {
  std::size_t number = groups.size();
  const auto done = std::from_chars(name.data(), name.data() + name.size(), number);
  if (done.ec != std::errc() || done.ptr != name.data() + name.size()) {
    const auto& names = pattern.NamedCapturingGroups();
    const auto found = names.find(std::string(name));
    number = found == names.end() ? groups.size() : static_cast<std::size_t>(found->second);
  }
  return number < groups.size() ? groups[number] : re2::StringPiece();
}

void expand(std::string& out, const re2::RE2& pattern, const std::vector<re2::StringPiece>& groups,
            std::string_view with) {
  while (!with.empty()) {
    const auto dollar = with.find('$');
    out += with.substr(0, dollar);
    if (dollar == std::string_view::npos) return;
    with.remove_prefix(dollar + 1);
    const bool braced = with.starts_with('{');
    std::size_t end = braced ? 1 : 0;
    while (end < with.size() && (is_letter(static_cast<unsigned char>(with[end])) ||
                                 is_digit(static_cast<unsigned char>(with[end])) || with[end] == '_')) {
      ++end;
    }
    const auto name = with.substr(braced ? 1 : 0, end - (braced ? 1 : 0));
    if (with.starts_with('$')) {
      out += '$';
      with.remove_prefix(1);
    } else if (name.empty() || (braced && (end == with.size() || with[end] != '}'))) {
      out += '$';
    } else {
      const auto found = group(pattern, groups, name);
      out.append(found.data(), found.size());
      with.remove_prefix(end + (braced ? 1 : 0));
    }
  }
}

}  // namespace

std::expected<bool, std::string> regex_match(std::string_view pattern, std::string_view text) {
  const Pattern compiled(pattern);
  if (const auto error = compiled.error()) return std::unexpected(*error);
  return re2::RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), compiled.compiled());
}

std::expected<std::string, std::string> regex_replace(std::string_view pattern, std::string_view text,
                                                      std::string_view with, bool literal, std::size_t limit) {
  const Pattern compiled(pattern);
  if (const auto error = compiled.error()) return std::unexpected(*error);
  std::string out;
  std::size_t copied = 0;
  compiled.each(text, [&](std::size_t begin, std::size_t end, const auto& groups) {
    out += text.substr(copied, begin - copied);
    if (literal) {
      out += with;
    } else {
      expand(out, compiled.compiled(), groups, with);
    }
    copied = end;
    return out.size() <= limit;
  });
  return out += text.substr(copied);
}

std::expected<std::vector<std::string>, std::string> regex_find(std::string_view pattern, std::string_view text,
                                                                std::int64_t count) {
  const Pattern compiled(pattern);
  if (const auto error = compiled.error()) return std::unexpected(*error);
  std::vector<std::string> out;
  if (count == 0) return out;
  compiled.each(text, [&](std::size_t begin, std::size_t end, const auto&) {
    out.emplace_back(text.substr(begin, end - begin));
    return count < 0 || out.size() < static_cast<std::size_t>(count);
  });
  return out;
}

std::expected<std::vector<std::string>, std::string> regex_split(std::string_view pattern, std::string_view text,
                                                                 std::int64_t count) {
  const Pattern compiled(pattern);
  if (const auto error = compiled.error()) return std::unexpected(*error);
  std::vector<std::string> out;
  if (count == 0) return out;
  std::size_t from = 0;
  std::size_t last = 0;  // where the last match began
  compiled.each(text, [&](std::size_t begin, std::size_t end, const auto&) {
    if (count > 0 && out.size() + 1 == static_cast<std::size_t>(count)) return false;
    last = begin;
    if (end == 0) return true;  // an empty match at the start yields no piece
    out.emplace_back(text.substr(from, begin - from));
    from = end;
    return true;
  });
  if (last != text.size() || text.empty()) out.emplace_back(text.substr(from));
  return out;
}

}  // namespace core::templates

// A text that is stored, sent or logged without a typed field beside it, and that code must recognise again. Its writer
// and its readers share one Phrase, so they cannot drift apart. Prefer a field wherever the format allows one.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace core::base {

class Phrase {
 public:
  /// `pattern` has at most one gap, written as "{}".
  explicit constexpr Phrase(std::string_view pattern)
      : head_(pattern.substr(0, pattern.find(gap))),
        tail_(head_.size() == pattern.size() ? std::string_view() : pattern.substr(head_.size() + gap.size())),
        has_gap_(head_.size() < pattern.size()) {}

  /// Returns the text with `subject` in its gap.
  std::string with(std::string_view subject) const {
    return std::string(head_).append(has_gap_ ? subject : std::string_view()).append(tail_);
  }
  /// The inverse of with(). Returns a view into `text`, or nullopt unless the whole of `text` is this phrase.
  constexpr std::optional<std::string_view> subject_in(std::string_view text) const {
    if (!text.starts_with(head_)) return std::nullopt;
    text.remove_prefix(head_.size());
    if (!text.ends_with(tail_) || (!has_gap_ && !text.empty())) return std::nullopt;
    text.remove_suffix(tail_.size());
    return text;
  }
  constexpr bool matches(std::string_view text) const { return subject_in(text).has_value(); }

 private:
  static constexpr std::string_view gap = "{}";

  std::string_view head_;
  std::string_view tail_;
  bool has_gap_;
};

}  // namespace core::base

#include "simulator/scenario/needs/pattern_example.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

#include <re2/re2.h>

namespace simulator::trial {
namespace {

constexpr std::size_t max_example_length = 256;
constexpr std::size_t max_group_depth = 50;

class ExampleWriter {
 public:
  ExampleWriter(std::string_view pattern, std::size_t variant) : rest_(pattern), variant_(variant) {}

  std::string alternatives(std::size_t depth) {
    std::vector<std::string> all(1);
    while (!rest_.empty() && !take(")")) {
      if (take("|"))
        all.emplace_back();
      else
        all.back() += repeated(atom(depth));
    }
    return all[choose(all.size())].substr(0, max_example_length);
  }

 private:
  bool take(std::string_view prefix) {
    const bool is_there = rest_.starts_with(prefix);
    if (is_there) rest_.remove_prefix(prefix.size());
    return is_there;
  }

  std::string_view take_bytes(std::size_t count) {
    const std::string_view out = rest_.substr(0, count);
    rest_.remove_prefix(out.size());
    return out;
  }

  // `variant_` is read as a number with one digit for each choice.
  std::size_t choose(std::size_t options) {
    const std::size_t chosen = variant_ % options;
    variant_ /= options;
    return chosen;
  }

  // RE2 says which characters a class has, so that no syntax of classes is needed here.
  std::string member_of(std::string_view character_class) {
    const re2::RE2 matcher(std::string(character_class), re2::RE2::Quiet);
    std::string members;
    for (const char c : std::string_view("1234567890abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_.:/ "))
      if (re2::RE2::FullMatch(std::string(1, c), matcher)) members += c;
    return members.empty() ? "" : std::string(1, members[choose(members.size())]);
  }

  std::size_t class_length() const {
    std::size_t end = rest_.starts_with("[^") ? 3 : 2;
    for (; end < rest_.size(); ++end)
      if (rest_[end] == ']' && rest_[end - 1] != '\\' && rest_[end - 1] != ':') break;
    return end + 1;
  }

  std::string group(std::size_t depth) {
    // Skip "?:", "?i:", "?P<name>" or the whole of "?i)".
    if (rest_.starts_with('?') && take_bytes(rest_.find_first_of(":>)") + 1).ends_with(')')) return "";
    return depth < max_group_depth ? alternatives(depth + 1) : "";
  }

  std::string atom(std::size_t depth) {
    if (take("^") || take("$") || take("\\b") || take("\\A") || take("\\z")) return "";
    if (take("(")) return group(depth);
    if (rest_.starts_with('[')) return member_of(take_bytes(class_length()));
    if (rest_.starts_with('\\')) return member_of(take_bytes(2));
    // A single dot is most often meant as itself, as in an address.
    if (rest_.starts_with(".*") || rest_.starts_with(".+")) return member_of(take_bytes(1));
    return std::string(take_bytes(1));
  }

  std::string repeated(const std::string& once) {
    std::size_t times = 1;
    if (take("?")) {
      times = 0;
    } else if (rest_.starts_with('{') && rest_.contains('}')) {
      const std::string_view bounds = take_bytes(rest_.find('}') + 1);
      std::from_chars(bounds.data() + 1, bounds.data() + bounds.size(), times);
    } else if (!take("*") && !take("+")) {
      return once;
    }
    take("?");
    std::string out;
    for (std::size_t i = 0; i < std::min(times, max_example_length); ++i) out += once;
    return out;
  }

  std::string_view rest_;
  std::size_t variant_;
};

}  // namespace

std::string pattern_example(std::string_view pattern, std::size_t variant) {
  return ExampleWriter(pattern, variant).alternatives(0);
}

}  // namespace simulator::trial

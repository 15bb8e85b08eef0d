// The request bodies that receivers take. Each format is one row of a table.
#pragma once

#include <cstddef>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "core/model/announced_problem.hpp"

namespace core::webhook {

struct Message {
  std::string_view region;
  std::span<const model::AnnouncedProblem> problems;
  WallTime valid_until;  // when a receiver that forgets problems may drop the open ones
  bool is_test = false;
};

struct Rendered {
  std::string body;
  std::size_t text_bytes = 0;  // of the part that a chat shows
  std::map<std::string, std::vector<std::string>> headers{{"Content-Type", {"application/json"}}};
};

/// Discord takes 2,000 characters, which is the least of all known receivers.
inline constexpr std::size_t max_text_bytes = 1900;

struct Format {
  std::string_view name;
  /// A message with one problem is always within `max_text_bytes` and `max_body_bytes`.
  Rendered (*render)(const Message&);
  std::size_t max_body_bytes = 24'000;  // Teams takes about 28 KB
  bool needs_repeats = false;           // the receiver forgets open problems
};

/// The first one is the default.
std::span<const Format> formats();
/// Returns the default for an empty name, and null for an unknown one.
const Format* find_format(std::string_view name);

}  // namespace core::webhook

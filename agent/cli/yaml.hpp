// Reads a user's YAML file as a tree with places. Aliases and merge keys are resolved, within limits.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

namespace agent::cli::yaml {

struct Place {
  std::size_t file = 0;  // as given to parse()
  int line = 1;
  int column = 1;
  friend auto operator<=>(const Place&, const Place&) = default;
};

struct Node {
  enum class Kind : std::uint8_t { null, scalar, list, map };
  Kind kind = Kind::null;
  Place place{};
  std::string text{};            // of a scalar, or how a null is spelled
  std::vector<Node> children{};  // of a list or a map, in the order of the text
  std::string key{};             // if this is an entry of a map
  Place key_place{};
  std::string tag{};      // such as "!reset"
  bool is_plain = false;  // a scalar without quotes, which may mean a number

  explicit operator bool() const { return kind != Kind::null; }
  /// Returns the entry of a map, or a null node.
  const Node& operator[](std::string_view name) const;
  Node* find(std::string_view name);
  /// Adds the entry to a map, or replaces the one with its key.
  Node& set(Node entry);
  /// The number of values in the tree, plus one for each 64 bytes of their text.
  std::size_t weight() const;
};

struct Limits {
  std::size_t max_weight = 200'000;  // of a file with its aliases resolved
  int max_depth = 64;
};

struct Error {
  Place place;
  std::string found, wanted;
};

/// Returns the documents of the file. Duplicate keys are refused.
std::expected<std::vector<Node>, Error> parse(std::string bytes, std::size_t file, const Limits& limits = {});

}  // namespace agent::cli::yaml

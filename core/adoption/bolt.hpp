// Reads a bbolt database: a B+ tree of pages, whose values are bytes or nested buckets.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>

namespace core::adoption {

/// Keys and values are views into the file's bytes.
struct Bucket {
  std::map<std::string_view, std::string_view> values;
  std::map<std::string_view, Bucket> buckets;

  /// Returns an empty bucket if there is none of that name.
  const Bucket& bucket(std::string_view name) const;
  /// Returns "" if there is no such key.
  std::string_view value(std::string_view key) const;
};

/// Returns the root bucket of the last committed transaction. Time and memory are linear in the size of the file.
std::expected<Bucket, std::string> read_bolt(std::string_view file);

}  // namespace core::adoption

#include "core/adoption/bolt.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

namespace core::adoption {
namespace {

// A page begins with its number (8 bytes), its type (2), its number of elements (2) and its extra pages (4). Numbers
// are in the byte order of the machine that wrote them, which is little-endian wherever this program runs.
constexpr std::size_t page_head_bytes = 16;
constexpr std::size_t element_bytes = 16;
constexpr std::size_t bucket_head_bytes = 16;  // the root page, or 0 if a leaf page follows; and a sequence number
constexpr std::uint64_t branch_page = 1;
constexpr std::uint64_t leaf_page = 2;
constexpr std::uint64_t holds_bucket = 1;
constexpr std::uint64_t bolt_magic = 0xed0cdaed;
constexpr std::uint64_t bolt_version = 2;
constexpr std::size_t min_page_bytes = 1024;
constexpr std::size_t max_page_bytes = 65536;
constexpr int max_page_depth = 32;

// The caller has checked the bounds.
std::uint64_t little_endian(std::string_view bytes, std::size_t at, std::size_t width) {
  std::uint64_t out = 0;
  for (std::size_t i = width; i-- > 0;) out = out << 8 | static_cast<std::uint8_t>(bytes[at + i]);
  return out;
}

std::uint64_t fnv1a(std::string_view bytes) {
  std::uint64_t out = 0xcbf29ce484222325;
  for (const char byte : bytes) out = (out ^ static_cast<std::uint8_t>(byte)) * 0x100000001b3;
  return out;
}

struct Meta {
  std::size_t page_bytes = 0;
  std::uint64_t root = 0;
  std::uint64_t transaction = 0;
};

std::optional<Meta> meta_at(std::string_view file, std::size_t offset) {
  constexpr std::size_t summed_bytes = 56;
  if (file.size() < offset + page_head_bytes + summed_bytes + 8) return std::nullopt;
  const std::string_view meta = file.substr(offset + page_head_bytes);
  const Meta out{little_endian(meta, 8, 4), little_endian(meta, 16, 8), little_endian(meta, 48, 8)};
  const bool is_valid = little_endian(meta, 0, 4) == bolt_magic && little_endian(meta, 4, 4) == bolt_version &&
                        little_endian(meta, summed_bytes, 8) == fnv1a(meta.substr(0, summed_bytes)) &&
                        out.page_bytes >= min_page_bytes && out.page_bytes <= max_page_bytes;
  return is_valid ? std::optional(out) : std::nullopt;
}

// Commits alternate between the first two pages, so a crash damages at most one of them.
std::optional<Meta> newest_meta(std::string_view file) {
  std::optional<Meta> newest = meta_at(file, 0);
  for (std::size_t offset = min_page_bytes; offset <= max_page_bytes; offset *= 2) {
    const auto second = meta_at(file, offset);
    if (second && second->page_bytes == offset && (!newest || second->transaction > newest->transaction))
      newest = second;
  }
  return newest;
}

class PageReader {
 public:
  PageReader(std::string_view file, std::size_t page_bytes)
      : file_(file), page_bytes_(page_bytes), bytes_left_(file.size()) {}

  bool read_numbered(std::uint64_t number, int depth, Bucket& into) {
    current_ = number;
    const std::size_t pages = file_.size() / page_bytes_;
    if (number >= pages) return refuse("it is beyond the end of the file");
    if (!seen_.insert(number).second) return refuse("it is used twice");
    const std::string_view rest = file_.substr(number * page_bytes_);
    const std::uint64_t extra = little_endian(rest, 12, 4);
    if (little_endian(rest, 0, 8) != number) return refuse("it has another page's number");
    if (extra >= pages - number) return refuse("it ends beyond the end of the file");
    return read_page(rest.substr(0, (extra + 1) * page_bytes_), depth, into);
  }

  std::string error;

 private:
  bool refuse(std::string_view why) {
    error = fmt::format("page {} is damaged: {}", current_, why);
    return false;
  }

  // Elements of a valid file do not overlap, so together they are no larger than the file.
  bool spend(std::size_t bytes) {
    if (bytes > bytes_left_) return refuse("its elements overlap");
    bytes_left_ -= bytes;
    return true;
  }

  bool read_page(std::string_view page, int depth, Bucket& into) {
    if (depth > max_page_depth) return refuse("it is nested too deeply");
    if (page.size() < page_head_bytes) return refuse("a bucket is truncated");
    const std::uint64_t type = little_endian(page, 8, 2);
    const std::size_t count = little_endian(page, 10, 2);
    if (type != branch_page && type != leaf_page) return refuse("it is neither a branch nor a leaf");
    if (page.size() < page_head_bytes + count * element_bytes) return refuse("it has too many elements");
    const std::uint64_t own = current_;
    for (std::size_t i = 0; i < count; ++i) {
      current_ = own;
      const std::string_view element = page.substr(page_head_bytes + i * element_bytes);
      if (!spend(element_bytes)) return false;
      if (type == leaf_page ? !read_leaf(element, depth, into)
                            : !read_numbered(little_endian(element, 8, 8), depth + 1, into))
        return false;
    }
    return true;
  }

  // A leaf element has flags, the distance to its key, and the sizes of key and value, in 4 bytes each.
  bool read_leaf(std::string_view element, int depth, Bucket& into) {
    const std::uint64_t position = little_endian(element, 4, 4);
    const std::uint64_t key_bytes = little_endian(element, 8, 4);
    const std::uint64_t value_bytes = little_endian(element, 12, 4);
    if (position + key_bytes + value_bytes > element.size()) return refuse("a value ends beyond the page");
    const std::string_view key = element.substr(position, key_bytes);
    const std::string_view value = element.substr(position + key_bytes, value_bytes);
    if ((little_endian(element, 0, 4) & holds_bucket) == 0) {
      if (!spend(key.size() + value.size())) return false;
      into.values[key] = value;
      return true;
    }
    if (value.size() < bucket_head_bytes) return refuse("a bucket is truncated");
    if (!spend(key.size() + bucket_head_bytes)) return false;
    const std::uint64_t root = little_endian(value, 0, 8);
    return root == 0 ? read_page(value.substr(bucket_head_bytes), depth + 1, into.buckets[key])
                     : read_numbered(root, depth + 1, into.buckets[key]);
  }

  std::string_view file_;
  std::size_t page_bytes_;
  std::size_t bytes_left_;
  std::set<std::uint64_t> seen_;
  std::uint64_t current_ = 0;
};

}  // namespace

const Bucket& Bucket::bucket(std::string_view name) const {
  static const Bucket none;
  const auto found = buckets.find(name);
  return found == buckets.end() ? none : found->second;
}

std::string_view Bucket::value(std::string_view key) const {
  const auto found = values.find(key);
  return found == values.end() ? std::string_view() : found->second;
}

std::expected<Bucket, std::string> read_bolt(std::string_view file) {
  const auto meta = newest_meta(file);
  if (!meta) return std::unexpected("not a bbolt database, or both of its meta pages are damaged");
  Bucket root;
  PageReader reader(file, meta->page_bytes);
  if (!reader.read_numbered(meta->root, 0, root)) return std::unexpected(std::move(reader.error));
  return root;
}

}  // namespace core::adoption

// Writes JSON directly from values, using their shapes. The output is always valid UTF-8: invalid bytes become U+FFFD.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include "core/describe/json_shape.hpp"

namespace core::describe {

class JsonWriter {
 public:
  /// `pretty` indents by four spaces and adds a final newline, like Nomad. `context` is passed to the getters.
  explicit JsonWriter(bool pretty, const void* context = nullptr) : context_(context), pretty_(pretty) {}

  void write(JsonView view);
  /// Starts a list whose items are written one at a time.
  void begin_list() { open('['); }
  void add_item(JsonView view);
  void end_list() { close(']'); }

  /// Returns the number of bytes written so far.
  std::size_t size() const { return text_.size() + used_; }
  /// Makes room for a text of this total size.
  void reserve(std::size_t bytes) { text_.reserve(bytes); }
  std::string finish();

 private:
  void write_object(JsonView object);
  void write_map(JsonView map);
  void write_scalar(const Type& type, const void* at);
  void write_tree(const boost::json::value& tree);
  void write_string(std::string_view text);
  void write_key(std::string_view key);
  template <class Number>
  void write_number(Number number);

  void open(char bracket);
  void separate();
  void close(char bracket);
  void new_line();
  void put(char c);
  void put(std::string_view bytes);
  void flush();

  std::string text_;
  std::array<char, 2048> buffer_{};  // batches small writes, which is cheaper than appending each to a string
  std::size_t used_ = 0;
  std::size_t depth_ = 0;
  const void* context_;
  bool pretty_;
  bool is_empty_ = false;         // the innermost list or object is still empty
  std::shared_ptr<void> reused_;  // for JsonScratch
};

}  // namespace core::describe

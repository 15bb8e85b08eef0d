#include "core/client/task/secret_filter.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/base/base64.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_filter_forms = 4096;
constexpr std::size_t max_filter_bytes = std::size_t{1} << 20;
// Longer values are matched line by line and in chunks of this size.
constexpr std::size_t max_form_bytes = 4096;
constexpr std::string_view redaction_mask = "*****";

// Text with its escapes decoded. Backslashes are dropped and "+" equals a space, so matching works regardless of how
// the text was quoted.
struct Unescaped {
  std::string bytes;
  std::vector<std::size_t> begins;  // source offset of each byte, followed by the end offset

  void add(char byte, std::size_t at) {
    if (byte == '\\') return;
    bytes += byte == '+' ? ' ' : byte;
    begins.push_back(at);
  }
  void add_code_point(std::uint32_t code, std::size_t at) {
    const auto add_bits = [&](std::uint32_t bits) { add(static_cast<char>(bits), at); };
    if (code < 0x80) return add_bits(code);
    if (code < 0x800) {
      add_bits(0xC0 | (code >> 6));
    } else {
      add_bits(0xE0 | (code >> 12));
      add_bits(0x80 | ((code >> 6) & 0x3F));
    }
    add_bits(0x80 | (code & 0x3F));
  }
};

bool starts_with_hex(std::string_view text, std::size_t digits, std::uint32_t& number) {
  constexpr int hex = 16;
  return text.size() >= digits &&
         std::from_chars(text.data(), text.data() + digits, number, hex).ptr == text.data() + digits;
}

// Decodes the escape at `at` and returns its length, or 0 if there is none.
std::size_t take_escape(std::string_view text, std::size_t at, Unescaped& out) {
  static constexpr std::array<std::pair<std::string_view, char>, 10> named{{{"\\n", '\n'},
                                                                            {"\\r", '\r'},
                                                                            {"\\t", '\t'},
                                                                            {"&amp;", '&'},
                                                                            {"&lt;", '<'},
                                                                            {"&gt;", '>'},
                                                                            {"&quot;", '"'},
                                                                            {"&#34;", '"'},
                                                                            {"&#39;", '\''},
                                                                            {"&#x27;", '\''}}};
  const std::string_view rest = text.substr(at);
  std::uint32_t number = 0;
  for (const std::string_view mark : {"%", "\\x"})
    if (rest.starts_with(mark) && starts_with_hex(rest.substr(mark.size()), 2, number)) {
      out.add(static_cast<char>(number), at);
      return mark.size() + 2;
    }
  if (rest.starts_with("\\u") && starts_with_hex(rest.substr(2), 4, number)) {
    out.add_code_point(number, at);
    return std::string_view("\\u0000").size();
  }
  for (const auto& [escape, byte] : named)
    if (rest.starts_with(escape)) {
      out.add(byte, at);
      return escape.size();
    }
  return 0;
}

// Decodes only the escapes that start with a character in `marks`. The caller also tries each kind of escape
// separately, because a secret may itself contain text that looks like an escape.
Unescaped unescape_text(std::string_view text, std::string_view marks) {
  Unescaped out;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = marks.contains(text[at]) ? take_escape(text, at, out) : 0;
    if (length == 0) out.add(text[at], at);
    at += std::max<std::size_t>(length, 1);
  }
  out.begins.push_back(text.size());
  return out;
}

void mark_form(const Unescaped& text, std::string_view form, std::vector<bool>& is_secret) {
  const std::string_view bytes = text.bytes;
  const std::string_view start = form.substr(0, SecretFilter::min_length);
  for (auto at = bytes.find(start); at != std::string_view::npos; at = bytes.find(start, at + 1)) {
    const std::string_view found = bytes.substr(at, form.size());
    if (!form.starts_with(found)) continue;
    for (std::size_t byte = text.begins[at]; byte < text.begins[at + found.size()]; ++byte) is_secret[byte] = true;
  }
}

}  // namespace

void SecretFilter::add_form(std::string form) {
  form = unescape_text(form, "").bytes;
  if (form.empty()) return;
  if (const auto known = std::ranges::find(forms_, form); known != forms_.end())
    return forms_.splice(forms_.end(), forms_, known);
  bytes_ += form.size();
  forms_.push_back(std::move(form));
  while (forms_.size() > max_filter_forms || bytes_ > max_filter_bytes) {
    bytes_ -= forms_.front().size();
    forms_.pop_front();
  }
}

void SecretFilter::add(std::string_view value) {
  if (value.size() < min_length) return;
  constexpr std::size_t max_pieces = 64;
  std::string_view rest = value;
  for (std::size_t pieces = 0; pieces < max_pieces && !rest.empty(); ++pieces) {
    const std::string_view piece = rest.substr(0, std::min(rest.find('\n'), max_form_bytes));
    if (piece.size() >= min_length) add_form(std::string(piece));
    rest.remove_prefix(std::min(rest.size(), piece.size() + 1));
  }
  const std::string_view head = value.substr(0, max_form_bytes);
  add_form(std::string(head));
  // Base64 encodes groups of three bytes, and the secret may begin at any offset in a group. Match only the groups that
  // lie entirely within the secret, because partial groups depend on the surrounding data.
  for (std::size_t skipped = 0; skipped < 3 && skipped + min_length <= head.size(); ++skipped) {
    const std::string_view groups = head.substr(skipped, (head.size() - skipped) / 3 * 3);
    add_form(base::to_base64(groups));
    add_form(base::to_base64url(groups));
  }
  std::string hex;
  for (const char byte : head) hex += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  add_form(std::move(hex));
}

void SecretFilter::add_strings(const boost::json::value& value) {
  if (const auto* const text = value.if_string()) add(*text);
  if (const auto* const list = value.if_array())
    for (const boost::json::value& item : *list) add_strings(item);
  if (const auto* const object = value.if_object())
    for (const auto& member : *object) add_strings(member.value());
}

std::string SecretFilter::apply(std::string text) const {
  if (forms_.empty() || text.size() < min_length) return text;
  std::vector<bool> is_secret(text.size());
  for (const std::string_view marks : {"", "%", "\\", "&", "%\\&"}) {
    if (!marks.empty() && text.find_first_of(marks) == std::string::npos) continue;
    const Unescaped plain = unescape_text(text, marks);
    for (const std::string& form : forms_) mark_form(plain, form, is_secret);
  }
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!is_secret[at]) out += text[at];
    if (is_secret[at] && (at == 0 || !is_secret[at - 1])) out += redaction_mask;
  }
  return out;
}

model::TaskEvent SecretFilter::apply(model::TaskEvent event) const {
  for (std::string* const text :
       {&event.message, &event.display_message, &event.driver_message, &event.setup_error, &event.driver_error,
        &event.download_error, &event.validation_error, &event.kill_reason, &event.kill_error, &event.restart_reason,
        &event.vault_error, &event.task_signal_reason})
    *text = apply(std::move(*text));
  for (auto& [name, text] : event.details) text = apply(std::move(text));
  return event;
}

}  // namespace core::client

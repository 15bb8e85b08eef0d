#include "core/api/allocs/content_type.hpp"

#include <algorithm>

namespace core::api {
namespace {

struct FileSignature {
  std::string_view begins;
  std::string_view type;
};

constexpr FileSignature file_signatures[] = {
    {"%PDF-", "application/pdf"},
    {"%!PS-Adobe-", "application/postscript"},
    {"\xFE\xFF", "text/plain; charset=utf-16be"},
    {"\xFF\xFE", "text/plain; charset=utf-16le"},
    {"\xEF\xBB\xBF", "text/plain; charset=utf-8"},
    {"BM", "image/bmp"},
    {"GIF87a", "image/gif"},
    {"GIF89a", "image/gif"},
    {"\x89PNG\r\n\x1A\n", "image/png"},
    {"\xFF\xD8\xFF", "image/jpeg"},
    {"\x1F\x8B\x08", "application/x-gzip"},
    {"PK\x03\x04", "application/zip"},
};

constexpr std::string_view html_tags[] = {
    "<!DOCTYPE HTML", "<HTML",  "<HEAD", "<SCRIPT", "<IFRAME", "<H1", "<DIV", "<FONT", "<TABLE", "<A",
    "<STYLE",         "<TITLE", "<B",    "<BODY",   "<BR",     "<P",  "<!--"};

bool begins_with_html_tag(std::string_view text) {
  const auto upper = [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; };
  return std::ranges::any_of(html_tags, [&](std::string_view tag) {
    return text.size() > tag.size() && (text[tag.size()] == ' ' || text[tag.size()] == '>') &&
           std::ranges::equal(text.substr(0, tag.size()), tag, {}, upper);
  });
}

bool is_binary_byte(char c) {
  constexpr std::string_view in_text = "\t\n\f\r\x1B";
  return static_cast<unsigned char>(c) < 0x20 && !in_text.contains(c);
}

}  // namespace

std::string_view content_type(std::string_view name, std::string_view head) {
  constexpr std::string_view unknown = "application/octet-stream";
  if (name.ends_with(".json")) return "application/json";
  if (head.empty()) return unknown;
  const std::string_view text = head.substr(std::min(head.find_first_not_of("\t\n\f\r "), head.size()));
  if (begins_with_html_tag(text)) return "text/html; charset=utf-8";
  if (text.starts_with("<?xml")) return "text/xml; charset=utf-8";
  for (const FileSignature& signature : file_signatures)
    if (head.starts_with(signature.begins)) return signature.type;
  if (head.starts_with("RIFF") && head.size() > 8 && head.substr(8).starts_with("WEBPVP")) return "image/webp";
  return std::ranges::any_of(head, is_binary_byte) ? unknown : "text/plain; charset=utf-8";
}

}  // namespace core::api

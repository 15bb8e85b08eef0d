#include "core/drivers/engine/image_name.hpp"

#include <algorithm>

namespace core::drivers::engine {
namespace {

constexpr std::size_t max_name = 255;
constexpr std::size_t max_tag = 128;
constexpr std::size_t min_digest = 32;

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_lower(char c) { return c >= 'a' && c <= 'z'; }
bool is_letter(char c) { return is_lower(c) || (c >= 'A' && c <= 'Z'); }
bool is_hex(char c) { return is_digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }

// The first component of an image name is a registry host if it is "localhost" or contains a dot, a port or an
// uppercase letter. Otherwise, as in "team/app", the image is on Docker Hub.
bool is_host(std::string_view first) {
  return first == "localhost" || first.find_first_of(".:") != std::string_view::npos ||
         std::ranges::any_of(first, [](char c) { return c >= 'A' && c <= 'Z'; });
}

bool is_host_name(std::string_view host) {
  if (const auto port = host.rfind(':'); port != std::string_view::npos && !host.ends_with(']')) {
    if (port + 1 == host.size() || !std::ranges::all_of(host.substr(port + 1), is_digit)) return false;
    host = host.substr(0, port);
  }
  if (host.starts_with('[')) return host.ends_with(']') && host.size() > 2;
  return !host.empty() && host.front() != '-' && host.back() != '-' &&
         std::ranges::all_of(host, [](char c) { return is_letter(c) || is_digit(c) || c == '-' || c == '.'; });
}

// A valid path component consists of lowercase letters and digits, separated by one '.', one or two '_', or any number
// of '-'.
bool is_path_part(std::string_view part) {
  const auto is_plain = [](char c) { return is_lower(c) || is_digit(c); };
  if (part.empty() || !is_plain(part.front()) || !is_plain(part.back())) return false;
  for (std::size_t i = 0; i < part.size();) {
    const char c = part[i];
    std::size_t end = i + 1;
    while (end < part.size() && part[end] == c) ++end;
    const std::size_t count = end - i;
    if (is_plain(c) || c == '-' || (c == '.' && count == 1) || (c == '_' && count <= 2))
      i = is_plain(c) ? i + 1 : end;
    else
      return false;
    if (!is_plain(c) && !is_plain(part[i])) return false;
  }
  return true;
}

bool is_repository(std::string_view name) {
  if (name.empty() || name.size() > max_name) return false;
  if (const auto slash = name.find('/'); slash != std::string_view::npos && is_host(name.substr(0, slash))) {
    if (!is_host_name(name.substr(0, slash))) return false;
    name.remove_prefix(slash + 1);
  }
  while (true) {
    const auto slash = name.find('/');
    if (!is_path_part(name.substr(0, slash))) return false;
    if (slash == std::string_view::npos) return true;
    name.remove_prefix(slash + 1);
  }
}

bool is_tag(std::string_view tag) {
  const auto is_word = [](char c) { return is_letter(c) || is_digit(c) || c == '_'; };
  return !tag.empty() && tag.size() <= max_tag && is_word(tag.front()) &&
         std::ranges::all_of(tag, [&](char c) { return is_word(c) || c == '.' || c == '-'; });
}

bool is_digest(std::string_view digest) {
  const auto colon = digest.find(':');
  return colon != std::string_view::npos && colon > 0 && digest.size() - colon > min_digest &&
         is_letter(digest.front()) && std::ranges::all_of(digest.substr(colon + 1), is_hex);
}

}  // namespace

std::string ImageName::text() const { return digest.empty() ? repository + ':' + tag : repository + '@' + digest; }

std::string ImageName::registry() const {
  const auto slash = repository.find('/');
  if (slash == std::string::npos || !is_host(std::string_view(repository).substr(0, slash))) return "docker.io";
  const std::string host = repository.substr(0, slash);
  return host == "index.docker.io" ? "docker.io" : host;
}

std::optional<ImageName> ImageName::parse(std::string_view text) {
  ImageName name;
  if (const auto at = text.find('@'); at != std::string_view::npos) {
    name.digest = text.substr(at + 1);
    if (!is_digest(name.digest)) return {};
    text = text.substr(0, at);
  }
  const auto colon = text.rfind(':');
  if (colon != std::string_view::npos && text.find('/', colon) == std::string_view::npos) {
    name.tag = text.substr(colon + 1);
    if (!is_tag(name.tag)) return {};
    text = text.substr(0, colon);
  }
  if (!is_repository(text)) return {};
  name.repository = text;
  if (!name.digest.empty())
    name.tag.clear();
  else if (name.tag.empty())
    name.tag = "latest";
  return name;
}

}  // namespace core::drivers::engine

// The media type of a file, by its name and its first bytes. The folder's own.
#pragma once

#include <cstddef>
#include <string_view>

namespace core::api {

/// So many bytes at the beginning of a file decide.
inline constexpr std::size_t sniffed_bytes = 512;

/// By the WHATWG's MIME sniffing rules, for text and the common images and archives. `head` is empty for a folder and
/// for a file that cannot be read.
std::string_view content_type(std::string_view name, std::string_view head);

}  // namespace core::api

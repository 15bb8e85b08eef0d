// Detects a file's media type from its name and first bytes. Internal to this folder.
#pragma once

#include <cstddef>
#include <string_view>

namespace core::api {

/// The number of leading bytes that are examined.
inline constexpr std::size_t sniffed_bytes = 512;

/// Applies the WHATWG MIME sniffing rules for text, common images and archives. `head` is empty for directories and
/// unreadable files.
std::string_view content_type(std::string_view name, std::string_view head);

}  // namespace core::api

// A minimal XML parser for EC2 and S3 responses. It reads elements and their text, and skips attributes and comments.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::cloud {

/// Returns the text of each element at `path` ("list/item/name") in document order, or nullopt if the XML is malformed.
std::optional<std::vector<std::string>> xml_texts(std::string_view document, std::string_view path);

}  // namespace core::cloud

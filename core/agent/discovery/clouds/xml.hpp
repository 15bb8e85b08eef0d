// As much of XML as EC2's answers need: elements and their text. Attributes and comments are skipped.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace core::agent::clouds {

/// The text of each element at `path` ("list/item/name"), in the document's order. Nothing if it is not well-formed.
std::optional<std::vector<std::string>> xml_texts(std::string_view document, std::string_view path);

}  // namespace core::agent::clouds

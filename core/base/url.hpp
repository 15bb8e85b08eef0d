// URL escaping (RFC 3986).
#pragma once

#include <string>
#include <string_view>

namespace core::base {

/// Escapes every character that is special in a path or a query, including '/'.
std::string url_escaped(std::string_view text);

}  // namespace core::base

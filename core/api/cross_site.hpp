// Protects the API against cross-site request forgery.
#pragma once

#include <optional>
#include <string_view>

#include "core/api/api.hpp"

namespace core::api {

/// Returns true if the request comes from a web page on another site. Returns false for `allowed_origin` ("*" allows
/// every origin) and for non-browser clients, which send neither Origin nor Sec-Fetch-Site.
bool is_cross_site(const Request& request, std::string_view allowed_origin);

/// Returns an error for a cross-site write, or nullopt. Requests with a token pass, because browsers never add one
/// automatically.
std::optional<Answer> refused_as_cross_site(const Request& request, std::string_view allowed_origin);
/// Like refused_as_cross_site(), but treats every method as a write.
std::optional<Answer> refused_as_cross_site_write(const Request& request, std::string_view allowed_origin);

}  // namespace core::api

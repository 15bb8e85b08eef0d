#include "core/api/cross_site.hpp"

#include <algorithm>
#include <string>

#include <fmt/format.h>

namespace core::api {
namespace {

std::string_view header_of(const Request& request, const char* name) {
  const auto found = request.headers.find(name);
  return found == request.headers.end() ? std::string_view{} : std::string_view(found->second);
}

char lower_letter(char letter) {
  return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

bool is_same_host(std::string_view a, std::string_view b) {
  return !a.empty() && std::ranges::equal(a, b, {}, lower_letter, lower_letter);
}

/// Returns "ui.example:8080" for "https://ui.example:8080". The opaque origin "null" has no host.
std::string_view host_of(std::string_view origin) {
  const auto scheme = origin.find("://");
  return scheme == std::string_view::npos ? std::string_view{} : origin.substr(scheme + 3);
}

}  // namespace

bool is_cross_site(const Request& request, std::string_view allowed_origin) {
  const std::string_view origin = header_of(request, "origin");
  // Prefer the browser's Sec-Fetch-Site header to comparing hosts, because a proxy may rewrite Host.
  const std::string_view site = header_of(request, "sec-fetch-site");
  if (site == "same-origin" || site == "none") return false;
  if (site.empty() && origin.empty()) return false;
  if (allowed_origin == "*" || (!origin.empty() && is_same_host(origin, allowed_origin))) return false;
  if (!site.empty()) return true;
  // A proxy that rewrites Host sets X-Forwarded-Host. A cross-site page cannot set it without a CORS preflight.
  const std::string_view host = host_of(origin);
  return !is_same_host(host, header_of(request, "host")) && !is_same_host(host, header_of(request, "x-forwarded-host"));
}

std::optional<Answer> refused_as_cross_site(const Request& request, std::string_view allowed_origin) {
  if (request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS") return std::nullopt;
  return refused_as_cross_site_write(request, allowed_origin);
}

std::optional<Answer> refused_as_cross_site_write(const Request& request, std::string_view allowed_origin) {
  // Only a token counts: a browser adds a proxy's Basic or Negotiate credentials to any page's request.
  if (!secret_of(request).empty()) return std::nullopt;
  if (!is_cross_site(request, allowed_origin)) return std::nullopt;
  const std::string_view origin = header_of(request, "origin");
  return failure(403, fmt::format("Forbidden: cross-site write from {}. To allow this origin, set "
                                  "Access-Control-Allow-Origin in http_api_response_headers",
                                  origin.empty() ? "an unknown origin" : origin));
}

}  // namespace core::api

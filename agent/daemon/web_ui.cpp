#include "agent/daemon/web_ui.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "agent/daemon/ui_files.hpp"
#include "io-real/net/http/gzip.hpp"
#include "io-real/net/http/response.hpp"

namespace agent::daemon {
namespace {

namespace http = io_real::net::http;

constexpr std::size_t largest_ui_file = std::size_t{4} << 20;

std::string policy_header(const config::ContentSecurityPolicy& policy) {
  std::string out;
  const auto add = [&](std::string_view name, const std::vector<std::string>& sources, std::string_view usual) {
    out +=
        sources.empty() ? fmt::format("{} {}; ", name, usual) : fmt::format("{} {}; ", name, fmt::join(sources, " "));
  };
  add("default-src", policy.default_src, "'none'");
  add("connect-src", policy.connect_src, "'self'");
  add("img-src", policy.img_src, "'self' data:");
  add("script-src", policy.script_src, "'self'");
  add("style-src", policy.style_src, "'self' 'unsafe-inline'");  // the terminal emulator writes style elements
  add("form-action", policy.form_action, "'none'");
  add("frame-ancestors", policy.frame_ancestors, "'none'");
  return out + "base-uri 'none'";
}

std::string_view request_header(const http::HttpRequest& request, const char* name) {
  const auto found = request.headers.find(name);
  return found == request.headers.end() ? std::string_view() : found->second;
}

/// Every page is index.html, which refers to its files as "@assets/NAME", relative to the page.
std::string_view ui_file_name(std::string_view path) {
  const std::string_view folder = path.substr(0, path.rfind('/') + 1);
  const bool is_asset = folder.starts_with("/ui/assets/") || folder.ends_with("/@assets/");
  return is_asset ? path.substr(folder.size()) : "index.html";
}

std::optional<core::world::ApiAnswered> ui_answer(const http::HttpRequest& request, const std::string& policy) {
  const std::string_view path = std::string_view(request.target).substr(0, request.target.find('?'));
  if (request.method != "GET" && request.method != "HEAD") return std::nullopt;
  // A browser gets a relative redirect, which keeps any path that a proxy has removed.
  if ((path == "/" || path == "/ui") && request_header(request, "accept").contains("text/html"))
    return core::world::ApiAnswered{.status = 307,
                                    .headers = {{"Location", "ui/" + request.target.substr(path.size())}}};
  if (!path.starts_with("/ui/")) return std::nullopt;
  const std::string_view name = ui_file_name(path);
  const auto files = ui_files();
  const auto file = std::ranges::find(files, name, &UiFile::name);
  if (file == files.end()) return core::world::ApiAnswered{.status = 404, .body = "file not found"};
  core::world::ApiAnswered out{.headers = {{"Content-Type", std::string(file->content_type)},
                                           {"Content-Security-Policy", policy},
                                           {"X-Content-Type-Options", "nosniff"},
                                           {"Referrer-Policy", "no-referrer"},
                                           {"Cache-Control", "no-cache"},
                                           {"Vary", "Accept-Encoding"},
                                           {"ETag", "W/" + std::string(file->etag)}}};
  if (request_header(request, "if-none-match").contains(file->etag)) {
    out.status = 304;
  } else if (http::accepts_gzip(request_header(request, "accept-encoding"))) {
    out.headers["Content-Encoding"] = "gzip";
    out.body = file->gzipped;
  } else {
    out.body = http::gunzip(file->gzipped, largest_ui_file).value_or("");
  }
  return out;
}

}  // namespace

io_real::net::http::StaticFiles web_ui(const config::UiConfig& config) {
  if (!config.enabled) return nullptr;
  return [policy = policy_header(config.content_security_policy)](const http::HttpRequest& request) {
    return ui_answer(request, policy);
  };
}

}  // namespace agent::daemon

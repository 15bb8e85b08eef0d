#include "io-real/discover/cloud.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include "core/base/url.hpp"

namespace io_real::discover {
namespace {

const boost::json::value& value_at(const boost::json::value& value, std::string_view pointer) {
  static const boost::json::value nothing;
  boost::system::error_code absent;
  const boost::json::value* const found = value.find_pointer(pointer, absent);
  return found == nullptr ? nothing : *found;
}

std::string without_query(const std::string& url) { return url.substr(0, url.find('?')); }

}  // namespace

std::string from_environment(const char* name, std::string_view otherwise) {
  const char* const value = std::getenv(name);
  return value == nullptr || *value == '\0' ? std::string(otherwise) : value;
}

std::string excerpt(std::string_view text) {
  constexpr std::size_t longest = 400;
  std::string out(text.substr(0, longest));
  std::ranges::replace_if(out, [](unsigned char c) { return c < ' '; }, ' ');
  return out.substr(0, out.find_last_not_of(' ') + 1);
}

Text fetch_text(HttpCall call) {
  call.connect_timeout = std::chrono::seconds(5);
  call.timeout = std::chrono::seconds(30);
  auto answer = net::http::request(call);
  if (!answer) return std::unexpected(fmt::format("{}: {}", without_query(call.url), answer.error()));
  if (answer->status != 200)
    return std::unexpected(
        fmt::format("{}: status {}: {}", without_query(call.url), answer->status, excerpt(answer->body)));
  return std::move(answer->body);
}

std::expected<boost::json::value, std::string> fetch_json(HttpCall call) {
  const std::string source = without_query(call.url);
  const Text body = fetch_text(std::move(call));
  if (!body) return std::unexpected(body.error());
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(*body, error);
  if (error) return std::unexpected(source + ": the answer is not JSON");
  return value;
}

Text fetch_token(HttpCall call) {
  const auto answer = fetch_json(std::move(call));
  if (!answer) return std::unexpected("no access token: " + answer.error());
  std::string token = text_at(*answer, "/access_token");
  if (token.empty()) return std::unexpected("the answer has no access token");
  return token;
}

HttpCall form_post(std::string url, const std::map<std::string, std::string>& fields) {
  HttpCall out{
      .method = "POST", .url = std::move(url), .headers = {{"Content-Type", "application/x-www-form-urlencoded"}}};
  for (const auto& [name, value] : fields)
    out.body += (out.body.empty() ? "" : "&") + name + '=' + core::base::url_escaped(value);
  return out;
}

std::expected<void, std::string> fetch_pages(std::string url, const std::string& token,
                                             const std::function<std::string(const boost::json::value&)>& take) {
  for (int count = 0; !url.empty(); ++count) {
    if (count == max_pages) return std::unexpected(endless_list);
    const auto page = fetch_json({.url = url, .headers = {{"Authorization", "Bearer " + token}}});
    if (!page) return std::unexpected(page.error());
    url = take(*page);
  }
  return {};
}

std::string text_at(const boost::json::value& value, std::string_view pointer) {
  const boost::json::string* const text = value_at(value, pointer).if_string();
  return text == nullptr ? "" : std::string(*text);
}

std::span<const boost::json::value> list_at(const boost::json::value& value, std::string_view pointer) {
  const boost::json::array* const list = value_at(value, pointer).if_array();
  if (list == nullptr) return {};
  return {list->data(), list->size()};
}

const boost::json::object& object_at(const boost::json::value& value, std::string_view pointer) {
  static const boost::json::object empty;
  const boost::json::object* const object = value_at(value, pointer).if_object();
  return object == nullptr ? empty : *object;
}

}  // namespace io_real::discover

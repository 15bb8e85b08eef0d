// What the providers of clouds share: requests, and reading answers that may lack anything.
#pragma once

#include <expected>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "io-real/net/http/http_client.hpp"

namespace io_real::discover {

using Text = std::expected<std::string, std::string>;
using net::http::HttpCall;

/// A list with more pages is taken for one that never ends.
inline constexpr int max_pages = 1000;
inline constexpr const char* endless_list = "the list of machines does not end";
inline constexpr const char* link_local_metadata = "http://169.254.169.254";

std::string from_environment(const char* name, std::string_view otherwise = "");
/// The beginning of somebody's error text, on one line.
std::string excerpt(std::string_view text);

/// The body of an answer with status 200.
Text fetch_text(HttpCall call);
std::expected<boost::json::value, std::string> fetch_json(HttpCall call);
/// The `access_token` of an OAuth 2 answer.
Text fetch_token(HttpCall call);
HttpCall form_post(std::string url, const std::map<std::string, std::string>& fields);
/// Reads a list from `url` on. `take` gets each page, and gives the URL of the next one, or "" after the last.
std::expected<void, std::string> fetch_pages(std::string url, const std::string& token,
                                             const std::function<std::string(const boost::json::value&)>& take);

/// By a JSON pointer: "/properties/name". Empty where there is nothing of that kind.
std::string text_at(const boost::json::value& value, std::string_view pointer);
std::span<const boost::json::value> list_at(const boost::json::value& value, std::string_view pointer);
const boost::json::object& object_at(const boost::json::value& value, std::string_view pointer);

}  // namespace io_real::discover

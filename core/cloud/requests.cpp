#include "core/cloud/requests.hpp"

#include <utility>

#include <boost/json/parse.hpp>

#include "core/base/url.hpp"
#include "core/describe/loose_json.hpp"

namespace core::cloud {
namespace {

constexpr Duration api_timeout = 30s;
constexpr Duration metadata_timeout = 10s;

}  // namespace

std::string variable(const Environment& environment, const std::string& name) {
  const auto found = environment.find(name);
  return found == environment.end() ? "" : found->second;
}

world::CallHttp api_get(std::string url, const std::string& bearer_token) {
  return {.url = std::move(url), .headers = {{"Authorization", {"Bearer " + bearer_token}}}, .timeout = api_timeout};
}

world::CallHttp form_post(std::string url, const std::map<std::string, std::string>& fields) {
  world::CallHttp call{.method = "POST", .url = std::move(url), .timeout = api_timeout};
  call.headers["Content-Type"] = {"application/x-www-form-urlencoded"};
  for (const auto& [name, value] : fields)
    call.body += (call.body.empty() ? "" : "&") + name + '=' + base::url_escaped(value);
  return call;
}

world::CallHttp metadata_get(std::string url, Headers headers) {
  return {.url = std::move(url), .headers = std::move(headers), .timeout = metadata_timeout};
}

std::expected<boost::json::value, std::string> json_of(const Text& answer) {
  if (!answer) return std::unexpected(answer.error());
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(*answer, error);
  if (error) return std::unexpected("the response is not valid JSON");
  return value;
}

Text access_token_of(const Text& answer) {
  const auto value = json_of(answer);
  if (!value) return std::unexpected("failed to get an access token: " + value.error());
  std::string token = text_at(*value, "/access_token");
  if (token.empty()) return std::unexpected("the response has no access token");
  return token;
}

std::string text_at(const boost::json::value& value, std::string_view pointer) {
  return describe::LooseJson(value).at(pointer).text();
}

std::span<const boost::json::value> list_at(const boost::json::value& value, std::string_view pointer) {
  return describe::LooseJson(value).at(pointer).items();
}

const boost::json::object& object_at(const boost::json::value& value, std::string_view pointer) {
  return describe::LooseJson(value).at(pointer).object();
}

}  // namespace core::cloud

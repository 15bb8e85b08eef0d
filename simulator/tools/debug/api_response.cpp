#include "simulator/tools/debug/api_response.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace simulator::debug {

ApiResponse simulator_error(std::uint32_t status, std::string_view text) {
  return {status,
          {{"Content-Type", "text/plain; charset=utf-8"}, {"X-Content-Type-Options", "nosniff"}},
          "nomad-sim: " + std::string(text)};
}

// A line of JSON, and then the body, which need not be text.
std::string encode(const ApiResponse& response) {
  boost::json::object headers;
  for (const auto& [name, value] : response.headers) headers[name] = value;
  const boost::json::array head{response.status,  headers,        response.is_open,    response.sent_ns,
                                response.took_ns, response.index, response.body.size()};
  return boost::json::serialize(head) + '\n' + response.body;
}

std::optional<ApiResponse> take_response(std::string_view& text) {
  const std::size_t end = text.find('\n');
  boost::system::error_code error;
  boost::json::parse_options options;
  options.allow_invalid_utf8 = true;
  const boost::json::value head = boost::json::parse(text.substr(0, end), error, {}, options);
  if (error || end == std::string_view::npos) return std::nullopt;
  ApiResponse out{.status = head.at(0).to_number<std::uint32_t>(),
                  .body = std::string(text.substr(end + 1, head.at(6).to_number<std::size_t>())),
                  .is_open = head.at(2).as_bool(),
                  .sent_ns = head.at(3).to_number<std::int64_t>(),
                  .took_ns = head.at(4).to_number<std::int64_t>(),
                  .index = head.at(5).to_number<std::uint64_t>()};
  for (const auto& header : head.at(1).as_object())
    out.headers[std::string(header.key())] = std::string(header.value().as_string().subview());
  text.remove_prefix(end + 1 + out.body.size());
  return out;
}

}  // namespace simulator::debug

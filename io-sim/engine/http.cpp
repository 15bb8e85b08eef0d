#include "io-sim/engine/http.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "core/artifact/url.hpp"
#include "core/describe/loose_json.hpp"

namespace io_sim::engine {

Request::Request(const core::world::CallEngine& sent, TrueTime at) : call(sent), now(at) {
  std::string_view rest = sent.target;
  for (const std::string_view prefix : {"/v1.", "/v4.", "/libpod/"})
    if (rest.starts_with(prefix)) rest.remove_prefix(rest.find('/', 1));
  const auto take = [&](char separator) {
    const std::string_view piece = rest.substr(0, rest.find(separator));
    rest.remove_prefix(std::min(piece.size() + 1, rest.size()));
    return core::artifact::unescaped(piece);
  };
  path = take('?');
  while (!rest.empty()) {
    const std::string name = take('=');
    query[name] = take('&');
  }
}

Reply refusal(std::uint16_t status, const std::string& message) {
  return {status, boost::json::serialize(boost::json::object{{"message", message}})};
}

std::string text_of(const boost::json::object& object, std::string_view key) {
  return core::describe::LooseJson(object, key).text();
}

std::vector<std::string> texts_of(const boost::json::object& object, std::string_view key) {
  std::vector<std::string> out;
  if (const auto* const list = object.if_contains(key); list != nullptr && list->is_array())
    for (const boost::json::value& text : list->get_array()) out.emplace_back(text.as_string());
  return out;
}

}  // namespace io_sim::engine

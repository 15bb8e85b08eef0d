#include "core/consul/discovery.hpp"

#include <algorithm>

#include <boost/json/array.hpp>

#include <fmt/format.h>

#include "core/consul/registration.hpp"
#include "core/describe/loose_json.hpp"

namespace core::consul {
namespace {

namespace json = boost::json;

json::array array_in(const world::HttpAnswered& answer) {
  json::value value = describe::parse_or_null(answer.body);
  return !value.is_array() ? json::array{} : std::move(value.get_array());
}

std::string address_in(const json::object& instance) {
  std::string host = text_in(instance, "ServiceAddress");
  if (host.empty()) host = text_in(instance, "Address");
  const bool bare_ipv6 = host.contains(':') && !host.starts_with('[');
  return fmt::format("{}{}{}:{}", bare_ipv6 ? "[" : "", host, bare_ipv6 ? "]" : "", number_in(instance, "ServicePort"));
}

}  // namespace

void Discovery::begin(std::string service, std::string tag, std::size_t datacenters, Connection& connection,
                      world::Effects& effects) {
  service_ = std::move(service);
  tag_ = std::move(tag);
  limit_ = datacenters;
  found_ = {};
  open_.clear();
  datacenters_call_ = connection.get("/v1/catalog/datacenters", effects);
}

std::optional<Discovery::Found> Discovery::answered(const world::HttpAnswered& answer, Connection& connection,
                                                    world::Effects& effects) {
  const std::string why = failure_of(answer);
  if (datacenters_call_ == answer.token) {
    datacenters_call_.reset();
    if (!why.empty()) return Found{{}, why};
    for (const json::value& name : array_in(answer)) {
      const json::string* const text = name.if_string();
      if (text == nullptr || open_.size() == limit_) continue;
      const std::string path = fmt::format("/v1/catalog/service/{}?tag={}&dc={}", escaped(service_), escaped(tag_),
                                           escaped(std::string_view(*text)));
      open_.emplace(connection.get(path, effects), *text);
    }
    return open_.empty() ? std::optional(Found{}) : std::nullopt;
  }
  const auto datacenter = open_.extract(answer.token);
  if (datacenter.empty()) return std::nullopt;
  if (!why.empty()) found_.error = fmt::format("datacenter {}: {}", datacenter.mapped(), why);
  for (const json::value& instance : array_in(answer)) {
    if (!instance.is_object()) continue;
    std::string address = address_in(instance.get_object());
    if (std::ranges::find(found_.addresses, address) == found_.addresses.end())
      found_.addresses.push_back(std::move(address));
  }
  if (!open_.empty()) return std::nullopt;
  return std::move(found_);
}

}  // namespace core::consul

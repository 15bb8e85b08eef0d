#include "io-sim/outside/consul_catalog.hpp"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/artifact/url.hpp"
#include "core/base/base64.hpp"
#include "io-sim/world.hpp"

namespace io_sim {
namespace {

namespace json = boost::json;

template <class Each>
void each_consul(World& all, Each each) {
  for (NodeId node = 0; node < all.node_count(); ++node)
    if (Consul* const consul = all.consul(node))
      each(json::object{{"Node", all.name(node)}, {"Address", all.address(node, 0).ip_text()}, {"Datacenter", "dc1"}},
           *consul);
}

json::value keys_at(const World& all, const std::string& path, bool below) {
  json::array out;
  for (const auto& [key, value] : all.consul_keys)
    if (below ? key.starts_with(path) : key == path)
      out.push_back(json::object{{"Key", key}, {"Value", core::base::to_base64(value)}});
  return out.empty() ? json::value() : json::value(out);
}

json::value instances_named(World& all, const std::string& name) {
  json::array out;
  each_consul(all, [&](const json::object& node, const Consul& consul) {
    for (const auto& [id, service] : consul.services()) {
      if (service.at("Service").as_string() != name) continue;
      json::array checks;
      for (const auto& [check_id, check] : consul.checks())
        if (check.at("ServiceID").as_string() == id) checks.push_back(check);
      out.push_back(json::object{{"Node", node}, {"Service", service}, {"Checks", checks}});
    }
  });
  return out;
}

// Returns null if the path is not found.
json::value catalog_at(World& all, const std::string& what) {
  json::value out;
  if (what == "datacenters") return json::array{json::value("dc1")};
  if (what == "nodes") out.emplace_array();
  if (what == "services") out.emplace_object();
  each_consul(all, [&](const json::object& node, const Consul& consul) {
    if (what == "nodes") out.get_array().push_back(node);
    if (what == "services")
      for (const auto& [id, service] : consul.services())
        out.get_object()[service.at("Service").as_string()] = service.at("Tags");
    if (what == "node/" + std::string(node.at("Node").as_string()))
      out = json::object{{"Node", node}, {"Services", consul.services()}};
  });
  return out;
}

}  // namespace

std::uint64_t catalog_index(World& all) {
  std::uint64_t index = 1 + all.consul_key_changes;
  for (NodeId node = 0; node < all.node_count(); ++node)
    if (Consul* const consul = all.consul(node)) index += consul->changes();
  return index;
}

std::optional<core::world::HttpAnswered> read_catalog(World& all, const std::string& target) {
  const std::string path = core::artifact::unescaped(target.substr(0, target.find('?')));
  const auto after = [&](std::string_view prefix) {
    return path.starts_with(prefix) ? std::optional(path.substr(prefix.size())) : std::nullopt;
  };
  json::value found;
  if (const auto key = after("/v1/kv/"))
    found = keys_at(all, *key, target.contains("recurse"));
  else if (const auto name = after("/v1/health/service/"))
    found = instances_named(all, *name);
  else if (const auto what = after("/v1/catalog/"))
    found = catalog_at(all, *what);
  else
    return std::nullopt;
  const bool is_no_key = found.is_null() && path.starts_with("/v1/kv/");
  return core::world::HttpAnswered{.status = std::uint16_t(is_no_key ? 404 : 200),
                                   .headers = {{"x-consul-index", std::to_string(catalog_index(all))}},
                                   .body = is_no_key ? "" : json::serialize(found)};
}

}  // namespace io_sim

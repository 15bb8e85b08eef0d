#include "core/consul/registration.hpp"

#include <algorithm>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include <fmt/format.h>

#include "core/describe/hash.hpp"
#include "core/describe/loose_json.hpp"
#include "core/describe/text.hpp"

namespace core::consul {
namespace {

namespace json = boost::json;

json::array array_of(const std::vector<std::string>& texts) {
  json::array out;
  for (const std::string& text : texts) out.emplace_back(text);
  return out;
}

// Omits empty fields, because older Consul releases do not support all of them.
json::object json_of(const Check& check) {
  json::object out{{"CheckID", check.id}, {"Name", check.name}};
  const auto text = [&](const char* name, const std::string& value) {
    if (!value.empty()) out[name] = value;
  };
  const auto duration = [&](const char* name, Duration value) {
    if (value > Duration{}) out[name] = describe::duration_text(value);
  };
  const auto number = [&](const char* name, std::int32_t value) {
    if (value != 0) out[name] = value;
  };
  text("HTTP", check.http);
  text("Method", check.method);
  text("Body", check.body);
  text("TCP", check.tcp);
  text("GRPC", check.grpc);
  text("TLSServerName", check.tls_server_name);
  text("Status", check.status);
  text("Notes", check.notes);
  duration("TTL", check.ttl);
  duration("Interval", check.interval);
  duration("Timeout", check.timeout);
  number("SuccessBeforePassing", check.success_before_passing);
  number("FailuresBeforeWarning", check.failures_before_warning);
  number("FailuresBeforeCritical", check.failures_before_critical);
  if (check.grpc_use_tls) out["GRPCUseTLS"] = true;
  if (check.tls_skip_verify) out["TLSSkipVerify"] = true;
  if (!check.header.empty()) {
    json::object header;
    for (const auto& [name, values] : check.header) header[name] = array_of(values);
    out["Header"] = std::move(header);
  }
  return out;
}

bool same_set(std::vector<std::string> left, std::vector<std::string> right) {
  std::ranges::sort(left);
  std::ranges::sort(right);
  return left == right;
}

}  // namespace

std::string check_id(const std::string& service_id, const Check& check) {
  Check bare = check;
  bare.id.clear();
  describe::Hasher hasher;
  hasher.add(service_id);
  hasher.add(describe::hash_of(bare));
  return fmt::format("{}{:016x}", check_prefix, hasher.value());
}

std::string body_of(const Registration& service) {
  json::object out{{"ID", service.id},
                   {"Name", service.name},
                   {"Tags", array_of(service.tags)},
                   {"Address", service.address},
                   {"Port", service.port},
                   {"EnableTagOverride", service.enable_tag_override},
                   {"Weights", {{"Passing", service.weight_passing}, {"Warning", service.weight_warning}}}};
  if (service.speaks_connect) out["Connect"] = {{"Native", true}};
  if (!service.sidecar.is_null()) out["Connect"].emplace_object()["SidecarService"] = service.sidecar;
  if (!service.kind.empty()) out["Kind"] = service.kind;
  if (!service.proxy.is_null()) out["Proxy"] = service.proxy;
  json::object meta;
  for (const auto& [name, value] : service.meta) meta[name] = value;
  out["Meta"] = std::move(meta);
  if (!service.tagged_addresses.empty()) {
    json::object addresses;
    for (const auto& [name, address] : service.tagged_addresses)
      addresses[name] = {{"Address", address.host}, {"Port", address.port}};
    out["TaggedAddresses"] = std::move(addresses);
  }
  json::array checks;
  for (const Check& check : service.checks) checks.push_back(json_of(check));
  out["Checks"] = std::move(checks);
  return json::serialize(out);
}

bool is_same(const Registration& wanted, const json::object& there, bool tags_count) {
  const json::object& weights = object_in(there, "Weights");
  if (wanted.name != text_in(there, "Service") || wanted.address != text_in(there, "Address") ||
      wanted.port != number_in(there, "Port") || wanted.meta != map_in(there, "Meta") ||
      wanted.weight_passing != number_in(weights, "Passing") || wanted.weight_warning != number_in(weights, "Warning"))
    return false;
  if (wanted.enable_tag_override != describe::LooseJson(there, "EnableTagOverride").is_true() ||
      wanted.kind != text_in(there, "Kind") ||
      wanted.speaks_connect != describe::LooseJson(object_in(there, "Connect"), "Native").is_true())
    return false;
  if (tags_count && !same_set(wanted.tags, texts_in(there, "Tags"))) return false;
  const json::object& addresses = object_in(there, "TaggedAddresses");
  for (const auto& entry : addresses) {
    const std::string name(entry.key());
    // Ignore the tagged addresses that Consul adds automatically.
    const bool is_consuls = name.starts_with("lan_ipv") || name.starts_with("wan_ipv") || name.starts_with("consul-");
    if (!is_consuls && !wanted.tagged_addresses.contains(name)) return false;
  }
  return std::ranges::all_of(wanted.tagged_addresses, [&](const auto& entry) {
    const json::object& found = object_in(addresses, entry.first);
    return entry.second.host == text_in(found, "Address") && entry.second.port == number_in(found, "Port");
  });
}

std::string text_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).text();
}

std::int64_t number_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).number();
}

std::vector<std::string> texts_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).texts();
}

std::map<std::string, std::string> map_in(const json::object& object, std::string_view name) {
  std::map<std::string, std::string> out;
  for (const auto& [key, value] : object_in(object, name))
    if (const json::string* const text = value.if_string()) out.emplace(key, *text);
  return out;
}

const json::object& object_in(const json::object& object, std::string_view name) {
  return describe::LooseJson(object, name).object();
}

}  // namespace core::consul

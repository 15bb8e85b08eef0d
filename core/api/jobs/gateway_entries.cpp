#include "core/api/jobs/gateway_entries.hpp"

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

#include "core/consul/connection.hpp"
#include "core/jobspec/connect.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_gateway_entries = 100;  // limited because the job is parsed again after each write to Consul
constexpr Duration gateway_entries_timeout = 30s;

// Removes null, false and empty fields, because older Consul releases reject unknown keys even if they are empty.
// Returns false if nothing remains in `value`.
bool keep_what_is_set(boost::json::value& value) {
  if (boost::json::array* const list = value.if_array()) {
    for (boost::json::value& item : *list) keep_what_is_set(item);
    return !list->empty();
  }
  if (!value.is_object()) return !value.is_null() && value != false && value != "";
  boost::json::object kept;
  for (auto& item : value.get_object()) {
    const bool are_headers = (item.key() == "Add" || item.key() == "Set") && item.value().is_object();
    if (are_headers ? !item.value().get_object().empty() : keep_what_is_set(item.value()))
      kept[item.key()] = std::move(item.value());
  }
  value = std::move(kept);
  return !value.get_object().empty();
}

// Builds the Consul config entry for an ingress or terminating gateway. The job's gateway block uses the same field
// names as Consul.
std::optional<std::string> gateway_entry_of(const model::Service& service) {
  const boost::json::object& gateway = service.connect.at("Gateway").as_object();
  for (const auto& [block, kind] :
       {std::pair("Ingress", "ingress-gateway"), std::pair("Terminating", "terminating-gateway")}) {
    const boost::json::value* const found = gateway.if_contains(block);
    if (found == nullptr || !found->is_object()) continue;
    boost::json::value entry = *found;
    keep_what_is_set(entry);
    entry.get_object()["Kind"] = kind;
    entry.get_object()["Name"] = service.name;
    return boost::json::serialize(entry);
  }
  return std::nullopt;
}

std::optional<Outcome> write_gateway_entry(const Call& call, const model::TaskGroup& group,
                                           const model::Service& service, std::string entry) {
  const auto refusal = [&](std::string_view why) {
    return failure(500,
                   fmt::format("cannot write the configuration of gateway \"{}\" to Consul: {}", service.name, why));
  };
  std::string key = "consul " + entry;
  if (const auto written = call.request.fetched.find(key); written != call.request.fetched.end()) {
    const std::string why = consul::failure_of(written->second);
    if (why.empty()) return std::nullopt;
    return refusal(why);
  }
  if (call.view.consul() == nullptr) return refusal("Consul is not configured on this server");
  if (call.request.fetched.size() >= max_gateway_entries)
    return refusal(fmt::format("a job may have at most {} gateways", max_gateway_entries));
  if (call.now.instant > call.first_asked + gateway_entries_timeout) return refusal("timed out after 30s");
  const bool has_partition = group.consul && !group.consul->partition.empty();
  const std::string path =
      "/v1/config" + (has_partition ? "?partition=" + consul::escaped(group.consul->partition) : "");
  return FetchDocument{consul::request(*call.view.consul(), "PUT", path, std::move(entry)), std::move(key)};
}

}  // namespace

std::optional<Outcome> write_gateway_entries(const Call& call, const model::Job& job) {
  for (const model::TaskGroup& group : job.task_groups)
    for (const model::Service& service : group.services) {
      auto entry = jobspec::is_gateway(service) ? gateway_entry_of(service) : std::nullopt;
      if (!entry) continue;
      if (auto outcome = write_gateway_entry(call, group, service, std::move(*entry))) return outcome;
    }
  return std::nullopt;
}

}  // namespace core::api

#include "core/template/consul_records.hpp"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "core/describe/text.hpp"
#include "core/template/base64.hpp"
#include "core/template/go_values.hpp"
#include "core/template/record_builder.hpp"
#include "core/template/records.hpp"

namespace core::templates {
namespace consul_types {
namespace {

using Json = boost::json::value;

constexpr Type record(std::string_view name) { return {Type::Kind::record, name}; }
constexpr Type list(std::string_view name, const Type& element) { return {Type::Kind::list, name, &element}; }

constexpr Type definition = record("api.HealthCheckDefinition");
constexpr Type headers{Type::Kind::map, "map[string][]string", &types::texts, &types::text};
constexpr Type weights = record("api.AgentWeights");
constexpr Type addresses{Type::Kind::map, "map[string]api.ServiceAddress", &types::service_address, &types::text};
constexpr Type snippet = record("*dependency.CatalogSnippet");
constexpr Type snippets = list("[]*dependency.CatalogSnippet", snippet);
constexpr Type node = record("*dependency.Node");
constexpr Type nodes = list("[]*dependency.Node", node);
constexpr Type catalog_node = record("*dependency.CatalogNode");
constexpr Type node_service = record("*dependency.CatalogNodeService");
constexpr Type node_services = list("[]*dependency.CatalogNodeService", node_service);
constexpr Type root = record("*api.CARoot");
constexpr Type roots = list("[]*api.CARoot", root);
constexpr Type leaf = record("*api.LeafCert");
constexpr Type peering = record("*dependency.Peering");
constexpr Type peerings = list("[]*dependency.Peering", peering);
constexpr Type stream_status = record("dependency.PeeringStreamStatus");
constexpr Type remote = record("dependency.PeeringRemoteInfo");
constexpr Type partition = record("*dependency.Partition");
constexpr Type partitions = list("[]*dependency.Partition", partition);
constexpr Type exported = record("dependency.ExportedService");
constexpr Type exports = list("[]dependency.ExportedService", exported);
constexpr Type consumers = record("dependency.ResolvedConsumers");
constexpr Type imported = record("dependency.ImportedService");
constexpr Type imports = list("[]dependency.ImportedService", imported);

// Sorts by the string fields in `keys`. With no keys, the order is unchanged.
Value sorted(const Type& type, std::vector<Value> all, std::initializer_list<std::string_view> keys) {
  std::ranges::stable_sort(all, [&](const Value& left, const Value& right) {
    for (const std::string_view key : keys)
      if (const int order = left.record().find(key)->text().compare(right.record().find(key)->text()); order != 0)
        return order < 0;
    return false;
  });
  return {type, std::move(all)};
}

std::vector<Value> each(const Json& array, Value (*convert)(const Json&)) {
  std::vector<Value> out;
  for (const Json& one : json_elements(array)) out.push_back(convert(one));
  return out;
}

Value value_in(const Json& entry) {
  return Value(decode_base64(json_text(json_member(entry, "Value")), Alphabet::standard).value_or(""));
}

Value definition_of(const Json& from) {
  const auto duration = [&](std::string_view name) {
    const auto read = describe::parse_duration(json_text(json_member(from, name)));
    return read.value_or(Duration{});
  };
  Map header;
  if (const auto* const all = json_member(from, "Header").if_object())
    for (const auto& one : *all) header.set(one.key(), Value::of_texts(json_texts(one.value())));
  constexpr std::string_view durations[] = {"Interval", "Timeout", "DeregisterCriticalServiceAfter"};
  RecordBuilder out(from);
  for (const std::string_view name : durations) out.value(name, Value(describe::duration_text(duration(name))));
  out.text("HTTP").value("Header", header.entries.empty() ? Value::nil_of(headers) : Value(headers, std::move(header)));
  out.text("Method").text("Body").text("TLSServerName").truth("TLSSkipVerify").text("TCP").truth("TCPUseTLS");
  out.text("UDP").text("GRPC").text("OSService").truth("GRPCUseTLS");
  for (const std::string_view name : durations)
    out.value(std::string(name) + "Duration", Value(duration(name).count(), types::go_duration)).in_json_as("");
  return out.text("SessionName").omit_empty().make(definition);
}

Value check_of(const Json& from) {
  RecordBuilder out(from);
  out.text("Node").text("CheckID").text("Name").text("Status").text("Notes").text("Output").text("ServiceID");
  out.text("ServiceName").texts("ServiceTags").text("Type").text("Namespace").omit_empty();
  out.text("Partition").omit_empty().number("ExposedPort").text("PeerName").omit_empty();
  out.value("Definition", definition_of(json_member(from, "Definition")));
  return out.index("CreateIndex").index("ModifyIndex").make(types::health_check);
}

Value addresses_of(const Json& from) {
  if (!from.is_object()) return Value::nil_of(addresses);
  Map out;
  for (const auto& one : from.get_object())
    out.set(one.key(), RecordBuilder(one.value()).text("Address").number("Port").make(types::service_address));
  return {addresses, std::move(out)};
}

Value instance_of(const Json& entry) {
  const Json& host = json_member(entry, "Node");
  const Json& service = json_member(entry, "Service");
  RecordBuilder out(host);
  out.text("Node").text("NodeID", "ID").text("NodeAddress", "Address");
  out.text_map("NodeTaggedAddresses", "TaggedAddresses").text_map("NodeMeta", "Meta");
  out.from(service).text_map("ServiceMeta", "Meta");
  out.from(json_text(json_member(service, "Address")).empty() ? host : service).text("Address").from(service);
  out.value("ServiceTaggedAddresses", addresses_of(json_member(service, "TaggedAddresses")));
  out.text("ID").text("Name", "Service").sorted_tags("Tags");
  const Value checks(types::health_checks, each(json_member(entry, "Checks"), check_of));
  out.value("Checks", checks).value("Status", Value(aggregated_status(checks))).number("Port");
  out.value("Weights",
            RecordBuilder(json_member(service, "Weights")).number("Passing").number("Warning").make(weights));
  // consul-template does not have Kind and NodeDatacenter, but jobs written for earlier releases of this agent may use
  // them.
  out.text("Kind").as_method().from(host).text("NodeDatacenter", "Datacenter").as_method();
  return out.make(types::health_service);
}

Value node_of(const Json& from) {
  RecordBuilder out(from);
  out.text("ID").text("Node").text("Address").text("Datacenter").text_map("TaggedAddresses").text_map("Meta");
  return out.make(node);
}

Value node_service_of(const Json& from) {
  RecordBuilder out(from);
  out.text("ID").text("Service").sorted_tags("Tags").text_map("Meta").number("Port").text("Address");
  return out.truth("EnableTagOverride").make(node_service);
}

Value root_of(const Json& from) {
  RecordBuilder out(from);
  out.text("ID").text("Name").text("RootCertPEM", "RootCert").in_json_as("RootCert").truth("Active");
  out.optional_time("NotBefore").omit_empty().optional_time("NotAfter").omit_empty();
  return out.number("DaysRemaining").omit_empty().index("CreateIndex").index("ModifyIndex").make(root);
}

Value peering_of(const Json& from) {
  RecordBuilder status(json_member(from, "StreamStatus"));
  status.texts("ImportedServices").texts("ExportedServices");
  status.optional_time("LastHeartbeat").optional_time("LastReceive").optional_time("LastSend");
  RecordBuilder out(from);
  out.text("ID").text("Name").text("Partition").text_map("Meta").text("PeeringState", "State").text("PeerID");
  out.text("PeerServerName").texts("PeerServerAddresses").value("StreamStatus", status.make(stream_status));
  out.value("Remote", RecordBuilder(json_member(from, "Remote")).text("Partition").text("Datacenter").make(remote));
  return out.make(peering);
}

Value partition_of(const Json& from) { return RecordBuilder(from).text("Name").text("Description").make(partition); }

Value export_of(const Json& from) {
  const Value who = RecordBuilder(json_member(from, "Consumers")).texts("Peers").texts("Partitions").make(consumers);
  return RecordBuilder(from).text("Service").text("Partition").text("Namespace").value("Consumers", who).make(exported);
}

Value import_of(const Json& from) {
  return RecordBuilder(from).text("Service").text("Namespace").text("SourcePartition").make(imported);
}

}  // namespace
}  // namespace consul_types

std::string aggregated_status(const Value& checks) {
  constexpr std::string_view by_rank[] = {"passing", "warning", "critical", "maintenance"};
  const std::string_view* worst = by_rank;
  for (const Value& one : checks.list()) {
    const std::string& id = one.record().find("CheckID")->text();
    const bool is_maintenance = id == "_node_maintenance" || id.starts_with("_service_maintenance:");
    const std::string status = is_maintenance ? "maintenance" : one.record().find("Status")->text();
    const std::string_view* const rank = std::ranges::find(by_rank, status);
    if (rank == std::end(by_rank)) return "";
    worst = std::max(worst, rank);
  }
  return std::string(*worst);
}

Value consul_key(const boost::json::value& answer) {
  return json_elements(answer).empty() ? Value() : consul_types::value_in(answer.at(0));
}

Value consul_pairs(const boost::json::value& answer, const std::string& prefix, bool is_recursive) {
  std::vector<Value> out;
  for (const boost::json::value& one : json_elements(answer)) {
    std::string key = json_text(json_member(one, "Key"));
    if (key.starts_with(prefix)) key.erase(0, prefix.size());
    key.erase(0, key.find_first_not_of('/'));
    if (key.empty() || key.ends_with('/') || (!is_recursive && key.contains('/'))) continue;
    RecordBuilder pair(one);
    pair.text("Path", "Key").value("Key", Value(key)).value("Value", consul_types::value_in(one));
    pair.index("CreateIndex").index("ModifyIndex").index("LockIndex").index("Flags").text("Session");
    out.push_back(pair.value("Exists", Value(true)).as_method().make(types::pair));  // older jobs may use Exists
  }
  return {types::pairs, std::move(out)};
}

Value consul_instances(const boost::json::value& answer, const std::vector<std::string>& filters, bool sorts) {
  std::vector<Value> out;
  for (const boost::json::value& one : json_elements(answer)) {
    const Value instance = consul_types::instance_of(one);
    const std::string& health = instance.record().find("Status")->text();
    const auto accepts = [&](const std::string& filter) {
      return filter == "any" || (filter == health && !health.empty());
    };
    if (std::ranges::any_of(filters, accepts)) out.push_back(instance);
  }
  if (!sorts) return {types::health_services, std::move(out)};
  return consul_types::sorted(types::health_services, std::move(out), {"Node", "ID"});
}

Value consul_nodes(const boost::json::value& answer, bool sorts) {
  using namespace consul_types;
  return sorts ? sorted(nodes, each(answer, node_of), {"Node", "Address"}) : Value(nodes, each(answer, node_of));
}

Value consul_node(const boost::json::value& answer) {
  using namespace consul_types;
  std::vector<Value> services;
  if (const auto* const all = json_member(answer, "Services").if_object())
    for (const auto& one : *all) services.push_back(node_service_of(one.value()));
  const bool exists = answer.is_object();
  RecordBuilder out(answer);
  out.value("Node", exists ? node_of(json_member(answer, "Node")) : Value::nil_of(node));
  out.value("Services",
            exists ? sorted(node_services, std::move(services), {"Service", "ID"}) : Value::nil_of(node_services));
  return out.make(catalog_node);
}

Value consul_node_name(const boost::json::value& answer) {
  return Value(json_text(json_member(json_member(answer, "Config"), "NodeName")));
}

Value consul_services(const boost::json::value& answer) {
  using namespace consul_types;
  std::vector<Value> out;
  if (const auto* const all = answer.if_object())
    for (const auto& one : *all) {
      RecordBuilder service(one.value());
      service.value("Name", Value(std::string(one.key()))).value("Tags", service_tags(json_texts(one.value())));
      out.push_back(service.make(snippet));
    }
  return sorted(snippets, std::move(out), {"Name"});
}

Value consul_datacenters(const boost::json::value& answer) {
  std::vector<std::string> names = json_texts(answer);
  std::ranges::sort(names);
  return Value::of_texts(names);
}

Value consul_roots(const boost::json::value& answer) {
  return {consul_types::roots, consul_types::each(json_member(answer, "Roots"), consul_types::root_of)};
}

Value consul_leaf(const boost::json::value& answer) {
  RecordBuilder out(answer);
  out.text("SerialNumber").text("CertPEM").omit_empty().text("PrivateKeyPEM").omit_empty().text("Service");
  out.text("ServiceURI").time("ValidAfter").time("ValidBefore").index("CreateIndex").index("ModifyIndex");
  return out.make(consul_types::leaf);
}

Value consul_peerings(const boost::json::value& answer) {
  using namespace consul_types;
  return sorted(peerings, each(answer, peering_of), {"Name", "ID"});
}

Value consul_partitions(const boost::json::value& answer) {
  using namespace consul_types;
  return sorted(partitions, each(answer, partition_of), {"Name"});
}

Value consul_exports(const boost::json::value& answer) {
  using namespace consul_types;
  return sorted(exports, each(answer, export_of), {"Service"});
}

Value consul_imports(const boost::json::value& answer) {
  using namespace consul_types;
  const boost::json::value& all = answer.is_array() ? answer : json_member(answer, "ImportedServices");
  return sorted(imports, each(all, import_of), {"Service"});
}

}  // namespace core::templates

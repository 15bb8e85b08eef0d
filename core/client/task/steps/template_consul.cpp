#include "core/client/task/steps/template_consul.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <fmt/format.h>
#include <re2/re2.h>

#include "core/consul/registration.hpp"
#include "core/describe/json.hpp"
#include "core/template/records.hpp"

namespace core::client {
namespace {

namespace json = boost::json;
using consul::number_in;
using consul::object_in;
using consul::text_in;
using templates::Record;
using templates::Type;
using templates::Value;

constexpr Type service_type{Type::Kind::record, "*dependency.HealthService"};
constexpr Type service_list{Type::Kind::list, "[]*dependency.HealthService", &service_type};
constexpr Type snippet_type{Type::Kind::record, "*dependency.CatalogSnippet"};
constexpr Type snippet_list{Type::Kind::list, "[]*dependency.CatalogSnippet", &snippet_type};
constexpr Type node_type{Type::Kind::record, "*dependency.Node"};
constexpr Type node_list{Type::Kind::list, "[]*dependency.Node", &node_type};
constexpr Type catalog_node{Type::Kind::record, "*dependency.CatalogNode"};
constexpr Type node_service{Type::Kind::record, "*dependency.CatalogNodeService"};
constexpr Type node_services{Type::Kind::list, "[]*dependency.CatalogNodeService", &node_service};

/// What an argument of these functions can hold: `TAG.NAME?ns=x@DC~NEAR|FILTER`, each part but the name as it likes.
struct Asked {
  std::string subject, tag, query, datacenter, near, filter;

  std::string question(std::string path) const {
    char separator = '?';
    const auto add = [&](const std::string& text) {
      if (text.empty()) return;
      path += separator + text;
      separator = '&';
    };
    add(query);
    if (!datacenter.empty()) add("dc=" + consul::escaped(datacenter));
    if (!near.empty()) add("near=" + consul::escaped(near));
    if (!tag.empty()) add("tag=" + consul::escaped(tag));
    return path;
  }
};

// A key's slashes are part of the path.
std::string escaped_key(std::string_view key) {
  std::string out;
  for (std::size_t from = 0; from <= key.size();) {
    const auto slash = std::min(key.find('/', from), key.size());
    out += (from == 0 ? "" : "/") + consul::escaped(key.substr(from, slash - from));
    from = slash + 1;
  }
  return out;
}

Value text_map(const json::object& object) {
  templates::Map out;
  for (const auto& [name, value] : object)
    if (const json::string* const text = value.if_string()) out.set(std::string_view(name), Value(std::string(*text)));
  return {templates::types::text_map, std::move(out)};
}

Value tags_of(std::vector<std::string> tags) {
  std::ranges::sort(tags);
  std::vector<Value> out;
  for (std::string& tag : tags) out.emplace_back(std::move(tag));
  return {templates::types::tags, std::move(out)};
}

const json::array& list_of(const json::value& value) {
  static const json::array none;
  return value.is_array() ? value.get_array() : none;
}

// ---- keys

Value pair_of(const json::object& entry, const std::string& key, std::string value) {
  return {templates::types::pair,
          Record{{{"Path", Value(text_in(entry, "Key"))},
                  {"Key", Value(key)},
                  {"Value", Value(std::move(value))},
                  {"Exists", Value(true)},
                  {"CreateIndex", Value(static_cast<std::uint64_t>(number_in(entry, "CreateIndex")))},
                  {"ModifyIndex", Value(static_cast<std::uint64_t>(number_in(entry, "ModifyIndex")))},
                  {"LockIndex", Value(static_cast<std::uint64_t>(number_in(entry, "LockIndex")))},
                  {"Flags", Value(static_cast<std::uint64_t>(number_in(entry, "Flags")))},
                  {"Session", Value(text_in(entry, "Session"))}},
                 {},
                 {}}};
}

std::string value_in(const json::object& entry) { return describe::from_base64(text_in(entry, "Value")).value_or(""); }

std::optional<Value> pairs_of(const json::value& answer, const std::string& prefix, std::string_view function) {
  const bool top_only = function == "ls" || function == "safeLs";
  std::vector<Value> out;
  for (const json::value& one : list_of(answer)) {
    if (!one.is_object()) continue;
    std::string key = text_in(one.get_object(), "Key");
    if (key.starts_with(prefix)) key.erase(0, prefix.size());
    key.erase(0, key.find_first_not_of('/'));
    if (key.empty() || key.ends_with('/') || (top_only && key.contains('/'))) continue;
    out.push_back(pair_of(one.get_object(), key, value_in(one.get_object())));
  }
  // The safe ones wait until there are any.
  if (out.empty() && function.starts_with("safe")) return std::nullopt;
  return Value(templates::types::pairs, std::move(out));
}

std::optional<Value> key_of(const json::value& answer, const templates::Dependency& wanted) {
  const json::array& list = list_of(answer);
  const bool is_there = !list.empty() && list.front().is_object();
  if (wanted.function == "keyExists") return Value(is_there);
  if (wanted.function == "key" && !is_there) return std::nullopt;
  std::string text = is_there ? value_in(list.front().get_object()) : "";
  if (text.empty() && wanted.function == "keyOrDefault" && wanted.arguments.size() > 1) text = wanted.arguments[1];
  return Value(std::move(text));
}

// ---- services and nodes

// The worst of its checks decides.
std::string health_of(const json::array& checks) {
  std::string out = "passing";
  for (const json::value& check : checks) {
    if (!check.is_object()) continue;
    const std::string id = text_in(check.get_object(), "CheckID");
    const std::string status = text_in(check.get_object(), "Status");
    if (id == "_node_maintenance" || id.starts_with("_service_maintenance:")) return "maintenance";
    if (status == "critical" || (status == "warning" && out == "passing")) out = status;
  }
  return out;
}

Value instance_of(const json::object& entry, const std::string& health) {
  const json::object& node = object_in(entry, "Node");
  const json::object& service = object_in(entry, "Service");
  const std::string own = text_in(service, "Address");
  return {service_type, Record{{{"Node", Value(text_in(node, "Node"))},
                                {"NodeID", Value(text_in(node, "ID"))},
                                {"Kind", Value(text_in(service, "Kind"))},
                                {"NodeAddress", Value(text_in(node, "Address"))},
                                {"NodeDatacenter", Value(text_in(node, "Datacenter"))},
                                {"NodeTaggedAddresses", text_map(object_in(node, "TaggedAddresses"))},
                                {"NodeMeta", text_map(object_in(node, "Meta"))},
                                {"ServiceMeta", text_map(object_in(service, "Meta"))},
                                {"Address", Value(own.empty() ? text_in(node, "Address") : own)},
                                {"ID", Value(text_in(service, "ID"))},
                                {"Name", Value(text_in(service, "Service"))},
                                {"Tags", tags_of(consul::texts_in(service, "Tags"))},
                                {"Status", Value(health)},
                                {"Port", Value(number_in(service, "Port"))}},
                               {},
                               {}}};
}

Value instances_of(const json::value& answer, const std::string& filter) {
  const std::string wanted = "," + (filter.empty() ? std::string("passing") : filter) + ",";
  std::map<std::pair<std::string, std::string>, Value> sorted;  // by node and id
  for (const json::value& one : list_of(answer)) {
    if (!one.is_object()) continue;
    const json::object& entry = one.get_object();
    const json::value* const checks = entry.if_contains("Checks");
    const std::string health = health_of(checks == nullptr ? json::array{} : list_of(*checks));
    if (!wanted.contains(",any,") && !wanted.contains("," + health + ",")) continue;
    sorted.emplace(std::pair(text_in(object_in(entry, "Node"), "Node"), text_in(object_in(entry, "Service"), "ID")),
                   instance_of(entry, health));
  }
  std::vector<Value> out;
  for (auto& [place, value] : sorted) out.push_back(std::move(value));
  return {service_list, std::move(out)};
}

Value names_of(const json::value& answer) {
  std::map<std::string, Value> sorted;
  if (answer.is_object())
    for (const auto& [name, tags] : answer.get_object())
      sorted.emplace(name, Value(snippet_type, Record{{{"Name", Value(std::string(name))},
                                                       {"Tags", tags_of(consul::texts_in(answer.get_object(), name))}},
                                                      {},
                                                      {}}));
  std::vector<Value> out;
  for (auto& [name, value] : sorted) out.push_back(std::move(value));
  return {snippet_list, std::move(out)};
}

Value node_of(const json::object& node) {
  return {node_type, Record{{{"ID", Value(text_in(node, "ID"))},
                             {"Node", Value(text_in(node, "Node"))},
                             {"Address", Value(text_in(node, "Address"))},
                             {"Datacenter", Value(text_in(node, "Datacenter"))},
                             {"TaggedAddresses", text_map(object_in(node, "TaggedAddresses"))},
                             {"Meta", text_map(object_in(node, "Meta"))}},
                            {},
                            {}}};
}

Value nodes_of(const json::value& answer) {
  std::map<std::string, Value> sorted;
  for (const json::value& one : list_of(answer))
    if (one.is_object()) sorted.emplace(text_in(one.get_object(), "Node"), node_of(one.get_object()));
  std::vector<Value> out;
  for (auto& [name, value] : sorted) out.push_back(std::move(value));
  return {node_list, std::move(out)};
}

Value node_with_services(const json::value& answer) {
  if (!answer.is_object()) return {};
  std::map<std::pair<std::string, std::string>, Value> sorted;
  for (const auto& [id, one] : object_in(answer.get_object(), "Services")) {
    if (!one.is_object()) continue;
    const json::object& service = one.get_object();
    sorted.emplace(std::pair(text_in(service, "Service"), std::string(id)),
                   Value(node_service, Record{{{"ID", Value(std::string(id))},
                                               {"Service", Value(text_in(service, "Service"))},
                                               {"Tags", tags_of(consul::texts_in(service, "Tags"))},
                                               {"Meta", text_map(object_in(service, "Meta"))},
                                               {"Port", Value(number_in(service, "Port"))},
                                               {"Address", Value(text_in(service, "Address"))}},
                                              {},
                                              {}}));
  }
  std::vector<Value> services;
  for (auto& [place, value] : sorted) services.push_back(std::move(value));
  return {catalog_node, Record{{{"Node", node_of(object_in(answer.get_object(), "Node"))},
                                {"Services", Value(node_services, std::move(services))}},
                               {},
                               {}}};
}

// ---- the functions, one a row

struct Function {
  std::string_view name;
  const re2::RE2& (*form)();
  std::string (*path)(const Asked& asked, const model::Node& node);
  std::optional<Value> (*value)(const json::value& answer, const Asked& asked, const templates::Dependency& wanted);
};

// Subject, query, datacenter; services have a tag in front, and a node and a filter behind.
const re2::RE2& key_form() {
  static const re2::RE2 form(R"(()/?([^@?]*)(?:\?([\w\-=&]+))?(?:@([\w.\-]+))?()())");
  return form;
}
const re2::RE2& service_form() {
  static const re2::RE2 form(
      R"((?:([\w=:.\-]+)\.)?([\w\-]+)(?:\?([\w\-=&]+))?(?:@([\w.\-]+))?(?:~([\w.\-]+))?(?:\|([\w,]+))?)");
  return form;
}
const re2::RE2& place_form() {
  static const re2::RE2 form(R"(()([\w.\-]*)(?:\?([\w\-=&]+))?(?:@([\w.\-]+))?(?:~([\w.\-]+))?())");
  return form;
}

std::string key_path(const Asked& asked, const model::Node&) { return "/v1/kv/" + escaped_key(asked.subject); }
std::optional<Value> key_value(const json::value& answer, const Asked&, const templates::Dependency& wanted) {
  return key_of(answer, wanted);
}
std::string list_path(const Asked& asked, const model::Node&) {
  return "/v1/kv/" + escaped_key(asked.subject) + "?recurse=true";
}
std::optional<Value> list_value(const json::value& answer, const Asked& asked, const templates::Dependency& wanted) {
  return pairs_of(answer, asked.subject, wanted.function);
}
std::string node_path(const Asked& asked, const model::Node& node) {
  const auto own = node.attributes.find("unique.consul.name");
  const std::string name = asked.subject.empty() && own != node.attributes.end() ? own->second : asked.subject;
  return "/v1/catalog/node/" + consul::escaped(name);
}

constexpr Function functions[] = {
    {"key", &key_form, &key_path, &key_value},
    {"keyOrDefault", &key_form, &key_path, &key_value},
    {"keyExists", &key_form, &key_path, &key_value},
    {"ls", &key_form, &list_path, &list_value},
    {"safeLs", &key_form, &list_path, &list_value},
    {"tree", &key_form, &list_path, &list_value},
    {"safeTree", &key_form, &list_path, &list_value},
    {"service", &service_form,
     [](const Asked& asked, const model::Node&) { return "/v1/health/service/" + consul::escaped(asked.subject); },
     [](const json::value& answer, const Asked& asked, const templates::Dependency&) {
       return std::optional(instances_of(answer, asked.filter));
     }},
    {"services", &place_form, [](const Asked&, const model::Node&) { return std::string("/v1/catalog/services"); },
     [](const json::value& answer, const Asked&, const templates::Dependency&) {
       return std::optional(names_of(answer));
     }},
    {"nodes", &place_form, [](const Asked&, const model::Node&) { return std::string("/v1/catalog/nodes"); },
     [](const json::value& answer, const Asked&, const templates::Dependency&) {
       return std::optional(nodes_of(answer));
     }},
    {"node", &place_form, &node_path,
     [](const json::value& answer, const Asked&, const templates::Dependency&) {
       return std::optional(node_with_services(answer));
     }},
    {"datacenters", &place_form,
     [](const Asked&, const model::Node&) { return std::string("/v1/catalog/datacenters"); },
     [](const json::value& answer, const Asked&, const templates::Dependency&) {
       std::vector<std::string> out;
       for (const json::value& one : list_of(answer))
         if (const json::string* const text = one.if_string()) out.emplace_back(*text);
       return std::optional(Value::of_texts(out));
     }},
};

const Function* function_of(std::string_view name) {
  const auto* const found = std::ranges::find(functions, name, &Function::name);
  return found == std::end(functions) ? nullptr : found;
}

// `node` is the task's.
std::expected<std::optional<Value>, std::string> find_in_consul(consul::Questions& consul,
                                                                const templates::Dependency& wanted,
                                                                const world::TaskKey& who, const model::Node& node) {
  const Function& function = *function_of(wanted.function);
  std::string text = wanted.arguments.empty() ? "" : wanted.arguments.front();
  if (wanted.function == "service" && wanted.arguments.size() > 1) text += "|" + wanted.arguments[1];
  Asked asked;
  if (!re2::RE2::FullMatch(text, function.form(), &asked.tag, &asked.subject, &asked.query, &asked.datacenter,
                           &asked.near, &asked.filter))
    return std::unexpected(fmt::format("{}: invalid format: \"{}\"", wanted.name(), text));
  std::string question = function.path(asked, node);
  const auto parameters = question.find('?');
  if (parameters != std::string::npos) {
    asked.query = question.substr(parameters + 1) + (asked.query.empty() ? "" : "&" + asked.query);
    question.resize(parameters);
  }
  const consul::Questions::Answer answer = consul.ask(asked.question(std::move(question)), who);
  if (answer == nullptr) return std::nullopt;
  return function.value(*answer, asked, wanted);
}

class ConsulSource final : public TemplateSource {
 public:
  bool serves(const StepTurn& turn, const templates::Dependency& wanted) const override {
    return wanted.kind == templates::Dependency::Kind::consul && turn.consul != nullptr &&
           function_of(wanted.function) != nullptr;
  }
  Found find(StepTurn& turn, const templates::Dependency& wanted) override {
    return find_in_consul(*turn.consul, wanted, turn.key(), turn.place.node);
  }
  void stop(StepTurn& turn) override {
    if (turn.consul != nullptr) turn.consul->forget(turn.key());
  }
};

}  // namespace

std::unique_ptr<TemplateSource> make_consul_source(const TemplateSource::Changed&) {
  return std::make_unique<ConsulSource>();
}

}  // namespace core::client

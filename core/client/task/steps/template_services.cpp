#include "core/client/task/steps/template_services.hpp"

#include <algorithm>
#include <map>
#include <set>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <fmt/format.h>

#include "core/base/url.hpp"
#include "core/template/records.hpp"

namespace core::client {
namespace {

namespace json = boost::json;

std::string text_at(const json::value& value, std::string_view name) {
  const json::object* const object = value.if_object();
  const json::value* const found = object == nullptr ? nullptr : object->if_contains(name);
  const json::string* const text = found == nullptr ? nullptr : found->if_string();
  return text == nullptr ? "" : std::string(*text);
}

const json::array& list_at(const json::value& value, std::string_view name) {
  static const json::array none;
  const json::object* const object = value.if_object();
  const json::value* const found = object == nullptr ? nullptr : object->if_contains(name);
  return found != nullptr && found->is_array() ? found->get_array() : none;
}

std::vector<std::string> tags_at(const json::value& value) {
  std::vector<std::string> out;
  for (const json::value& tag : list_at(value, "Tags"))
    if (const json::string* const text = tag.if_string()) out.emplace_back(*text);
  std::ranges::sort(out);
  return out;
}

templates::Value instances(const json::array& list, const std::string& tag) {
  std::vector<templates::ServiceInstance> out;
  for (const json::value& one : list) {
    templates::ServiceInstance instance{.id = text_at(one, "ID"),
                                        .name = text_at(one, "ServiceName"),
                                        .node = text_at(one, "NodeID"),
                                        .address = text_at(one, "Address"),
                                        .datacenter = text_at(one, "Datacenter"),
                                        .tags = tags_at(one),
                                        .job_id = text_at(one, "JobID"),
                                        .alloc_id = text_at(one, "AllocID")};
    if (const json::value* const port = one.is_object() ? one.get_object().if_contains("Port") : nullptr;
        port != nullptr && port->is_int64())
      instance.port = port->get_int64();
    if (tag.empty() || std::ranges::find(instance.tags, tag) != instance.tags.end()) out.push_back(std::move(instance));
  }
  return templates::service_instances(std::move(out));
}

templates::Value names(const json::array& list) {
  std::vector<templates::ServiceName> out;
  for (const json::value& of_namespace : list)
    for (const json::value& one : list_at(of_namespace, "Services"))
      out.push_back({text_at(one, "ServiceName"), tags_at(one)});
  return templates::service_names(std::move(out));
}

class ServicesSource final : public TemplateSource {
 public:
  bool serves(const StepTurn&, const templates::Dependency& wanted) const override {
    using enum templates::Dependency::Kind;
    return wanted.kind == nomad_service || wanted.kind == nomad_services;
  }
  std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) override {
    const bool of_one = wanted.kind == templates::Dependency::Kind::nomad_service;
    std::string question =
        (of_one ? "/v1/service/" + base::url_escaped(wanted.subject) : std::string("/v1/services")) +
        "?namespace=" + base::url_escaped(wanted.name_space.empty() ? turn.place.alloc.namespace_ : wanted.name_space);
    if (!wanted.region.empty()) question += "&region=" + base::url_escaped(wanted.region);
    if (!wanted.choose.empty()) question += "&choose=" + base::url_escaped(wanted.choose);
    if (wanted.only_serving) question += "&serving=true";
    return Query{std::move(question), [of_one, tag = wanted.tag](const json::value& got) {
                   return of_one ? instances(got.as_array(), tag) : names(got.as_array());
                 }};
  }
  Answer answer(StepTurn& turn, const std::string& id) override { return turn.catalogue.ask(id, turn.key()); }
  base::Failures failures(const StepTurn& turn, const std::string& id) const override {
    return turn.catalogue.failures(id);
  }
  void close(StepTurn& turn, const std::string& id) override { turn.catalogue.forget(id, turn.key()); }
};

}  // namespace

std::unique_ptr<TemplateSource> make_services_source(const TemplateSource::Changed&) {
  return std::make_unique<ServicesSource>();
}

}  // namespace core::client

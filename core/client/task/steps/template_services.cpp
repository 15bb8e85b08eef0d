#include "core/client/task/steps/template_services.hpp"

#include <algorithm>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/base/url.hpp"
#include "core/describe/loose_json.hpp"
#include "core/template/records.hpp"

namespace core::client {
namespace {

namespace json = boost::json;

std::vector<std::string> tags_at(const json::value& value) {
  std::vector<std::string> out;
  for (const json::value& tag : describe::LooseJson(value, "Tags").items())
    if (const json::string* const text = tag.if_string()) out.emplace_back(*text);
  std::ranges::sort(out);
  return out;
}

templates::Value instances(const json::array& list, const std::string& tag) {
  std::vector<templates::ServiceInstance> out;
  for (const json::value& one : list) {
    templates::ServiceInstance instance{.id = describe::LooseJson(one, "ID").text(),
                                        .name = describe::LooseJson(one, "ServiceName").text(),
                                        .node = describe::LooseJson(one, "NodeID").text(),
                                        .address = describe::LooseJson(one, "Address").text(),
                                        .datacenter = describe::LooseJson(one, "Datacenter").text(),
                                        .tags = tags_at(one),
                                        .job_id = describe::LooseJson(one, "JobID").text(),
                                        .alloc_id = describe::LooseJson(one, "AllocID").text()};
    instance.port = describe::LooseJson(one, "Port").number();
    if (tag.empty() || std::ranges::find(instance.tags, tag) != instance.tags.end()) out.push_back(std::move(instance));
  }
  return templates::service_instances(std::move(out));
}

templates::Value names(const json::array& list) {
  std::vector<templates::ServiceName> out;
  for (const json::value& of_namespace : list)
    for (const json::value& one : describe::LooseJson(of_namespace, "Services").items())
      out.push_back({describe::LooseJson(one, "ServiceName").text(), tags_at(one)});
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

#include "core/client/task/steps/template_variables.hpp"

#include <cctype>
#include <map>
#include <vector>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/describe/loose_json.hpp"
#include "core/template/records.hpp"

namespace core::client {
namespace {

namespace json = boost::json;

std::string in_url(std::string_view text, bool keeps_slashes) {
  std::string out;
  for (const char c : text)
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_' || c == '~' ||
        (c == '/' && keeps_slashes))
      out += c;
    else
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
  return out;
}

std::string text_of(const json::value& value) { return value.is_string() ? std::string(value.get_string()) : ""; }
std::int64_t number_of(const json::value& value) { return value.is_int64() ? value.get_int64() : 0; }

templates::VariableMetadata metadata_of(const json::value& variable) {
  return {.name_space = text_of(describe::LooseJson(variable, "Namespace").value()),
          .path = text_of(describe::LooseJson(variable, "Path").value()),
          .create_index = static_cast<std::uint64_t>(number_of(describe::LooseJson(variable, "CreateIndex").value())),
          .modify_index = static_cast<std::uint64_t>(number_of(describe::LooseJson(variable, "ModifyIndex").value())),
          .create_time = {number_of(describe::LooseJson(variable, "CreateTime").value())},
          .modify_time = {number_of(describe::LooseJson(variable, "ModifyTime").value())}};
}

templates::Value variables_in(const json::value& answer) {
  std::vector<templates::VariableMetadata> list;
  if (answer.is_array())
    for (const json::value& one : answer.get_array()) list.push_back(metadata_of(one));
  return templates::variable_list(list);
}

// Returns nil if the variable does not exist.
templates::Value variable_in(const json::value& answer) {
  if (!answer.is_object()) return {};
  std::map<std::string, std::string> items;
  if (const json::object* const all = describe::LooseJson(answer, "Items").value().if_object())
    for (const auto& [name, value] : *all) items.emplace(name, text_of(value));
  return templates::variable_items(metadata_of(answer), items);
}

class VariablesSource final : public TemplateSource {
 public:
  bool serves(const StepTurn&, const templates::Dependency& wanted) const override {
    using enum templates::Dependency::Kind;
    return wanted.kind == nomad_variable || wanted.kind == nomad_variables;
  }
  std::expected<Query, std::string> open(StepTurn& turn, const templates::Dependency& wanted) override {
    const bool is_one = wanted.kind == templates::Dependency::Kind::nomad_variable;
    const std::string place =
        in_url(wanted.name_space.empty() ? turn.place.alloc.namespace_ : wanted.name_space, false);
    std::string question = is_one ? "/v1/var/" + in_url(wanted.subject, true) + "?namespace=" + place
                                  : "/v1/vars?prefix=" + in_url(wanted.subject, false) + "&namespace=" + place;
    if (!wanted.region.empty()) question += "&region=" + in_url(wanted.region, false);
    return Query{std::move(question), is_one ? variable_in : variables_in, is_one && !wanted.may_be_absent, nullptr,
                 [](const json::value& answer, SecretFilter& secrets) {
                   secrets.add_strings(describe::LooseJson(answer, "Items").value());
                 }};
  }
  Answer answer(StepTurn& turn, const std::string& id) override { return turn.catalogue.ask_as(id, turn.key()); }
  base::Failures failures(const StepTurn& turn, const std::string& id) const override {
    return turn.catalogue.failures_as(id, turn.key());
  }
  void close(StepTurn& turn, const std::string& id) override { turn.catalogue.forget_as(id, turn.key()); }
};

}  // namespace

std::unique_ptr<TemplateSource> make_variables_source(const TemplateSource::Changed&) {
  return std::make_unique<VariablesSource>();
}

}  // namespace core::client

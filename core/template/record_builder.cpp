#include "core/template/record_builder.hpp"

#include <utility>

#include "core/describe/loose_json.hpp"
#include "core/describe/text.hpp"
#include "core/template/go_values.hpp"
#include "core/template/records.hpp"

namespace core::templates {

const boost::json::value& json_member(const boost::json::value& object, std::string_view name) {
  return describe::LooseJson(object, name).value();
}

std::string json_text(const boost::json::value& value) {
  return value.is_string() ? std::string(value.get_string()) : "";
}

const boost::json::array& json_elements(const boost::json::value& value) {
  static const boost::json::array none;
  return value.is_array() ? value.get_array() : none;
}

std::vector<std::string> json_texts(const boost::json::value& value) {
  std::vector<std::string> out;
  for (const boost::json::value& one : json_elements(value))
    if (one.is_string()) out.emplace_back(one.get_string());
  return out;
}

const boost::json::value& RecordBuilder::read(std::string_view field, std::string_view member) const {
  return json_member(*from_, member.empty() ? field : member);
}

RecordBuilder& RecordBuilder::from(const boost::json::value& object) {
  from_ = &object;
  return *this;
}

RecordBuilder& RecordBuilder::value(std::string_view field, Value held) {
  record_.fields.emplace_back(field, std::move(held));
  return *this;
}

RecordBuilder& RecordBuilder::text(std::string_view field, std::string_view member) {
  return value(field, Value(json_text(read(field, member))));
}

RecordBuilder& RecordBuilder::number(std::string_view field, std::string_view member) {
  const boost::json::value& found = read(field, member);
  return value(field, Value(std::int64_t{found.is_int64() ? found.get_int64() : 0}));
}

RecordBuilder& RecordBuilder::index(std::string_view field) {
  boost::json::error_code ignored;
  return value(field, Value(read(field, "").to_number<std::uint64_t>(ignored)));
}

RecordBuilder& RecordBuilder::truth(std::string_view field, std::string_view member) {
  const boost::json::value& found = read(field, member);
  return value(field, Value(found.is_bool() && found.get_bool()));
}

RecordBuilder& RecordBuilder::texts(std::string_view field, std::string_view member) {
  const boost::json::value& found = read(field, member);
  return value(field, found.is_array() ? Value::of_texts(json_texts(found)) : Value::nil_of(types::texts));
}

RecordBuilder& RecordBuilder::sorted_tags(std::string_view field) {
  return value(field, service_tags(json_texts(read(field, ""))));
}

RecordBuilder& RecordBuilder::text_map(std::string_view field, std::string_view member) {
  const boost::json::value& found = read(field, member);
  if (!found.is_object()) return value(field, Value::nil_of(types::text_map));
  Map out;
  for (const auto& one : found.get_object()) out.set(one.key(), Value(json_text(one.value())));
  return value(field, Value(types::text_map, std::move(out)));
}

RecordBuilder& RecordBuilder::time(std::string_view field, std::string_view member) {
  return value(field, go_time_of(describe::parse_wall_time(json_text(read(field, member))).value_or(WallTime{})));
}

RecordBuilder& RecordBuilder::optional_time(std::string_view field) {
  return read(field, "").is_string() ? time(field) : value(field, Value::nil_of(types::go_time));
}

RecordBuilder& RecordBuilder::omit_empty() {
  return templates::truth(record_.fields.back().second) ? *this : in_json_as("");
}

RecordBuilder& RecordBuilder::as_method() {
  record_.methods.push_back(std::move(record_.fields.back()));
  record_.fields.pop_back();
  return *this;
}

RecordBuilder& RecordBuilder::in_json_as(std::string_view name) {
  record_.json_names.emplace_back(record_.fields.back().first, name);
  return *this;
}

}  // namespace core::templates

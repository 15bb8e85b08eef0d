// Builds a Go struct from a JSON object, field by field. As in Go's decoder, a missing or mistyped field gets its zero
// value.
//
//     RecordBuilder(json).text("ID").text("Name", "Service").number("Port").make(type)
//
// The optional second argument is the member's name in JSON.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "core/template/value.hpp"

namespace core::templates {

/// Returns JSON null if the member does not exist.
const boost::json::value& json_member(const boost::json::value& object, std::string_view name);
/// json_text() returns "" if the value is not a string. json_elements() returns an empty array if it is not an array.
std::string json_text(const boost::json::value& value);
const boost::json::array& json_elements(const boost::json::value& value);
/// Returns the elements of a JSON array as strings.
std::vector<std::string> json_texts(const boost::json::value& value);

class RecordBuilder {
 public:
  /// `from` must outlive the builder.
  explicit RecordBuilder(const boost::json::value& from) : from_(&from) {}

  /// Makes later calls read their fields from `object`.
  RecordBuilder& from(const boost::json::value& object);
  RecordBuilder& text(std::string_view field, std::string_view member = "");
  RecordBuilder& number(std::string_view field, std::string_view member = "");
  RecordBuilder& index(std::string_view field);  // adds a uint64 field
  RecordBuilder& truth(std::string_view field, std::string_view member = "");
  RecordBuilder& texts(std::string_view field, std::string_view member = "");
  RecordBuilder& sorted_tags(std::string_view field);
  RecordBuilder& text_map(std::string_view field, std::string_view member = "");
  RecordBuilder& time(std::string_view field, std::string_view member = "");
  /// Adds a time field, which is a nil pointer if the JSON member is missing.
  RecordBuilder& optional_time(std::string_view field);
  RecordBuilder& value(std::string_view field, Value held);
  /// These methods change how toJSON encodes the most recently added field. omit_empty() omits the field if it is
  /// empty. in_json_as() renames it, or always omits it if `name` is "".
  RecordBuilder& omit_empty();
  RecordBuilder& in_json_as(std::string_view name);
  /// Turns the last field into a method: templates can access it, but it is neither printed nor encoded.
  RecordBuilder& as_method();
  Value make(const Type& type) { return {type, std::move(record_)}; }

 private:
  const boost::json::value& read(std::string_view field, std::string_view member) const;

  const boost::json::value* from_;
  Record record_;
};

}  // namespace core::templates

// Reads JSON whose shape is not trusted. A value that is absent or has another type reads as empty.
//
//   LooseJson(answer)["auth"]["client_token"].text()
#pragma once

#include <span>
#include <string>
#include <vector>

#include <boost/json/value.hpp>

namespace core::describe {

/// Returns null if the text is not JSON.
boost::json::value parse_or_null(std::string_view text);

/// The viewed value must outlive the view, and the references that the view returns.
class LooseJson {
 public:
  explicit LooseJson(const boost::json::value& value) : LooseJson(&value) {}
  explicit LooseJson(const boost::json::value* value_or_null);
  /// These view a member.
  LooseJson(const boost::json::object& object, std::string_view key) : LooseJson(object.if_contains(key)) {}
  LooseJson(const boost::json::value& object, std::string_view key) : LooseJson(LooseJson(object)[key]) {}

  LooseJson operator[](std::string_view key) const { return {object(), key}; }
  /// Follows a JSON pointer (RFC 6901), such as "/State/Pid".
  LooseJson at(std::string_view pointer) const;

  const boost::json::value& value() const { return *value_; }
  std::string text() const { return value_->is_string() ? std::string(value_->get_string()) : ""; }
  /// Returns `otherwise` unless the value is a whole number that fits.
  std::int64_t number(std::int64_t otherwise = 0) const;
  bool is_true() const { return value_->is_bool() && value_->get_bool(); }
  const boost::json::object& object() const;
  std::span<const boost::json::value> items() const;
  /// The items that are strings.
  std::vector<std::string> texts() const;

 private:
  const boost::json::value* value_;  // never null
};

}  // namespace core::describe

#include "core/describe/loose_json.hpp"

#include <boost/json/parse.hpp>

namespace core::describe {

boost::json::value parse_or_null(std::string_view text) {
  boost::system::error_code ignored;
  return boost::json::parse(text, ignored);
}

LooseJson::LooseJson(const boost::json::value* value_or_null) : value_(value_or_null) {
  static const boost::json::value null;
  if (value_ == nullptr) value_ = &null;
}

LooseJson LooseJson::at(std::string_view pointer) const {
  boost::system::error_code ignored;
  return LooseJson(value_->find_pointer(pointer, ignored));
}

std::int64_t LooseJson::number(std::int64_t otherwise) const {
  boost::system::error_code error;
  const auto number = value_->to_number<std::int64_t>(error);
  return error ? otherwise : number;
}

const boost::json::object& LooseJson::object() const {
  static const boost::json::object empty;
  return value_->is_object() ? value_->get_object() : empty;
}

std::span<const boost::json::value> LooseJson::items() const {
  if (!value_->is_array()) return {};
  return {value_->get_array().data(), value_->get_array().size()};
}

std::vector<std::string> LooseJson::texts() const {
  std::vector<std::string> out;
  for (const boost::json::value& item : items())
    if (item.is_string()) out.emplace_back(item.get_string());
  return out;
}

}  // namespace core::describe

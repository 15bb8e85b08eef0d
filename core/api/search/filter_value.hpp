// Gives filters uniform access to a value in a row or in a JSON tree. Internal to this folder.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/function_ref.hpp"
#include "core/describe/json_shape.hpp"

namespace core::api {

class FilterValue {
 public:
  /// Numbers and other non-string values without a shape are converted to a JSON tree in `scratch`.
  FilterValue(describe::JsonView view, describe::JsonScratch& scratch);
  explicit FilterValue(const boost::json::value& tree) : view_(describe::view_of(tree)) {}

  describe::JsonView view() const { return view_; }
  /// Returns null if the value is not a JSON tree.
  const boost::json::value* tree() const {
    return has_form(describe::JsonShape::Form::tree) ? static_cast<const boost::json::value*>(view_.at) : nullptr;
  }
  bool has_form(describe::JsonShape::Form form) const { return view_.shape->form == form; }

  bool is_null() const { return tree() != nullptr && tree()->is_null(); }
  bool is_list() const;
  /// Whether the value is an object or a map.
  bool has_keys() const;
  std::optional<std::string_view> text() const;
  /// Returns the Go name of the value's type, for error messages.
  std::string_view type_name() const;

  /// The length of a list.
  std::size_t size() const;
  describe::JsonView item(std::size_t index) const;
  /// Calls `visit` for each member of an object or map, in order, until it returns false.
  void each_member(const void* context, base::FunctionRef<bool(std::string_view, describe::JsonView)> visit) const;

 private:
  describe::JsonView view_;
};

}  // namespace core::api

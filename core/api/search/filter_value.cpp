#include "core/api/search/filter_value.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/describe/json.hpp"

namespace core::api {

using JsonForm = describe::JsonShape::Form;

FilterValue::FilterValue(describe::JsonView view, describe::JsonScratch& scratch) : view_(describe::unwrapped(view)) {
  if (!has_form(JsonForm::scalar)) return;
  static const describe::JsonShape text_shape = describe::shape_of(describe::type_of<std::string>());
  if (const std::string* const name = describe::enumerator_name(*view_.shape->type, view_.at)) {
    view_ = {&text_shape, name};
  } else {
    scratch.tree = describe::to_json(*view_.shape->type, view_.at);
    view_ = describe::view_of(scratch.tree);
  }
}

bool FilterValue::is_list() const {
  return tree() != nullptr ? tree()->is_array() : has_form(JsonForm::list) || has_form(JsonForm::pointers);
}

bool FilterValue::has_keys() const {
  return tree() != nullptr ? tree()->is_object() : has_form(JsonForm::object) || has_form(JsonForm::map);
}

std::optional<std::string_view> FilterValue::text() const {
  if (has_form(JsonForm::text)) return *static_cast<const std::string*>(view_.at);
  if (tree() != nullptr && tree()->is_string()) return std::string_view(tree()->get_string());
  return std::nullopt;
}

std::string_view FilterValue::type_name() const {
  if (has_keys()) return "map";
  if (is_list()) return "slice";
  if (text()) return "string";
  if (tree()->is_bool()) return "bool";
  return tree()->is_double() ? "float64" : "int64";
}

std::size_t FilterValue::size() const {
  return tree() != nullptr ? tree()->get_array().size() : describe::list_size(view_);
}

describe::JsonView FilterValue::item(std::size_t index) const {
  return tree() != nullptr ? describe::view_of(tree()->get_array()[index]) : describe::list_item(view_, index);
}

void FilterValue::each_member(const void* context,
                              base::FunctionRef<bool(std::string_view, describe::JsonView)> visit) const {
  if (tree() != nullptr) {
    for (const auto& one : tree()->get_object())
      if (!visit(one.key(), describe::view_of(one.value()))) return;
  } else if (has_form(JsonForm::object)) {
    describe::JsonScratch scratch{context};
    for (const describe::JsonShape& part : view_.shape->parts)
      if (const auto inner = describe::member_view(part, view_.at, scratch); inner.shape && !visit(part.name, inner))
        return;
  } else {
    struct Walk {
      decltype(visit) each;
      const describe::JsonShape& element;
      bool goes_on = true;
    } walk{visit, view_.shape->parts.front()};
    view_.shape->type->map_each(view_.at, &walk, [](void* raw, const void* key, const void* value) {
      auto& on = *static_cast<Walk*>(raw);
      on.goes_on = on.goes_on && on.each(*static_cast<const std::string*>(key), {&on.element, value});
    });
  }
}

}  // namespace core::api

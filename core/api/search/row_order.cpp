#include "core/api/search/row_order.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "core/api/search/filter_value.hpp"
#include "core/base/natural_order.hpp"

namespace core::api {
namespace {

constexpr std::size_t max_sort_terms = 8;
constexpr std::size_t max_field_depth = 8;
constexpr std::size_t max_sorted_text = 250;  // longer texts are compared by their beginnings
constexpr std::uint64_t sign_bit = std::uint64_t{1} << 63;

void append_big_endian(std::string& key, std::uint64_t bits) {
  for (int shift = 56; shift >= 0; shift -= 8) key += static_cast<char>(bits >> shift);
}

// A double orders all numbers. The integer after it separates large ones, such as times in nanoseconds.
void append_number(std::string& key, double rounded, std::uint64_t exact) {
  const auto bits = std::bit_cast<std::uint64_t>(rounded);
  append_big_endian(key, (bits & sign_bit) != 0 ? ~bits : bits | sign_bit);
  append_big_endian(key, exact);
}

bool is_field_of(describe::JsonView row, std::string_view name) {
  if (const boost::json::value* const tree =
          row.shape->form == describe::JsonShape::Form::tree ? static_cast<const boost::json::value*>(row.at) : nullptr)
    return tree->is_object() && tree->get_object().contains(name);
  return std::ranges::any_of(row.shape->parts, [&](const describe::JsonShape& one) { return one.name == name; });
}

}  // namespace

std::expected<RowField, std::string> RowField::parse(std::string_view text) {
  RowField out;
  for (const auto part : std::views::split(text, '.')) out.path_.emplace_back(part.begin(), part.end());
  if (out.path_.empty() || out.path_.size() > max_field_depth || std::ranges::any_of(out.path_, &std::string::empty))
    return std::unexpected(fmt::format("\"{}\" is not the name of a field", text));
  return out;
}

std::expected<boost::json::value, std::string> RowField::of(describe::JsonView row, const void* context,
                                                            base::Budget& budget) const {
  boost::json::value value = follow(0, row, context, budget);
  if (value.is_null() && !is_field_of(describe::unwrapped(row), path_.front()))
    return std::unexpected(fmt::format("there is no field \"{}\"", path_.front()));
  return value;
}

boost::json::value RowField::follow(std::size_t part, describe::JsonView view, const void* context,
                                    base::Budget& budget) const {
  describe::JsonScratch scratch{context};
  const FilterValue value(view, scratch);
  budget.spend(10);
  if (part == path_.size()) {
    if (const auto text = value.text()) return boost::json::value(text->substr(0, max_sorted_text));
    return value.tree() != nullptr && value.tree()->is_primitive() ? *value.tree() : boost::json::value();
  }
  if (value.has_form(describe::JsonShape::Form::object)) {
    for (const describe::JsonShape& member : value.view().shape->parts) {
      if (member.name != path_[part]) continue;
      const describe::JsonView found = describe::member_view(member, value.view().at, scratch);
      if (found.shape != nullptr) return follow(part + 1, found, context, budget);
    }
    return {};
  }
  if (!value.has_keys()) return {};
  const bool adds = path_[part] == "*";
  boost::json::value found;
  std::uint64_t sum = 0;
  value.each_member(context, [&](std::string_view key, describe::JsonView held) {
    if (adds || key == path_[part]) found = follow(part + 1, held, context, budget);
    if (found.is_int64()) sum += static_cast<std::uint64_t>(found.get_int64());
    if (found.is_uint64()) sum += found.get_uint64();
    return budget.spend(1) && (adds || key != path_[part]);
  });
  return adds ? boost::json::value(static_cast<std::int64_t>(sum)) : found;
}

std::string sort_key(const boost::json::value& value) {
  std::string key(1, value.is_string() ? '\3' : value.is_null() ? '\1' : '\2');
  if (value.is_string()) base::append_natural_text(key, value.get_string());
  if (value.is_bool()) append_number(key, value.get_bool() ? 1 : 0, 0);
  if (value.is_double()) append_number(key, value.get_double(), 0);
  if (value.is_uint64()) append_number(key, static_cast<double>(value.get_uint64()), value.get_uint64());
  if (value.is_int64())
    append_number(key, static_cast<double>(value.get_int64()), static_cast<std::uint64_t>(value.get_int64()));
  return key;
}

std::expected<std::optional<RowOrder>, std::string> RowOrder::parse(const Query& query, base::Budget& budget) {
  RowOrder out;
  const std::string fields = query.get("sort");
  for (const auto part : std::views::split(fields, ',')) {
    const std::string_view term(part.begin(), part.end());
    auto field = RowField::parse(term.substr(term.starts_with('-') ? 1 : 0));
    if (!field) return std::unexpected("failed to read sort: " + field.error());
    out.terms_.push_back({std::move(*field), term.starts_with('-')});
  }
  const std::vector<std::string> first = query.all("sort_first");
  if (out.terms_.size() + first.size() > max_sort_terms)
    return std::unexpected(fmt::format("sort and sort_first may have at most {} terms together", max_sort_terms));
  for (const std::string& text : first) {
    auto filter = RowFilter::parse(text, budget);
    if (!filter) return std::unexpected("failed to read sort_first: " + filter.error());
    out.first_.push_back(std::move(*filter));
  }
  if (out.terms_.empty() && out.first_.empty()) return std::nullopt;
  return out;
}

std::expected<std::string, std::string> RowOrder::rank(describe::JsonView row, const void* context,
                                                       base::Budget& budget) {
  std::string out;
  for (RowFilter& filter : first_) {
    auto matches = filter.matches(row, context, budget);
    if (!matches) return std::unexpected(std::move(matches.error()));
    out += *matches ? '\0' : '\1';
  }
  for (const Term& term : terms_) {
    auto value = term.field.of(row, context, budget);
    if (!value) return std::unexpected(std::move(value.error()));
    for (const char byte : sort_key(*value)) out += term.is_descending ? static_cast<char>(~byte) : byte;
  }
  budget.spend(out.size());
  return out;
}

}  // namespace core::api

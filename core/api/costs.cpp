#include "core/api/costs.hpp"

#include <array>
#include <cstdint>

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/api/limits.hpp"

namespace core::api {
namespace {

constexpr base::Cost body_byte{1, 4};  // four copies: the request text, the JSON value, the model and the encoded row
constexpr base::Cost body_value{60, 128};
constexpr base::Cost body_object_cost{400, 4096};  // even "{}" may be decoded into a whole model::Task
constexpr base::Cost built_value{12, 48};

struct JsonSize {
  std::uint64_t values = 0;
  std::uint64_t bytes = 0;

  // NOLINTNEXTLINE(misc-no-recursion): no deeper than what was parsed or described
  void add(const boost::json::value& value) {
    ++values;
    if (const auto* text = value.if_string()) {
      bytes += text->size();
    } else if (const auto* list = value.if_array()) {
      for (const boost::json::value& item : *list) add(item);
    } else if (const auto* object = value.if_object()) {
      for (const auto& item : *object) {
        bytes += item.key().size();
        add(item.value());
      }
    }
  }
};

struct BodyCount {
  std::uint64_t values = 0;
  std::uint64_t objects = 0;
};

// Estimates the number of JSON values and objects in `body` without parsing it. A lookup table avoids branching on
// quotes, which the CPU would often mispredict.
BodyCount count_values(std::string_view body) {
  static constexpr auto marks = [] {
    std::array<std::uint8_t, 256> out{};
    out['"'] = 1;
    out['\\'] = 2;
    out[','] = out['['] = 4;
    out['{'] = 4 | 8;
    return out;
  }();
  BodyCount count;
  unsigned in_string = 0;
  for (const char *at = body.data(), *end = at + body.size(); at < end; ++at) {
    const unsigned mark = marks[static_cast<unsigned char>(*at)];
    if (mark == 2 && in_string != 0 && at + 1 < end) [[unlikely]]
      ++at;
    in_string ^= mark & 1;
    const unsigned outside = mark & (in_string - 1);
    count.values += (outside >> 2) & 1;
    count.objects += outside >> 3;
  }
  return count;
}

}  // namespace

std::optional<Answer> spend_on_body(base::Budget& budget, std::string_view body) {
  if (!budget.spend(body.size() * body_byte.steps, body.size() * body_byte.bytes)) return over_budget(budget);
  const auto [values, objects] = count_values(body);
  if (values > max_body_values)
    return failure(413, fmt::format("request body has {} JSON values, but the limit is {}", values, max_body_values));
  const bool paid = budget.spend(values * body_value.steps + objects * body_object_cost.steps,
                                 values * body_value.bytes + objects * body_object_cost.bytes);
  return paid ? std::nullopt : std::optional(over_budget(budget));
}

bool spend_on_json(base::Budget& budget, const boost::json::value& value, bool kept) {
  JsonSize size;
  size.add(value);
  return budget.spend(size.values * built_value.steps + size.bytes / 4,
                      kept ? size.values * built_value.bytes + 2 * size.bytes : 0);
}

Answer over_budget(const base::Budget& budget) {
  const bool of_memory = budget.spent().bytes > budget.limit().bytes;
  return failure(
      400, fmt::format("request is too expensive: the limit is {} {} for one request. Request less data, "
                       "for example with per_page, a prefix or a simpler filter, or plan fewer allocations at once",
                       of_memory ? budget.limit().bytes : budget.limit().steps,
                       of_memory ? "bytes of memory" : "steps of work"));
}

}  // namespace core::api

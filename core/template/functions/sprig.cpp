#include "core/template/functions/sprig.hpp"

#include <cmath>

#include "core/template/literal.hpp"
#include "core/template/print.hpp"

namespace core::templates::sprig {

std::string text_of(const Value& value, const Context& context) {
  if (value.is_text()) return value.text();
  std::string out;
  print(out, value, context.room());
  return out;
}

std::int64_t integer_of(const Value& value) {
  switch (value.kind()) {
    case Type::Kind::boolean:
      return value.boolean() ? 1 : 0;
    case Type::Kind::integer:
      return value.integer();
    case Type::Kind::natural:
      return static_cast<std::int64_t>(value.natural());
    case Type::Kind::real: {
      const double real = value.real();
      return std::isfinite(real) && std::abs(real) < 0x1p63 ? static_cast<std::int64_t>(real) : 0;
    }
    case Type::Kind::text: {
      std::string_view text = value.text();
      // "3.0" also counts as an integer.
      if (const auto point = text.find('.'); point != std::string_view::npos && point > 0 &&
                                             text.find_first_not_of('0', point + 1) == std::string_view::npos) {
        text = text.substr(0, point);
      }
      return read_integer(text, 0).value_or(0);
    }
    default:
      return 0;
  }
}

double real_of(const Value& value) {
  if (value.kind() == Type::Kind::real) return value.real();
  if (value.is_text()) return read_real(value.text()).value_or(0);
  return static_cast<double>(integer_of(value));
}

}  // namespace core::templates::sprig

namespace core::templates {

void add_sprig_functions(Functions& out) {
  sprig::add_texts(out);
  sprig::add_cases(out);
  sprig::add_lists(out);
  sprig::add_maps(out);
  sprig::add_numbers(out);
  sprig::add_values(out);
  sprig::add_dates(out);
  sprig::add_urls(out);
  sprig::add_versions(out);
  sprig::add_secrets(out);
  sprig::add_certificates(out);
}

}  // namespace core::templates

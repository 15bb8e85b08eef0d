// Only this file includes Boost.Multiprecision, whose headers take seconds to compile.
#include "core/hcl/number.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>

#include <boost/multiprecision/cpp_int.hpp>

#include "core/base/check.hpp"

namespace core::hcl {
namespace {

using Integer = boost::multiprecision::cpp_int;

int bit_length(const Integer& number) {
  return number.is_zero() ? 0 : static_cast<int>(boost::multiprecision::msb(number)) + 1;
}

Integer integer_power(unsigned base, int exponent) {
  return boost::multiprecision::pow(Integer(base), static_cast<unsigned>(exponent));
}

// Maximum number of digits in a parsed number. This is far more than the 512-bit mantissa can hold.
constexpr std::size_t max_digits = 4000;
constexpr int max_decimal_exponent = Number::max_binary_exponent * 3 / 10 + 10;

}  // namespace

// A signed value with magnitude `mantissa` * 2^`exponent`.
struct Number::Parts {
  Integer mantissa;  // never negative
  int exponent = 0;
  bool negative = false;

  /// Rounds to at most `bits` bits, half to even. Set `more` (the sticky bit) if the exact magnitude is slightly larger
  /// than the stored one.
  void round(unsigned bits, bool more = false) {
    const int surplus = bit_length(mantissa) - static_cast<int>(bits);
    if (surplus <= 0) return;
    const Integer rest = mantissa & ((Integer(1) << surplus) - 1);
    const Integer half = Integer(1) << (surplus - 1);
    mantissa >>= surplus;
    exponent += surplus;
    if (rest > half || (rest == half && (more || boost::multiprecision::bit_test(mantissa, 0)))) ++mantissa;
  }
  /// Moves factors of two from the mantissa to the exponent, so that equal numbers have the same representation.
  void normalize() {
    if (mantissa.is_zero()) {
      exponent = 0;
      negative = false;
      return;
    }
    const auto zeros = boost::multiprecision::lsb(mantissa);
    mantissa >>= zeros;
    exponent += static_cast<int>(zeros);
  }
  /// Returns the signed value in units of 2^`unit`. `unit` must not exceed the exponent.
  Integer in_units(int unit) const {
    const Integer size = mantissa << (exponent - unit);
    return negative ? Integer(-size) : size;
  }
  /// Returns the integer part, truncated toward zero.
  Integer whole() const { return exponent >= 0 ? Integer(mantissa << exponent) : Integer(mantissa >> -exponent); }

  /// Returns the exact decimal digits and the number of decimal places.
  std::pair<Integer, int> decimal() const {
    if (exponent >= 0) return {mantissa << exponent, 0};
    return {mantissa * integer_power(5, -exponent), -exponent};
  }
};

std::optional<Number> Number::made(Parts parts, unsigned precision) {
  parts.normalize();
  const int top = bit_length(parts.mantissa) + parts.exponent;
  if (top > max_binary_exponent || parts.exponent < -2 * max_binary_exponent || top < -max_binary_exponent)
    return std::nullopt;
  if (parts.exponent >= 0 && top <= 63) {
    const auto whole = static_cast<std::int64_t>(parts.whole());
    return Number(parts.negative ? -whole : whole, precision);
  }
  if (parts.negative && parts.exponent == 63 && parts.mantissa == 1)
    return Number(std::numeric_limits<std::int64_t>::min(), precision);
  Number out(0, precision);
  out.large_ = std::make_shared<const Parts>(std::move(parts));
  return out;
}

Number::Parts Number::parts() const {
  if (large_) return *large_;
  Parts out{Integer(small_), 0, small_ < 0};
  if (out.negative) out.mantissa = -out.mantissa;
  return out;
}

Number Number::from_natural(std::uint64_t whole) { return *made({Integer(whole), 0, false}, counted_precision); }

std::optional<Number> Number::from_double(double number) {
  if (!std::isfinite(number)) return std::nullopt;
  int exponent = 0;
  const double fraction = std::frexp(std::fabs(number), &exponent);
  constexpr int bits = std::numeric_limits<double>::digits;
  return made({Integer(static_cast<std::int64_t>(std::ldexp(fraction, bits))), exponent - bits, number < 0},
              double_precision);
}

std::optional<Number> Number::parse(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  const auto mark = text.find_first_of("eE");
  std::string digits(text.substr(0, mark));
  const auto point = digits.find('.');
  int exponent = 0;
  if (mark != std::string_view::npos) {
    std::string_view written = text.substr(mark + 1);
    if (written.starts_with('+') && !written.starts_with("+-")) written.remove_prefix(1);
    const auto done = std::from_chars(written.data(), written.data() + written.size(), exponent);
    if (written.empty() || done.ec != std::errc{} || done.ptr != written.data() + written.size()) return std::nullopt;
  }
  const auto behind = point == std::string::npos ? 0 : digits.size() - point - 1;
  if (point != std::string::npos) digits.erase(point, 1);
  if (digits.empty() || digits.size() > max_digits || digits.find_first_not_of("0123456789") != std::string::npos)
    return std::nullopt;
  digits.erase(0, std::min(digits.find_first_not_of('0'), digits.size() - 1));  // Boost reads a leading 0 as octal
  Parts parts{Integer(digits), 0, negative};
  if (parts.mantissa.is_zero()) return Number(0, written_precision);
  // Reject the number early if its exponent and digit count show that it is out of range.
  const std::int64_t places =
      std::int64_t{exponent} - static_cast<std::int64_t>(behind) + static_cast<std::int64_t>(digits.size());
  if (std::abs(places) > max_decimal_exponent) return std::nullopt;
  exponent -= static_cast<int>(behind);
  if (exponent >= 0) {
    parts.mantissa *= integer_power(10, exponent);
    parts.round(written_precision);
  } else {
    const Integer divisor = integer_power(10, -exponent);
    const int shift =
        std::max(0, static_cast<int>(written_precision) + 2 + bit_length(divisor) - bit_length(parts.mantissa));
    Integer quotient, rest;
    boost::multiprecision::divide_qr(Integer(parts.mantissa << shift), divisor, quotient, rest);
    parts = {std::move(quotient), -shift, negative};
    parts.round(written_precision, !rest.is_zero());
  }
  return made(std::move(parts), written_precision);
}

std::optional<Number> Number::parse_whole(std::string_view text, int base) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  if (text.empty() || text.size() > max_digits) return std::nullopt;
  Parts parts{0, 0, negative};
  for (const char c : text) {
    int digit = base;
    if (c >= '0' && c <= '9') digit = c - '0';
    if (c >= 'a' && c <= 'z') digit = c - 'a' + 10;
    if (c >= 'A' && c <= 'Z') digit = c - 'A' + (base > 36 ? 36 : 10);
    if (digit >= base) return std::nullopt;
    parts.mantissa = parts.mantissa * base + digit;
  }
  const auto precision = std::max(counted_precision, static_cast<unsigned>(bit_length(parts.mantissa)));
  return made(std::move(parts), precision);
}

std::optional<std::int64_t> Number::as_int() const { return large_ ? std::nullopt : std::optional(small_); }

bool Number::is_whole() const { return !large_ || large_->exponent >= 0; }

double Number::as_double() const {
  if (!large_) return static_cast<double>(small_);
  Parts rounded = *large_;
  rounded.round(double_precision);
  const double size = std::ldexp(static_cast<double>(rounded.mantissa), rounded.exponent);
  return rounded.negative ? -size : size;
}

Number Number::negated() const {
  Parts out = parts();
  out.negative = !out.negative;
  return *made(std::move(out), precision_);
}

Number Number::floor() const {
  if (is_whole()) return *this;
  Parts whole{large_->whole(), 0, large_->negative};
  if (whole.negative) ++whole.mantissa;
  whole.round(precision_);
  return *made(std::move(whole), precision_);  // cannot fail: a rounded fraction stays within range
}

Number Number::ceiling() const {
  if (is_whole()) return *this;
  Parts whole{large_->whole(), 0, large_->negative};
  if (!whole.negative) ++whole.mantissa;
  whole.round(precision_);
  return *made(std::move(whole), precision_);
}

std::string Number::text() const {
  if (!large_ && precision_ >= counted_precision) return std::to_string(small_);
  return shortest().plain();
}

// Finds the shortest decimal in the interval of half an ULP (unit in the last place) on either side of the number. It
// picks the largest power of ten that has a multiple in the interval, then the multiple nearest to the number.
Decimal Number::shortest() const {
  Parts exact = parts();
  exact.normalize();
  if (exact.mantissa.is_zero()) return {};
  const int shift = static_cast<int>(precision_) + 1 - bit_length(exact.mantissa);
  check(shift > 0, "a mantissa has no more bits than its precision");
  const Integer middle = exact.mantissa << shift;
  const bool even = !boost::multiprecision::bit_test(middle, 1);
  const int exponent = exact.exponent - shift;
  const Integer scale = exponent < 0 ? integer_power(5, -exponent) : Integer(1) << exponent;
  const Integer low = (middle - 1) * scale + (even ? 0 : 1);
  const Integer high = (middle + 1) * scale - (even ? 0 : 1);
  const Integer width = high - low;

  // `unit` is the largest power of ten that is guaranteed to have a multiple in the interval. The next higher power has
  // at most one multiple there.
  int zeros = (bit_length(width) - 1) * 3 / 10;
  Integer unit = integer_power(10, zeros);
  for (; unit * 10 <= width; unit *= 10) ++zeros;
  const Integer next = unit * 10;
  Integer chosen = high / next;
  if (chosen * next >= low) {
    ++zeros;
  } else {
    const Integer value = middle * scale;
    const Integer below = value / unit;
    const Integer rest = value % unit;
    const bool down = below * unit >= low;
    const bool up = (below + 1) * unit <= high;
    const bool nearer_up = rest * 2 > unit || (rest * 2 == unit && boost::multiprecision::bit_test(below, 0));
    chosen = up && (!down || nearer_up) ? Integer(below + 1) : below;
  }
  Decimal out{exact.negative, chosen.str(), zeros - std::max(0, -exponent)};
  const auto last = out.digits.find_last_not_of('0') + 1;
  out.exponent += static_cast<int>(out.digits.size() - last);
  out.digits.resize(last);
  return out;
}

std::size_t Number::weight() const {
  constexpr std::size_t small = 8;
  if (!large_) return small;
  return small + static_cast<std::size_t>(bit_length(large_->mantissa) + std::abs(large_->exponent)) / 3;
}

std::string Number::whole_text(int base) const {
  check(is_whole(), "the number is an integer");
  const Parts exact = parts();
  Integer rest = exact.whole();
  std::string out;
  if (base == 10) {
    out = rest.str();
  } else {
    for (; !rest.is_zero() || out.empty(); rest /= base)
      out += "0123456789abcdef"[static_cast<int>(Integer(rest % base))];
    std::ranges::reverse(out);
  }
  return exact.negative ? "-" + out : out;
}

std::string Number::formatted(char verb, std::optional<int> precision) const {
  if (verb == 'g' && !precision) return shortest().general({});
  const Parts exact = parts();
  auto [digits, behind] = exact.decimal();
  const Decimal all{exact.negative, digits.str(), -behind};
  if (verb == 'g') return all.general(precision);
  return verb == 'e' ? all.scientific(precision.value_or(6)) : all.fixed(precision.value_or(6));
}

std::optional<Number> add(const Number& a, const Number& b) {
  const unsigned precision = std::max(a.precision_, b.precision_);
  std::int64_t small = 0;
  if (!a.large_ && !b.large_ && precision >= Number::counted_precision &&
      !__builtin_add_overflow(a.small_, b.small_, &small))
    return Number(small, precision);
  const Number::Parts x = a.parts();
  const Number::Parts y = b.parts();
  const int unit = std::min(x.exponent, y.exponent);
  Integer sum = x.in_units(unit) + y.in_units(unit);
  const bool negative = sum < 0;
  if (negative) sum = -sum;
  Number::Parts out{std::move(sum), unit, negative};
  out.round(precision);
  return Number::made(std::move(out), precision);
}

std::optional<Number> subtract(const Number& a, const Number& b) { return add(a, b.negated()); }

std::optional<Number> multiply(const Number& a, const Number& b) {
  unsigned precision = std::max(a.precision_, b.precision_);
  std::int64_t small = 0;
  if (!a.large_ && !b.large_ && precision >= Number::counted_precision &&
      !__builtin_mul_overflow(a.small_, b.small_, &small))
    return Number(small, precision);
  const Number::Parts x = a.parts();
  const Number::Parts y = b.parts();
  Number::Parts out{x.mantissa * y.mantissa, x.exponent + y.exponent, x.negative != y.negative};
  out.round(Number::written_precision);
  out.normalize();
  // Increase the precision if needed, so that the product of two low-precision numbers is exact.
  precision = std::max(precision, static_cast<unsigned>(bit_length(out.mantissa)));
  return Number::made(std::move(out), precision);
}

std::optional<Number> divide(const Number& a, const Number& b) {
  const unsigned precision = std::max(a.precision_, b.precision_);
  const Number::Parts x = a.parts();
  const Number::Parts y = b.parts();
  check(!y.mantissa.is_zero(), "no division by zero");
  const int shift = std::max(0, static_cast<int>(precision) + 2 + bit_length(y.mantissa) - bit_length(x.mantissa));
  Integer quotient, rest;
  boost::multiprecision::divide_qr(Integer(x.mantissa << shift), y.mantissa, quotient, rest);
  Number::Parts out{std::move(quotient), x.exponent - y.exponent - shift, x.negative != y.negative};
  out.round(precision, !rest.is_zero());
  return Number::made(std::move(out), precision);
}

// Computes a - b * trunc(a / b). As in go-cty, each step after the division is rounded to the precision of `a`.
std::optional<Number> remainder(const Number& a, const Number& b) {
  const auto narrow = [&](const std::optional<Number>& wide) -> std::optional<Number> {
    if (!wide) return std::nullopt;
    Number::Parts parts = wide->parts();
    parts.round(a.precision_);
    return Number::made(std::move(parts), a.precision_);
  };
  const auto ratio = divide(a, b);
  if (!ratio) return std::nullopt;
  const auto whole = narrow(*ratio < Number(0) ? ratio->ceiling() : ratio->floor());
  const auto taken = whole ? narrow(multiply(b, *whole)) : std::nullopt;
  return taken ? narrow(subtract(a, *taken)) : std::nullopt;
}

std::strong_ordering operator<=>(const Number& a, const Number& b) {
  if (!a.large_ && !b.large_) return a.small_ <=> b.small_;
  const Number::Parts x = a.parts();
  const Number::Parts y = b.parts();
  const int unit = std::min(x.exponent, y.exponent);
  const int order = x.in_units(unit).compare(y.in_units(unit));
  return order <=> 0;
}

}  // namespace core::hcl

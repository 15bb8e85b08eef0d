// Go's printf: verbs, flags, widths and precisions.
#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/template/go_values.hpp"
#include "core/template/literal.hpp"
#include "core/template/print.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

constexpr int max_number = 1'000'000;  // limit for widths, precisions and argument indexes
struct Directive {
  bool plus = false, minus = false, sharp = false, space = false, zero = false;
  std::optional<int> width, precision;
  char32_t verb = 0;
};

std::string typed(const Value& value, std::size_t limit) {
  if (value.is_nil()) return "<nil>";
  std::string out(value.type().name);
  out += '=';
  print(out, value, limit);
  return out;
}

std::string verb_text(const Directive& how) {
  std::string out;
  append_code_point(out, how.verb);
  return out;
}

std::string hex_of(std::string_view text, const Directive& how) {
  const bool upper = how.verb == 'X';
  std::string out;
  const auto prefix = how.sharp ? (upper ? "0X" : "0x") : "";
  if (how.precision) text = text.substr(0, static_cast<std::size_t>(*how.precision));
  for (const char c : text) {
    if (out.empty() || how.space) out += (out.empty() ? "" : " ") + std::string(prefix);
    const auto byte = static_cast<unsigned char>(c);
    out += upper ? fmt::format("{:02X}", byte) : fmt::format("{:02x}", byte);
  }
  return out;
}

class Formatter {
 public:
  Formatter(std::string_view format, std::span<const Value> values, std::size_t limit)
      : format_(format), values_(values), limit_(limit) {}

  std::string run() {
    while (!format_.empty() && out_.size() <= limit_) {
      const auto percent = format_.find('%');
      out_ += format_.substr(0, percent);
      if (percent == std::string_view::npos) break;
      format_.remove_prefix(percent + 1);
      write_directive();
    }
    if (!reordered_ && next_ < values_.size()) write_extra();
    return std::move(out_);
  }

 private:
  void write_extra() {
    out_ += "%!(EXTRA ";
    for (auto i = next_; i < values_.size() && out_.size() <= limit_; ++i) {
      out_ += (i > next_ ? ", " : "") + typed(values_[i], limit_);
    }
    out_ += ')';
  }

  bool take(char c) {
    if (!format_.starts_with(c)) return false;
    format_.remove_prefix(1);
    return true;
  }

  std::optional<int> take_number() {
    std::optional<int> out;
    while (!format_.empty() && format_[0] >= '0' && format_[0] <= '9') {
      out = out.value_or(0) * 10 + (format_[0] - '0');
      if (*out > max_number) return std::nullopt;
      format_.remove_prefix(1);
    }
    return out;
  }

  /// Parses an explicit argument index such as `[3]`.
  void take_index() {
    if (!format_.starts_with('[')) return;
    reordered_ = true;
    const auto end = format_.find(']');
    if (end == std::string_view::npos) {
      good_index_ = false;
      format_.remove_prefix(1);
      return;
    }
    const auto index = read_integer(format_.substr(1, end - 1), 10);
    format_.remove_prefix(end + 1);
    good_index_ = index && *index >= 1 && static_cast<std::size_t>(*index) <= values_.size();
    if (good_index_) next_ = static_cast<std::size_t>(*index) - 1;
  }

  /// Reads a `*` width or precision from the next argument.
  std::optional<int> take_star(std::string_view complaint) {
    if (next_ < values_.size()) {
      const auto& value = values_[next_++];
      if (value.kind() == Type::Kind::integer && std::abs(value.integer()) <= max_number) {
        return static_cast<int>(value.integer());
      }
    }
    out_ += complaint;
    return std::nullopt;
  }

  void take_flags(Directive& how) {
    for (; !format_.empty(); format_.remove_prefix(1)) {
      const char c = format_[0];
      if (c == '+') {
        how.plus = true;
      } else if (c == '-') {
        how.minus = true;
      } else if (c == '#') {
        how.sharp = true;
      } else if (c == ' ') {
        how.space = true;
      } else if (c == '0') {
        how.zero = true;
      } else {
        return;
      }
    }
  }

  void write_directive() {
    Directive how;
    good_index_ = true;
    take_flags(how);
    take_index();
    if (take('*')) {
      how.width = take_star("%!(BADWIDTH)");
      if (how.width && *how.width < 0) {
        how.width = -*how.width;
        how.minus = true;
      }
    } else {
      how.width = take_number();
    }
    if (take('.')) {
      take_index();
      if (take('*')) {
        how.precision = take_star("%!(BADPREC)");
        if (how.precision && *how.precision < 0) {
          how.precision.reset();
          out_ += "%!(BADPREC)";
        }
      } else {
        how.precision = take_number().value_or(0);
      }
    }
    take_index();
    if (format_.empty()) {
      out_ += "%!(NOVERB)";
      return;
    }
    const auto verb = decode(format_);
    how.verb = verb.code;
    format_.remove_prefix(verb.size);
    if (how.verb == '%') {
      out_ += '%';
    } else if (!good_index_) {
      out_ += "%!" + verb_text(how) + "(BADINDEX)";
    } else if (next_ >= values_.size()) {
      out_ += "%!" + verb_text(how) + "(MISSING)";
    } else {
      write(values_[next_++], how, 0);
    }
  }

  void pad(std::string_view text, const Directive& how, bool zeros = false) {
    const auto width = static_cast<std::size_t>(how.width.value_or(0));
    const auto size = width == 0 ? 0 : count_code_points(text);
    const auto missing = width > size ? width - size : 0;
    if (!how.minus) out_.append(missing, zeros ? '0' : ' ');
    out_ += text;
    if (how.minus) out_.append(missing, ' ');
  }

  /// Handles a verb that does not match the type: writes the value in its default format, with the requested width.
  void write_bad(const Value& value, const Directive& how, std::size_t depth = 0) {
    out_ += "%!" + verb_text(how) + "(";
    if (value.is_nil()) {
      out_ += "<nil>";
    } else {
      out_ += std::string(value.type().name) + "=";
      auto plain = how;
      plain.verb = 'v';
      plain.sharp = plain.plus = false;
      write(value, plain, depth + 1);
    }
    out_ += ')';
  }

  void write(const Value& value, const Directive& how, std::size_t depth) {
    if (out_.size() > limit_ || depth > max_value_depth) return;
    if (how.verb == 'T') return pad(value.is_nil() ? "<nil>" : value.type().name, how);
    const bool has_own_text = &value.type() == &types::go_duration && (how.verb == 'v' || how.verb == 's');
    if (has_own_text || (how.verb == 'v' && (how.sharp || how.plus))) {
      std::string text;
      print(text, value, limit_, how.sharp ? Style::source : Style::named);
      return pad(text, how);
    }
    switch (value.kind()) {
      case Type::Kind::any:
        if (how.verb == 'v' || depth > 0) return pad("<nil>", how);
        return write_bad(value, how);
      case Type::Kind::boolean:
        if (how.verb != 't' && how.verb != 'v') return write_bad(value, how);
        return pad(value.boolean() ? "true" : "false", how);
      case Type::Kind::integer: {
        const auto number = value.integer();
        const auto magnitude =
            number < 0 ? ~static_cast<std::uint64_t>(number) + 1 : static_cast<std::uint64_t>(number);
        return write_integer(value, magnitude, number < 0, how);
      }
      case Type::Kind::natural:
        return write_integer(value, value.natural(), false, how);
      case Type::Kind::real:
        return write_real(value, how);
      case Type::Kind::text:
        return write_text(value, value.text(), how);
      case Type::Kind::list:
        return write_list(value, how, depth);
      case Type::Kind::map:
        return write_map(value, how, depth);
      case Type::Kind::record:
        return write_record(value, how, depth);
      default:
        write_bad(value, how);
    }
  }

  void write_list(const Value& value, const Directive& how, std::size_t depth) {
    out_ += '[';
    bool first = true;
    for (const auto& element : value.list()) {
      if (!std::exchange(first, false)) out_ += ' ';
      write(element, how, depth + 1);
    }
    out_ += ']';
  }
  void write_map(const Value& value, const Directive& how, std::size_t depth) {
    out_ += "map[";
    bool first = true;
    for (const auto& [key, element] : value.map().entries) {
      if (!std::exchange(first, false)) out_ += ' ';
      write(key, how, depth + 1);
      out_ += ':';
      write(element, how, depth + 1);
    }
    out_ += ']';
  }
  void write_record(const Value& value, const Directive& how, std::size_t depth) {
    const auto& record = value.record();
    if (record.printed && how.verb != 'd') return write_text(value, *record.printed, how);
    out_ += '{';
    bool first = true;
    for (const auto& [name, field] : record.fields) {
      if (!std::exchange(first, false)) out_ += ' ';
      write(field, how, depth + 1);
    }
    out_ += '}';
  }

  void write_text(const Value& value, std::string_view text, const Directive& how) {
    const auto cut = how.precision ? first_code_points(text, static_cast<std::size_t>(*how.precision)) : text;
    switch (how.verb) {
      case 'v':
      case 's':
        return pad(cut, how, how.zero);
      case 'q':
        if (how.sharp && cut.find('`') == std::string_view::npos && cut.find('\n') == std::string_view::npos) {
          return pad("`" + std::string(cut) + "`", how);
        }
        return pad(quote(cut, how.plus), how, how.zero);
      case 'x':
      case 'X':
        return pad(hex_of(text, how), how);
      default:
        write_bad(value, how);
    }
  }

  void write_integer(const Value& value, std::uint64_t magnitude, bool negative, const Directive& how) {
    const auto code = static_cast<std::uint32_t>(std::min<std::uint64_t>(magnitude, 0xffffffff));
    switch (how.verb) {
      case 'v':
      case 'd':
        return write_digits(fmt::format("{}", magnitude), "", negative, how);
      case 'b':
        return write_digits(fmt::format("{:b}", magnitude), how.sharp ? "0b" : "", negative, how);
      case 'o':
      case 'O':
        return write_digits(fmt::format("{:o}", magnitude),
                            how.verb == 'O' ? "0o"
                            : how.sharp     ? "0"
                                            : "",
                            negative, how);
      case 'x':
        return write_digits(fmt::format("{:x}", magnitude), how.sharp ? "0x" : "", negative, how);
      case 'X':
        return write_digits(fmt::format("{:X}", magnitude), how.sharp ? "0X" : "", negative, how);
      case 'c': {
        std::string character;
        append_code_point(character, code);
        return pad(character, how);
      }
      case 'q':
        return pad(quote_character(code, how.plus), how);
      case 'U': {
        std::string text = fmt::format("U+{:04X}", magnitude);
        if (how.sharp && is_printable(code)) {
          text += " '";
          append_code_point(text, code);
          text += '\'';
        }
        return pad(text, how);
      }
      default:
        write_bad(value, how);
    }
  }

  static std::string sign_of(bool negative, const Directive& how) {
    return negative ? "-" : how.plus ? "+" : how.space ? " " : "";
  }

  void write_digits(std::string digits, std::string_view prefix, bool negative, const Directive& how) {
    const auto sign = sign_of(negative, how);
    std::size_t minimum = static_cast<std::size_t>(how.precision.value_or(0));
    if (how.precision == 0 && digits == "0") return pad("", how);
    if (!how.precision && how.zero && !how.minus && how.width) {
      minimum = static_cast<std::size_t>(*how.width) -
                std::min<std::size_t>(sign.size(), static_cast<std::size_t>(*how.width));
    }
    if (digits.size() < minimum) digits.insert(0, minimum - digits.size(), '0');
    pad(sign + std::string(prefix) + digits, how);
  }

  void write_real(const Value& value, const Directive& how) {
    const double real = value.real();
    const double magnitude = std::abs(real);
    const int precision = std::min(how.precision.value_or(6), 1000);
    std::string digits;
    switch (how.verb) {
      case 'v':
      case 'g':
      case 'G':
        if (how.sharp && !how.precision) {
          // Print all significant digits, but at least six.
          const auto all = static_cast<int>(std::isfinite(real) ? digits_of(real).digits.size() : 0);
          digits = fmt::format("{:#.{}g}", magnitude, std::max(all, 6));
          break;
        }
        digits = how.precision ? fmt::format(fmt::runtime(how.sharp ? "{:#.{}g}" : "{:.{}g}"), magnitude, precision)
                               : print_real(magnitude);
        break;
      case 'e':
      case 'E':
        digits = fmt::format("{:.{}e}", magnitude, precision);
        break;
      case 'f':
      case 'F':
        digits = fmt::format("{:.{}f}", magnitude, precision);
        break;
      case 'x':
        digits = fmt::format("{:a}", magnitude);
        // Pad the exponent to two digits.
        if (const auto sign = digits.find_last_of("+-"); sign != std::string::npos && digits.size() - sign < 3) {
          digits.insert(sign + 1, "0");
        }
        break;
      default:
        return write_bad(value, how);
    }
    if (std::isnan(real)) return pad(how.plus ? "+NaN" : "NaN", how);
    const auto sign = sign_of(std::signbit(real), how);
    if (std::isinf(real)) return pad((sign.empty() && how.verb == 'v' ? "+" : sign.empty() ? "+" : sign) + "Inf", how);
    if (how.verb == 'E' || how.verb == 'G') std::ranges::replace(digits, 'e', 'E');
    const auto width = static_cast<std::size_t>(how.width.value_or(0));
    if (how.zero && !how.minus && sign.size() + digits.size() < width) {
      digits.insert(0, width - sign.size() - digits.size(), '0');
    }
    pad(sign + digits, how);
  }

  std::string_view format_;
  std::span<const Value> values_;
  std::size_t limit_;
  std::size_t next_ = 0;
  bool reordered_ = false, good_index_ = true;
  std::string out_;
};

}  // namespace

std::string print_formatted(std::string_view format, std::span<const Value> values, std::size_t limit) {
  return Formatter(format, values, limit).run();
}

}  // namespace core::templates

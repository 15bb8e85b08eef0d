#include "core/template/print.hpp"

#include <utility>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "core/template/go_values.hpp"
#include "core/template/literal.hpp"

namespace core::templates {
namespace {

class Printer {
 public:
  Printer(std::string& out, std::size_t limit, Style style) : out_(out), limit_(limit), style_(style) {}

  void print(const Value& value, std::size_t depth) {
    if (out_.size() > limit_) return;
    if (depth > max_value_depth) {
      out_ += "...";
      return;
    }
    switch (value.kind()) {
      case Type::Kind::any:
        out_ += style_ == Style::source && depth > 0 ? "interface {}(nil)" : "<nil>";
        break;
      case Type::Kind::boolean:
        out_ += value.boolean() ? "true" : "false";
        break;
      case Type::Kind::integer:
        out_ += &value.type() == &types::go_duration && !is_source()
                    ? describe::duration_text(Duration{value.integer()})
                    : fmt::format("{}", value.integer());
        break;
      case Type::Kind::natural:
        out_ += is_source() ? fmt::format("{:#x}", value.natural()) : fmt::format("{}", value.natural());
        break;
      case Type::Kind::real:
        out_ += print_real(value.real());
        break;
      case Type::Kind::text:
        out_ += style_ == Style::source ? quote(value.text()) : value.text();
        break;
      case Type::Kind::list:
        print_list(value, depth);
        break;
      case Type::Kind::map:
        print_map(value, depth);
        break;
      case Type::Kind::record:
        print_record(value, depth);
        break;
      case Type::Kind::channel:
      case Type::Kind::scratch:
        out_ += value.type().name;
    }
  }

 private:
  bool is_source() const { return style_ == Style::source; }
  void begin(const Value& value, std::string_view plain) {
    out_ += is_source() ? std::string(value.type().name) + "{" : std::string(plain);
  }
  void separate(bool first) {
    if (!first) out_ += is_source() ? ", " : " ";
  }

  void print_list(const Value& value, std::size_t depth) {
    begin(value, "[");
    bool first = true;
    for (const auto& element : value.list()) {
      separate(std::exchange(first, false));
      print(element, depth + 1);
      if (out_.size() > limit_) return;
    }
    out_ += is_source() ? "}" : "]";
  }

  void print_map(const Value& value, std::size_t depth) {
    begin(value, "map[");
    bool first = true;
    for (const auto& [key, element] : value.map().entries) {
      separate(std::exchange(first, false));
      print(key, depth + 1);
      out_ += ':';
      print(element, depth + 1);
      if (out_.size() > limit_) return;
    }
    out_ += is_source() ? "}" : "]";
  }

  void print_record(const Value& value, std::size_t depth) {
    const auto& record = value.record();
    if (record.printed && !is_source()) {
      out_ += *record.printed;
      return;
    }
    begin(value, "{");
    bool first = true;
    for (const auto& [name, field] : record.fields) {
      separate(std::exchange(first, false));
      if (style_ != Style::plain) out_ += name + ":";
      print(field, depth + 1);
    }
    out_ += "}";
  }

  std::string& out_;
  std::size_t limit_;
  Style style_;
};

}  // namespace

void print(std::string& out, const Value& value, std::size_t limit, Style style) {
  Printer(out, limit, style).print(value, 0);
}

std::string print_all(std::span<const Value> values, std::size_t limit) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0 && !values[i].is_text() && !values[i - 1].is_text()) out += ' ';
    print(out, values[i], limit);
  }
  return out;
}

std::string print_line(std::span<const Value> values, std::size_t limit) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) out += ' ';
    print(out, values[i], limit);
  }
  return out += '\n';
}

}  // namespace core::templates

// The spew_* debugging functions, which print values with their types. Output meant for the agent's stdout is
// discarded.
#include <utility>

#include <fmt/format.h>

#include "core/template/function.hpp"
#include "core/template/print.hpp"

namespace core::templates {
namespace {

class Dumper {
 public:
  explicit Dumper(std::size_t limit) : limit_(limit) {}

  std::string run(Arguments values) {
    for (const auto& value : values) {
      dump(value, 0);
      out_ += '\n';
    }
    return std::move(out_);
  }

 private:
  static std::string capacity(const Value& value) {
    return value.is_list() ? fmt::format(" cap={}", value.list().size()) : "";
  }

  void dump(const Value& value, std::size_t depth) {
    if (out_.size() > limit_ || depth > max_value_depth) return;
    if (value.is_nil()) {
      out_ += "(interface {}) <nil>";
      return;
    }
    out_ += fmt::format("({}) ", value.type().name);
    const bool sized = length(value).value_or(0) > 0;
    if (sized) out_ += fmt::format("(len={}{}) ", *length(value), capacity(value));
    if (value.is_list()) {
      block(value.list(), depth, [&](const Value& element) { dump(element, depth + 1); });
    } else if (value.is_map()) {
      block(value.map().entries, depth, [&](const auto& entry) {
        dump(entry.first, depth + 1);
        out_ += ": ";
        dump(entry.second, depth + 1);
      });
    } else if (value.kind() == Type::Kind::record) {
      block(value.record().fields, depth, [&](const auto& field) {
        out_ += field.first + ": ";
        dump(field.second, depth + 1);
      });
    } else {
      print(out_, value, limit_, value.is_text() ? Style::source : Style::plain);
    }
  }

  template <typename Elements, typename Dump>
  void block(const Elements& elements, std::size_t depth, const Dump& dump_one) {
    out_ += "{\n";
    std::size_t left = elements.size();
    for (const auto& element : elements) {
      out_.append(depth + 1, ' ');
      dump_one(element);
      out_ += --left > 0 ? ",\n" : "\n";
      if (out_.size() > limit_) return;
    }
    out_.append(depth, ' ');
    out_ += '}';
  }

  std::size_t limit_;
  std::string out_;
};

Result nothing(Arguments, Context&) { return Value(""); }
Result dump(Arguments arguments, Context& context) { return Value(Dumper(context.room()).run(arguments)); }
Result print_like_spew(Arguments arguments, Context& context) {
  return Value(print_formatted(arguments[0].text(), arguments.subspan(1), context.room()));
}

/// Fails with `reason`. Used for the unsupported consul-template functions that run programs or write files on the
/// client's host.
template <const std::string_view& reason>
Result refused(Arguments, Context&) {
  return Fault(std::string(reason));
}
constexpr std::string_view no_programs = "templates cannot run programs in this version";
constexpr std::string_view no_writing = "templates cannot write additional files in this version";

}  // namespace

void add_debug_functions(Functions& out) {
  const auto* any = &types::any;
  const auto* text = &types::text;
  out["spew_dump"] = {{}, any, nothing};
  out["spew_printf"] = {{text}, any, nothing};
  out["spew_sdump"] = {{}, any, dump};
  out["spew_sprintf"] = {{text}, any, print_like_spew};
  out["plugin"] = {{text}, text, refused<no_programs>};
  out["writeToFile"] = {{text, text, text, text}, text, refused<no_writing>};
  // Implemented in the evaluator.
  out["executeTemplate"] = {{text}, any, nothing};
}

}  // namespace core::templates

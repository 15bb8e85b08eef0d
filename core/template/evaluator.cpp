#include "core/template/evaluator.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "core/template/elements.hpp"
#include "core/template/go_values.hpp"
#include "core/template/literal.hpp"
#include "core/template/print.hpp"
#include "core/template/records.hpp"
#include "core/template/text.hpp"

namespace core::templates {
namespace {

/// The type name for error messages. A value from an untyped container is reported as `interface {}`.
std::string_view type_name(const Value& value) { return value.is_boxed() ? types::any.name : value.type().name; }

bool may_be_nil(const Type& type) {
  return type.kind == Type::Kind::any || type.kind == Type::Kind::list || type.kind == Type::Kind::map;
}

class Evaluator {
 public:
  Evaluator(const Definitions& definitions, Context& context)
      : definitions_(definitions), context_(context), template_(context.request.name) {}

  std::expected<std::string, Error> run() {
    const auto main = definitions_.find(context_.request.name);
    variables_ = {{"$", context_.request.data}};
    walk(main->second, context_.request.data);
    if (failed()) return std::unexpected(*error_);
    return std::move(out_);
  }

 private:
  enum class Flow { next, break_, continue_ };
  using Part = std::variant<const Statement*, const Pipeline*, const Command*, const Operand*>;
  using Variables = std::vector<std::pair<std::string, Value>>;

  bool failed() const { return error_.has_value(); }

  /// Records the first failure, which ends the rendering. Loops and callers must check failed().
  Value fail(std::string_view words) {
    if (failed()) return {};
    const auto place = std::visit([](const auto* part) { return part->place; }, at_);
    const auto written = std::visit([](const auto* part) { return write(*part); }, at_);
    const auto before = context_.request.text.substr(0, place);
    const auto last = before.rfind('\n');
    const auto line = 1 + static_cast<std::size_t>(std::ranges::count(before, '\n'));
    const auto column = last == std::string_view::npos ? place : place - last - 1;
    const auto& name = context_.request.name;
    error_ = {Error::Stage::execute, line, column,
              fmt::format("template: {}:{}:{}: executing {} at <{}>: {}", name, line, column, quote(template_), written,
                          words)};
    // Functions report errors only as strings, so an exceeded budget is detected by its message.
    error_->is_over_budget = words.ends_with(Context::too_much().error());
    return {};
  }

  // Statements.

  Flow walk(const std::vector<Statement>& statements, const Value& dot) {
    if (++depth_ > context_.request.limits.depth) {
      fail(fmt::format("exceeded maximum template depth ({})", context_.request.limits.depth));
    }
    auto flow = Flow::next;
    for (const auto& statement : statements) {
      if (failed() || flow != Flow::next) break;
      flow = walk(statement, dot);
    }
    --depth_;
    return flow;
  }

  Flow walk(const Statement& statement, const Value& dot) {
    at_ = &statement;
    if (!context_.spend(1)) fail(Context::too_much().error());
    switch (statement.kind) {
      case Statement::Kind::text:
        write_out(statement.text);
        return Flow::next;
      case Statement::Kind::action: {
        const auto value = evaluate(statement.pipeline, dot);
        if (statement.pipeline.variables.empty()) write_value(statement, value);
        return Flow::next;
      }
      case Statement::Kind::break_:
        return Flow::break_;
      case Statement::Kind::continue_:
        return Flow::continue_;
      case Statement::Kind::if_:
      case Statement::Kind::with:
        return walk_branches(statement, dot);
      case Statement::Kind::range:
        return walk_range(statement, dot);
      case Statement::Kind::call:
        walk_call(statement, dot);
    }
    return Flow::next;
  }

  void write_out(std::string_view text) {
    if (failed()) return;
    if (out_.size() + text.size() > context_.request.limits.output) {
      fail(fmt::format("the output is larger than {} bytes", context_.request.limits.output));
    } else {
      out_ += text;
    }
  }

  void write_value(const Statement& statement, const Value& value) {
    if (failed()) return;
    at_ = &statement;
    if (value.is_nil()) return write_out(value.is_typed_nil() ? "<nil>" : "<no value>");
    if (value.is_text()) return write_out(value.text());
    if (value.kind() == Type::Kind::channel || value.kind() == Type::Kind::scratch) {
      fail(fmt::format("can't print {} of type {}", write(statement), value.type().name));
      return;
    }
    const auto limit = context_.request.limits.output;
    print(out_, value, limit);
    write_out("");
  }

  Flow walk_branches(const Statement& statement, const Value& dot) {
    const auto known = variables_.size();
    auto flow = Flow::next;
    bool taken = false;
    for (const auto& branch : statement.branches) {
      const auto value = evaluate(branch.pipeline, dot);
      if (failed()) break;
      taken = truth(value);
      if (!taken) continue;
      flow = walk(branch.body, statement.kind == Statement::Kind::with ? value : dot);
      break;
    }
    if (!taken && !failed()) flow = walk(statement.otherwise, dot);
    variables_.resize(std::min(known, variables_.size()));
    return flow;
  }

  Flow walk_range(const Statement& statement, const Value& dot) {
    const auto& branch = statement.branches[0];
    const auto& names = branch.pipeline.variables;
    const auto before = variables_.size();
    const auto value = evaluate(branch.pipeline, dot);
    if (failed()) return Flow::next;
    const bool is_number = value.kind() == Type::Kind::integer || value.kind() == Type::Kind::natural;
    if (is_number && names.size() > 1) {
      fail(fmt::format("can't use {} to iterate over more than one variable", print_all({&value, 1}, 100)));
      return Flow::next;
    }
    if (value.is_map() && !context_.spend(value.map().entries.size())) fail(Context::too_much().error());
    const auto known = variables_.size();
    bool any = false;
    const auto turn = [&](const Value& key, const Value& element) {
      any = true;
      if (names.size() > 1) set(names[0], key, known - 2, branch.pipeline.assigns);
      if (!names.empty()) set(names.back(), element, known - 1, branch.pipeline.assigns);
      if (!context_.spend(1)) fail(Context::too_much().error());
      const auto flow = failed() ? Flow::break_ : walk(branch.body, element);
      variables_.resize(std::min(known, variables_.size()));
      return !failed() && flow != Flow::break_;
    };
    auto flow = Flow::next;
    if (!each_element(value, turn)) {
      std::string words = "range can't iterate over ";
      print(words, value, 1000);
      fail(words);
    } else if (!any) {
      flow = walk(statement.otherwise, dot);
    }
    variables_.resize(std::min(before, variables_.size()));
    return flow;
  }

  /// Sets a variable. If `assigns` is true (the `=` form), sets the innermost variable called `name`. Otherwise sets
  /// the variable at index `place`.
  void set(const std::string& name, const Value& value, std::size_t place, bool assigns) {
    if (!assigns) {
      variables_[place].second = value;
      return;
    }
    const auto found = std::ranges::find(variables_.rbegin(), variables_.rend(), name, &Variables::value_type::first);
    if (found == variables_.rend()) {
      fail("undefined variable: " + name);
    } else {
      found->second = value;
    }
  }

  void walk_call(const Statement& statement, const Value& dot) {
    const auto found = definitions_.find(statement.text);
    if (found == definitions_.end()) {
      fail(fmt::format("template {} not defined", quote(statement.text)));
      return;
    }
    const auto value = evaluate(statement.pipeline, dot);
    if (!failed()) call_template(found->first, found->second, value);
  }

  void call_template(std::string_view name, const std::vector<Statement>& body, const Value& dot) {
    auto variables = std::exchange(variables_, Variables{{"$", dot}});
    const auto caller = std::exchange(template_, name);
    walk(body, dot);
    template_ = caller;
    variables_ = std::move(variables);
  }

  // Expressions.

  Value evaluate(const Pipeline& pipeline, const Value& dot) {
    if (pipeline.commands.empty()) return {};
    at_ = &pipeline;
    std::optional<Value> value;
    for (const auto& command : pipeline.commands) {
      value = evaluate(command, dot, value).boxed(false);
      if (failed()) return {};
    }
    for (const auto& name : pipeline.variables) {
      if (pipeline.assigns) {
        set(name, *value, 0, true);
      } else {
        variables_.emplace_back(name, *value);
      }
    }
    return *value;
  }

  Value evaluate(const Command& command, const Value& dot, const std::optional<Value>& piped) {
    const auto& first = command.operands[0];
    const std::span<const Operand> rest(command.operands.data() + 1, command.operands.size() - 1);
    if (!context_.spend(1)) return fail(Context::too_much().error());
    switch (first.kind) {
      case Operand::Kind::function:
        at_ = &first;
        return call(first.word, &command, rest, dot, piped);
      case Operand::Kind::field:
      case Operand::Kind::chain:
        return follow(first, dot, rest, piped);
      case Operand::Kind::variable:
        if (!first.fields.empty()) return follow(first, dot, rest, piped);
        break;
      default:
        break;
    }
    if (first.kind != Operand::Kind::nested) at_ = &first;
    if (!rest.empty() || piped) return fail("can't give argument to non-function " + write(first));
    if (first.kind == Operand::Kind::nil) return fail("nil is not a command");
    return evaluate(first, dot);
  }

  /// Evaluates an operand that has no arguments.
  Value evaluate(const Operand& operand, const Value& dot) {
    switch (operand.kind) {
      case Operand::Kind::dot:
        return dot;
      case Operand::Kind::nil:
        return {};
      case Operand::Kind::boolean:
      case Operand::Kind::text:
        return operand.literal;
      case Operand::Kind::number:
        return constant(operand);
      case Operand::Kind::function:
        at_ = &operand;
        return call(operand.word, &operand, {}, dot, std::nullopt);
      case Operand::Kind::nested: {
        if (++depth_ > context_.request.limits.depth) fail("the expression is nested too deeply");
        auto value = failed() ? Value() : evaluate(*operand.pipeline, dot);
        --depth_;
        return value;
      }
      case Operand::Kind::field:
      case Operand::Kind::variable:
      case Operand::Kind::chain:
        return follow(operand, dot, {}, std::nullopt);
    }
    return {};
  }

  /// Evaluates a numeric constant when the context requires no particular type.
  Value constant(const Operand& operand) {
    at_ = &operand;
    const auto& number = operand.number;
    if (number.is_real) return Value(*number.real);
    if (number.integer) return Value(*number.integer);
    return fail(operand.word + " overflows int");
  }

  /// Evaluates an operand's chain of field accesses. The last element may be a method, which is called with the
  /// arguments.
  Value follow(const Operand& operand, const Value& dot, std::span<const Operand> arguments,
               const std::optional<Value>& piped) {
    at_ = &operand;
    Value here = dot;
    if (operand.kind == Operand::Kind::variable) {
      const auto found =
          std::ranges::find(variables_.rbegin(), variables_.rend(), operand.word, &Variables::value_type::first);
      if (found == variables_.rend()) return fail("undefined variable: " + operand.word);
      here = found->second;
    } else if (operand.kind == Operand::Kind::chain) {
      if (operand.of->kind == Operand::Kind::nil) return fail("indirection through explicit nil in " + write(operand));
      here = evaluate(*operand.of, dot);
    }
    for (std::size_t i = 0; i < operand.fields.size() && !failed(); ++i) {
      const bool last = i + 1 == operand.fields.size();
      here = last ? field(operand, here, operand.fields[i], dot, arguments, piped)
                  : field(operand, here, operand.fields[i], dot, {}, std::nullopt);
    }
    return here;
  }

  Value field(const Operand& operand, const Value& from, const std::string& name, const Value& dot,
              std::span<const Operand> arguments, const std::optional<Value>& piped) {
    const auto missing = context_.request.missing_key;
    if (from.is_nil() && from.is_typed_nil()) return fail("nil pointer evaluating field " + name);
    if (from.is_nil() && !from.is_boxed()) {
      return missing == MissingKey::error ? fail("nil data; no entry for key " + quote(name)) : Value();
    }
    if (from.is_nil()) return fail(fmt::format("nil pointer evaluating interface {{}}.{}", name));
    const auto& methods = methods_of(from.type());
    if (const auto method = methods.find(name); method != methods.end()) {
      return call(name, method->second, &operand, arguments, dot, piped, &from);
    }
    const bool called = !arguments.empty() || piped;
    if (from.is_map()) {
      const auto& map = from.map();
      const auto method = std::ranges::find(map.methods, name, [](const auto& one) { return one.first; });
      if (method != map.methods.end()) return method->second;
      if (from.type().key->kind == Type::Kind::text || from.type().key->kind == Type::Kind::any) {
        if (called) return fail(name + " is not a method but has arguments");
        const bool is_any = from.type().element == &types::any;
        if (const auto* found = map.find(name)) return found->boxed(is_any);
        if (missing == MissingKey::error || &from.type() == &types::go_struct)
          return fail("map has no entry for key " + quote(name));
        return missing == MissingKey::zero ? Value::zero(*from.type().element).boxed(is_any) : Value();
      }
    }
    if (from.kind() == Type::Kind::record) {
      const auto& record = from.record();
      const auto method = std::ranges::find(record.methods, name, [](const auto& one) { return one.first; });
      if (method != record.methods.end()) return method->second;
      if (const auto* found = record.find(name)) {
        return called ? fail(name + " has arguments but cannot be invoked as function") : *found;
      }
    }
    return fail(fmt::format("can't evaluate field {} in type {}", name, type_name(from)));
  }

  // Calls.

  /// Evaluates an operand as an argument of the given type.
  Value argument(const Operand& operand, const Type& type, const Value& dot) {
    at_ = &operand;
    if (!context_.spend(1)) return fail(Context::too_much().error());
    if (operand.kind == Operand::Kind::nil) {
      return may_be_nil(type) ? Value::zero(type) : fail(fmt::format("cannot assign nil to {}", type.name));
    }
    const bool literal = operand.kind <= Operand::Kind::text && operand.kind != Operand::Kind::dot;
    if (!literal) return fitted(evaluate(operand, dot), type);
    const auto expected = [&](std::string_view what) {
      return fail(fmt::format("expected {}; found {}", what, operand.word));
    };
    const auto& number = operand.number;
    switch (type.kind) {
      case Type::Kind::any:
        return evaluate(operand, dot);
      case Type::Kind::boolean:
        return operand.kind == Operand::Kind::boolean ? operand.literal : expected("bool");
      case Type::Kind::text:
        return operand.kind == Operand::Kind::text ? operand.literal : expected("string");
      case Type::Kind::integer:
        return number.integer ? Value(*number.integer, type) : expected("integer");
      case Type::Kind::natural:
        return number.natural ? Value(*number.natural, type) : expected("unsigned integer");
      case Type::Kind::real:
        return number.real ? Value(*number.real) : expected("float");
      default:
        return fail(fmt::format("can't handle {} for arg of type {}", operand.word, type.name));
    }
  }

  Value fitted(Value value, const Type& type) {
    if (failed() || &type == &types::reflected) return value;
    if (value.is_nil() && (may_be_nil(type) || !value.is_boxed())) {
      return may_be_nil(type) ? Value::zero(type) : fail(fmt::format("invalid value; expected {}", type.name));
    }
    if (assignable(value.type(), type)) return value;
    return fail(
        fmt::format("wrong type for value; expected {}; got {}{}", type.name, value.type().name, item_hint(value)));
  }

  Value call(const std::string& name, Part whole, std::span<const Operand> arguments, const Value& dot,
             const std::optional<Value>& piped) {
    const auto& denied = context_.request.denied;
    if (std::ranges::any_of(denied, [&](const std::string& pattern) { return matches_pattern(name, pattern); })) {
      at_ = whole;
      return fail(fmt::format("error calling {}: function is disabled", name));
    }
    if (name == "and" || name == "or") return call_logic(name, arguments, dot, piped);
    const Functions& known = functions(context_.request);
    const auto found = known.find(name);
    if (found == known.end()) return fail(quote(name) + " is not a defined function");
    return call(name, found->second, whole, arguments, dot, piped, nullptr);
  }

  /// Evaluates `and` or `or`, stopping at the first argument that determines the result.
  Value call_logic(const std::string& name, std::span<const Operand> arguments, const Value& dot,
                   const std::optional<Value>& piped) {
    if (arguments.empty() && !piped)
      return fail(fmt::format("wrong number of args for {}: want at least 1 got 0", name));
    Value value;
    for (const auto& operand : arguments) {
      value = argument(operand, types::reflected, dot);
      if (failed() || truth(value) == (name == "or")) return value;
    }
    return piped ? *piped : value;
  }

  Value call(const std::string& name, const Function& function, Part whole, std::span<const Operand> arguments,
             const Value& dot, const std::optional<Value>& piped, const Value* receiver) {
    const auto fixed = function.parameters.size();
    const auto given = arguments.size() + (piped ? 1 : 0);
    if (function.rest && given < fixed) {
      return fail(fmt::format("wrong number of args for {}: want at least {} got {}", name, fixed, arguments.size()));
    }
    if (!function.rest && given != fixed) {
      return fail(fmt::format("wrong number of args for {}: want {} got {}", name, fixed, given));
    }
    const auto type_of = [&](std::size_t i) -> const Type& {
      return i < fixed ? *function.parameters[i] : *function.rest;
    };
    std::vector<Value> values;
    if (receiver) values.push_back(*receiver);
    for (std::size_t i = 0; i < arguments.size() && !failed(); ++i) {
      values.push_back(argument(arguments[i], type_of(i), dot));
    }
    if (piped && !failed()) values.push_back(fitted(*piped, type_of(arguments.size())));
    if (failed()) return {};
    auto result = name == "executeTemplate" ? execute(values)
                  : name == "call"          ? call_value(values, arguments)
                                            : function.call(values, context_);
    if (failed()) return {};
    if (result && result->is_text() && !context_.spend_bytes(result->text().size())) result = Context::too_much();
    if (result) return std::move(*result);
    at_ = whole;
    return fail(fmt::format("error calling {}: {}", name, result.error()));
  }

  /// Implements the `call` function. It always fails, because template values cannot be functions.
  static Result call_value(Arguments values, std::span<const Operand> operands) {
    if (values[0].is_nil()) return Fault("call of nil");
    return Fault(
        fmt::format("non-function {} of type {}", operands.empty() ? "" : write(operands[0]), values[0].type().name));
  }

  /// Implements executeTemplate, which returns a template's output as a value.
  Result execute(Arguments arguments) {
    if (arguments.size() > 2) {
      return Fault(
          fmt::format("executeTemplate: wrong number of arguments, expected 1 or 2, but got {}", arguments.size()));
    }
    const auto found = definitions_.find(arguments[0].text());
    if (found == definitions_.end()) {
      return Fault(fmt::format("template: no template {} associated with template {}", quote(arguments[0].text()),
                               quote(context_.request.name)));
    }
    auto outer = std::exchange(out_, {});
    call_template(found->first, found->second, arguments.size() == 2 ? arguments[1] : Value());
    return Value(std::exchange(out_, std::move(outer)));
  }

  const Definitions& definitions_;
  Context& context_;
  std::string_view template_;  // name of the template being executed
  Part at_;
  Variables variables_;  // variables in scope, innermost last; "$" is the template's argument
  std::size_t depth_ = 0;
  std::string out_;
  std::optional<Error> error_;
};

}  // namespace

std::expected<std::string, Error> evaluate(const Definitions& definitions, Context& context) {
  return Evaluator(definitions, context).run();
}

}  // namespace core::templates

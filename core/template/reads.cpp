#include "core/template/reads.hpp"

#include <algorithm>
#include <optional>
#include <span>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "core/template/parser.hpp"
#include "core/template/template.hpp"

namespace core::templates {
namespace {

// These fail on an empty list or on its length, and a template that fails kills its task.
constexpr std::string_view partial_functions[] = {"index",     "slice",     "divide",      "modulo",
                                                  "sprig_div", "sprig_mod", "sprig_slice", "sprig_fail"};
// With these, a task does not start until the value exists.
constexpr std::string_view awaiting_functions[] = {"nomadVar", "nomadVarListSafe", "key",    "safeLs",
                                                   "safeTree", "secret",           "pkiCert"};

// Parses "[TAG.]NAME[@PLACE][~NEAR][|FILTER]". Another region or datacenter is taken for this one.
ServiceQuery service_query_of(std::string_view text, bool in_consul) {
  ServiceQuery out{.in_consul = in_consul, .only_serving = in_consul || text.ends_with("|serving")};
  text = text.substr(0, text.find_first_of("?@~|"));
  const std::size_t dot = text.rfind('.');
  out.name = dot == std::string_view::npos ? text : text.substr(dot + 1);
  if (dot != std::string_view::npos) out.tag = text.substr(0, dot);
  return out;
}

class ReadsFinder {
 public:
  explicit ReadsFinder(const std::map<std::string, std::string>& environment) : environment_(environment) {}

  TemplateReads find_in(const Definitions& definitions) && {
    for (const auto& [name, statements] : definitions) visit(statements);
    for (const std::string& path : tested_variables_) out_.awaited_variables.erase(path);
    return std::move(out_);
  }

 private:
  void visit(const std::vector<Statement>& statements) {
    for (const Statement& statement : statements) {
      visit(statement.pipeline);
      for (const Statement::Branch& branch : statement.branches) {
        visit(branch.pipeline);
        visit(branch.body);
      }
      visit(statement.otherwise);
    }
  }

  void visit(const Pipeline& pipeline) {
    const std::span commands(pipeline.commands);
    for (std::size_t i = 0; i < commands.size(); ++i) {
      const std::span operands(commands[i].operands);
      if (!operands.empty() && operands.front().kind == Operand::Kind::function)
        note_call(operands.front().word, operands.subspan(1), commands.first(i));
      for (std::size_t k = 0; k < operands.size(); ++k) visit(operands[k], k > 0);
    }
  }

  void visit(const Operand& operand, bool is_argument) {
    if (operand.pipeline) visit(*operand.pipeline);
    if (operand.of) visit(*operand.of, true);
    if (is_argument && operand.kind == Operand::Kind::function) note_call(operand.word, {}, {});
  }

  // The result of the commands in `piped` is the call's last argument.
  void note_call(const std::string& function, std::span<const Operand> arguments, std::span<const Command> piped) {
    const auto first = [&] { return arguments.empty() ? value_of(piped) : value_of(arguments.front()); };
    const auto last = [&] {
      return piped.empty() && !arguments.empty() ? value_of(arguments.back()) : value_of(piped);
    };
    if (function == "nomadService") note_service(last(), false);
    if (function == "service" || function == "connect") note_service(first(), true);
    if (function == "nomadServices" || function == "services" || function == "nodes" || function == "node")
      out_.has_unknown_services = true;
    if (function == "nomadVar" || function == "nomadVarExists") note_variable(first(), out_.variables);
    if (function == "nomadVar") note_variable(first(), out_.awaited_variables);
    if (function == "nomadVarExists") note_variable(first(), tested_variables_);
    out_.may_fail_on_empty_list |= std::ranges::count(partial_functions, function) > 0;
    out_.functions.insert(function);
    if (std::ranges::count(awaiting_functions, function) > 0) {
      out_.reads_stored_values = true;
      const auto path = first();
      out_.awaited_values.insert(path ? fmt::format("{} \"{}\"", function, *path) : function);
    }
    if (function == "nomadVarList" || function == "nomadVarListSafe")
      note_variable(arguments.empty() && piped.empty() ? "" : first(), out_.variable_prefixes);
  }

  void note_service(const std::optional<std::string>& query, bool in_consul) {
    if (!query) out_.has_unknown_services = true;
    if (query && !query->empty()) out_.services.insert(service_query_of(*query, in_consul));
  }

  void note_variable(const std::optional<std::string>& path, std::set<std::string>& into) {
    if (path)
      into.insert(*path);
    else
      out_.has_unknown_variables = true;
  }

  bool is_constant(const Operand& operand) const {
    if (operand.kind == Operand::Kind::nested) return is_constant(operand.pipeline->commands);
    return operand.kind == Operand::Kind::text || operand.kind == Operand::Kind::number;
  }

  bool is_constant(std::span<const Command> commands) const {
    return std::ranges::all_of(commands, [&](const Command& command) {
      const std::span operands(command.operands);
      if (operands.empty()) return false;
      const std::string& word = operands.front().word;
      if (operands.front().kind != Operand::Kind::function)
        return operands.size() == 1 && is_constant(operands.front());
      if (word == "env")
        return operands.size() == 2 && operands[1].kind == Operand::Kind::text &&
               environment_.contains(std::string(operands[1].literal.text()));
      return (word == "print" || word == "printf" || word == "toLower") &&
             std::ranges::all_of(operands.subspan(1), [&](const auto& operand) { return is_constant(operand); });
    });
  }

  std::optional<std::string> value_of(const Operand& operand) const {
    const Command alone{.operands = {operand}};
    return value_of(std::span(&alone, 1));
  }

  std::optional<std::string> value_of(std::span<const Command> commands) const {
    if (commands.empty() || !is_constant(commands)) return std::nullopt;
    const Pipeline pipeline{.commands = {commands.begin(), commands.end()}};
    const std::string text = "{{ " + write(pipeline) + " }}";
    const auto outcome = render({.text = text, .environment = &environment_});
    const auto* const rendered = outcome ? std::get_if<Rendered>(&*outcome) : nullptr;
    return rendered == nullptr ? std::nullopt : std::optional(rendered->text);
  }

  const std::map<std::string, std::string>& environment_;
  TemplateReads out_;
  std::set<std::string> tested_variables_;
};

}  // namespace

bool TemplateReads::calls_any(std::string_view names) const {
  return std::ranges::any_of(base::split(names, " "), [&](std::string_view name) { return functions.contains(name); });
}

TemplateReads find_reads(std::string_view text, std::string_view left_delimiter, std::string_view right_delimiter,
                         const std::map<std::string, std::string>& environment) {
  const auto parsed = parse({.text = text,
                             .left_delimiter = left_delimiter.empty() ? "{{" : left_delimiter,
                             .right_delimiter = right_delimiter.empty() ? "}}" : right_delimiter,
                             .has_function = [](std::string_view) { return true; }});
  if (!parsed || text.empty()) return {.has_unknown_services = true, .has_unknown_variables = true};
  return ReadsFinder(environment).find_in(*parsed);
}

}  // namespace core::templates

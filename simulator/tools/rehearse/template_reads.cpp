#include "simulator/tools/rehearse/template_reads.hpp"

#include <algorithm>
#include <optional>
#include <span>

#include <fmt/format.h>

#include "core/template/parser.hpp"
#include "core/template/template.hpp"

namespace simulator::rehearse {
namespace {

namespace templates = core::templates;
using OperandKind = templates::Operand::Kind;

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

  TemplateReads find_in(const templates::Definitions& definitions) && {
    for (const auto& [name, statements] : definitions) visit(statements);
    for (const std::string& path : tested_variables_) out_.awaited_variables.erase(path);
    return std::move(out_);
  }

 private:
  void visit(const std::vector<templates::Statement>& statements) {
    for (const templates::Statement& statement : statements) {
      visit(statement.pipeline);
      for (const templates::Statement::Branch& branch : statement.branches) {
        visit(branch.pipeline);
        visit(branch.body);
      }
      visit(statement.otherwise);
    }
  }

  void visit(const templates::Pipeline& pipeline) {
    const std::span commands(pipeline.commands);
    for (std::size_t i = 0; i < commands.size(); ++i) {
      const std::span operands(commands[i].operands);
      if (!operands.empty() && operands.front().kind == OperandKind::function)
        note_call(operands.front().word, operands.subspan(1), commands.first(i));
      for (std::size_t k = 0; k < operands.size(); ++k) visit(operands[k], k > 0);
    }
  }

  void visit(const templates::Operand& operand, bool is_argument) {
    if (operand.pipeline) visit(*operand.pipeline);
    if (operand.of) visit(*operand.of, true);
    if (is_argument && operand.kind == OperandKind::function) note_call(operand.word, {}, {});
  }

  // The result of the commands in `piped` is the call's last argument.
  void note_call(const std::string& function, std::span<const templates::Operand> arguments,
                 std::span<const templates::Command> piped) {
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
    out_.reads_stored_values |= std::ranges::count(awaiting_functions, function) > 0;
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

  bool is_constant(const templates::Operand& operand) const {
    if (operand.kind == OperandKind::nested) return is_constant(operand.pipeline->commands);
    return operand.kind == OperandKind::text || operand.kind == OperandKind::number;
  }

  bool is_constant(std::span<const templates::Command> commands) const {
    return std::ranges::all_of(commands, [&](const templates::Command& command) {
      const std::span operands(command.operands);
      if (operands.empty()) return false;
      const std::string& word = operands.front().word;
      if (operands.front().kind != OperandKind::function) return operands.size() == 1 && is_constant(operands.front());
      if (word == "env")
        return operands.size() == 2 && operands[1].kind == OperandKind::text &&
               environment_.contains(std::string(operands[1].literal.text()));
      return (word == "print" || word == "printf" || word == "toLower") &&
             std::ranges::all_of(operands.subspan(1), [&](const auto& operand) { return is_constant(operand); });
    });
  }

  std::optional<std::string> value_of(const templates::Operand& operand) const {
    const templates::Command alone{.operands = {operand}};
    return value_of(std::span(&alone, 1));
  }

  std::optional<std::string> value_of(std::span<const templates::Command> commands) const {
    if (commands.empty() || !is_constant(commands)) return std::nullopt;
    const templates::Pipeline pipeline{.commands = {commands.begin(), commands.end()}};
    const std::string text = "{{ " + templates::write(pipeline) + " }}";
    const auto outcome = templates::render({.text = text, .environment = &environment_});
    const auto* const rendered = outcome ? std::get_if<templates::Rendered>(&*outcome) : nullptr;
    return rendered == nullptr ? std::nullopt : std::optional(rendered->text);
  }

  const std::map<std::string, std::string>& environment_;
  TemplateReads out_;
  std::set<std::string> tested_variables_;
};

}  // namespace

TemplateReads reads_of(const core::model::Template& written, const std::map<std::string, std::string>& environment) {
  const auto parsed =
      templates::parse({.text = written.embedded_tmpl,
                        .left_delimiter = written.left_delim.empty() ? "{{" : std::string_view(written.left_delim),
                        .right_delimiter = written.right_delim.empty() ? "}}" : std::string_view(written.right_delim),
                        .has_function = [](std::string_view) { return true; }});
  if (!parsed || written.embedded_tmpl.empty()) return {.has_unknown_services = true, .has_unknown_variables = true};
  return ReadsFinder(environment).find_in(*parsed);
}

}  // namespace simulator::rehearse

// Functions that read files, host addresses, and Nomad services and variables. Each call creates a dependency that is
// looked up in the Source.
#include <fmt/format.h>
#include <re2/re2.h>

#include "core/template/function.hpp"
#include "core/template/literal.hpp"
#include "core/template/records.hpp"
#include "core/template/sockaddr/address_template.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

Result file(Arguments arguments, Context& context) {
  const auto path = trim_space(arguments[0].text());
  if (arguments[0].text().empty()) return Value("");
  return context.read({.kind = Dependency::Kind::file, .function = "file", .subject = std::string(path)}, Value(""));
}

/// Returns a service query without its suffix `|serving`, which it notes in `wanted`.
std::string without_serving_filter(const std::string& text, Dependency& wanted) {
  constexpr std::string_view suffix = "|serving";
  wanted.only_serving = text.ends_with(suffix);
  return wanted.only_serving ? text.substr(0, text.size() - suffix.size()) : text;
}

std::string invalid_service_query(std::string_view label, const std::string& text) {
  return fmt::format("{}: invalid format: {}{}", label, quote(text),
                     text.contains('|') ? R"( (the only filter is "|serving", at the end))" : "");
}

/// Parses a service query of the form `[TAG.]NAME[@REGION][|serving]`.
std::expected<Dependency, std::string> service_of(const std::string& text) {
  Dependency out{.kind = Dependency::Kind::nomad_service, .function = "nomadService"};
  static const re2::RE2 form(R"((?:([\w=:.\-]+)\.)?([\w\-]+)(?:@([\w.\-]+))?)");
  if (!re2::RE2::FullMatch(without_serving_filter(text, out), form, &out.tag, &out.subject, &out.region)) {
    return Fault(invalid_service_query("nomad.service", text));
  }
  return out;
}

Result nomad_service(Arguments arguments, Context& context) {
  if (arguments.size() != 1 && arguments.size() != 3)
    return Fault("expected arguments <service> or <count> <key> <service>");
  const bool chooses = arguments.size() == 3;
  if (chooses && &arguments[0].type() != &types::integer) return Fault("expected integer for <count> argument");
  if (chooses && !arguments[1].is_text()) return Fault("expected string for <key> argument");
  if (!arguments.back().is_text()) return Fault("expected string for <service> argument");
  auto wanted = service_of(arguments.back().text());
  if (!wanted) return Fault(wanted.error());
  if (chooses) wanted->choose = fmt::format("{}|{}", arguments[0].integer(), arguments[1].text());
  return context.read(*wanted, Value::zero(types::services));
}

std::string joined(Arguments arguments) {
  std::string out;
  for (const auto& one : arguments) out += one.text();
  return out;
}

Result nomad_services(Arguments arguments, Context& context) {
  const auto text = joined(arguments);
  Dependency wanted{.kind = Dependency::Kind::nomad_services, .function = "nomadServices"};
  static const re2::RE2 form(R"((?:@([\w.\-]+))?)");
  if (!re2::RE2::FullMatch(without_serving_filter(text, wanted), form, &wanted.region))
    return Fault(invalid_service_query("nomad.services", text));
  return context.read(wanted, Value::zero(types::service_names));
}

/// Parses a variable query of the form `PATH@NAMESPACE.REGION`. The namespace and the region are optional.
std::expected<Dependency, std::string> variable_of(const std::string& text, Dependency::Kind kind, Context& context) {
  Dependency out{.kind = kind};
  const bool lists = kind == Dependency::Kind::nomad_variables;
  const std::string path(lists ? trim_space(text) : trim_any(trim_space(text), "/", true, true));
  static const re2::RE2 one(R"(/?([^@]+)(?:@([\w\-]+))?(?:\.([\w\-]+))?)");
  static const re2::RE2 many(R"(/?([^@]*)(?:@([\w\-]+|\*))?(?:\.([\w\-]+))?)");
  if (!path.empty() && !re2::RE2::FullMatch(path, lists ? many : one, &out.subject, &out.name_space, &out.region)) {
    return Fault(fmt::format("nomad.var.{}: invalid format: {}", lists ? "list" : "get", quote(path)));
  }
  if (out.name_space.empty()) out.name_space = context.request.name_space;
  return out;
}

Result nomad_variable(Arguments arguments, Context& context) {
  auto nothing = Value::zero(types::variable_items);
  if (arguments[0].text().empty()) return nothing;
  auto wanted = variable_of(arguments[0].text(), Dependency::Kind::nomad_variable, context);
  if (!wanted) return Fault(wanted.error());
  wanted->function = "nomadVar";
  auto found = context.find(*wanted);
  if (!found) return Fault(found.error());
  // If the variable does not exist, mark it as missing, so that rendering waits until it is created.
  if (*found && (*found)->is_nil()) context.note_missing(*wanted);
  return *found && !(*found)->is_nil() ? **found : nothing;
}

Result nomad_variable_exists(Arguments arguments, Context& context) {
  if (arguments[0].text().empty()) return Value(false);
  auto wanted = variable_of(arguments[0].text(), Dependency::Kind::nomad_variable, context);
  if (!wanted) return Fault(wanted.error());
  wanted->function = "nomadVarExists";
  wanted->may_be_absent = true;
  const auto found = context.find(*wanted);
  if (!found) return Fault(found.error());
  return Value(*found && !(*found)->is_nil());
}

/// Implements nomadVarList and nomadVarListSafe. nomadVarListSafe makes rendering wait until the list is non-empty.
template <bool safe>
Result nomad_variable_list(Arguments arguments, Context& context) {
  if (arguments.size() > 1) {
    return Fault("nomadVarList takes either a single \"prefix\" parameter or none for all available variables");
  }
  auto wanted = variable_of(joined(arguments), Dependency::Kind::nomad_variables, context);
  if (!wanted) return Fault(wanted.error());
  wanted->function = safe ? "nomadVarListSafe" : "nomadVarList";
  auto out = context.read(*wanted, Value::zero(types::variable_list));
  if (safe && out && !truth(*out)) context.note_missing(*wanted);
  return out;
}

Result sockaddr(Arguments arguments, Context& context) {
  std::string expression;
  for (const auto& one : arguments) expression += (expression.empty() ? "" : " ") + one.text();
  Result host = context.read({.kind = Dependency::Kind::addresses, .function = "sockaddr"}, Value(""));
  if (!host || host->is_text()) return host;
  return evaluate_addresses(expression, *host, context);
}

}  // namespace

void add_sources(Functions& out) {
  const auto* text = &types::text;
  out["file"] = {{text}, nullptr, file};
  out["nomadService"] = {{}, &types::any, nomad_service};
  out["nomadServices"] = {{}, text, nomad_services};
  out["nomadVar"] = {{text}, nullptr, nomad_variable};
  out["nomadVarExists"] = {{text}, nullptr, nomad_variable_exists};
  out["nomadVarList"] = {{}, text, nomad_variable_list<false>};
  out["nomadVarListSafe"] = {{}, text, nomad_variable_list<true>};
  out["sockaddr"] = {{}, text, sockaddr};
}

}  // namespace core::templates

// What is read from outside: each call becomes a dependency, and the source tells what is known of it.
#include <fmt/format.h>
#include <re2/re2.h>

#include "core/template/function.hpp"
#include "core/template/literal.hpp"
#include "core/template/records.hpp"
#include "core/template/text.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

Result read(const Dependency& wanted, Value otherwise, Context& context) {
  auto found = context.find(wanted);
  if (!found) return Fault(found.error());
  if (!*found || (*found)->is_nil()) return otherwise;
  return std::move(**found);
}

Result file(Arguments arguments, Context& context) {
  const auto path = trim_space(arguments[0].text());
  if (arguments[0].text().empty()) return Value("");
  return read({.kind = Dependency::Kind::file, .function = "file", .subject = std::string(path)}, Value(""), context);
}

/// `TAG.NAME@REGION`
std::expected<Dependency, std::string> service_of(const std::string& text) {
  Dependency out{.kind = Dependency::Kind::nomad_service, .function = "nomadService"};
  static const re2::RE2 form(R"((?:([\w=:.\-]+)\.)?([\w\-]+)(?:@([\w.\-]+))?)");
  if (!re2::RE2::FullMatch(text, form, &out.tag, &out.subject, &out.region)) {
    return Fault("nomad.service: invalid format: " + quote(text));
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
  return read(*wanted, Value::zero(types::services), context);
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
  if (!re2::RE2::FullMatch(text, form, &wanted.region)) return Fault("nomad.services: invalid format: " + quote(text));
  return read(wanted, Value::zero(types::service_names), context);
}

/// `PATH@NAMESPACE.REGION`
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
  // Without the variable there is nothing to render: the template waits for it.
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

/// The safe one waits until there are any.
template <bool safe>
Result nomad_variable_list(Arguments arguments, Context& context) {
  if (arguments.size() > 1) {
    return Fault("nomadVarList takes either a single \"prefix\" parameter or none for all available variables");
  }
  auto wanted = variable_of(joined(arguments), Dependency::Kind::nomad_variables, context);
  if (!wanted) return Fault(wanted.error());
  wanted->function = safe ? "nomadVarListSafe" : "nomadVarList";
  auto out = read(*wanted, Value::zero(types::variable_list), context);
  if (safe && out && !truth(*out)) context.note_missing(*wanted);
  return out;
}

Result sockaddr(Arguments arguments, Context& context) {
  std::string expression;
  for (const auto& one : arguments) expression += (expression.empty() ? "" : " ") + one.text();
  return read({.kind = Dependency::Kind::addresses, .function = "sockaddr", .subject = expression}, Value(""), context);
}

struct Named {
  std::string_view name;
  Dependency::Kind kind;
  const Type* value;  // of what is not there
  std::string_view service{};
};

/// The functions of Consul and of other outside services. Their arguments go to the source as they are.
constexpr Named others[] = {{"caLeaf", Dependency::Kind::consul, &types::any},
                            {"caRoots", Dependency::Kind::consul, &types::list},
                            {"connect", Dependency::Kind::consul, &types::list},
                            {"datacenters", Dependency::Kind::consul, &types::texts},
                            {"exportedServices", Dependency::Kind::consul, &types::list},
                            {"importedServices", Dependency::Kind::consul, &types::list},
                            {"key", Dependency::Kind::consul, &types::text},
                            {"keyExists", Dependency::Kind::consul, &types::boolean},
                            {"keyOrDefault", Dependency::Kind::consul, &types::text},
                            {"ls", Dependency::Kind::consul, &types::pairs},
                            {"node", Dependency::Kind::consul, &types::any},
                            {"nodes", Dependency::Kind::consul, &types::list},
                            {"partitions", Dependency::Kind::consul, &types::list},
                            {"peerings", Dependency::Kind::consul, &types::list},
                            {"pkiCert", Dependency::Kind::outside, &types::any, "Vault"},
                            {"safeLs", Dependency::Kind::consul, &types::pairs},
                            {"safeTree", Dependency::Kind::consul, &types::pairs},
                            {"secret", Dependency::Kind::outside, &types::any, "Vault"},
                            {"secrets", Dependency::Kind::outside, &types::texts, "Vault"},
                            {"service", Dependency::Kind::consul, &types::list},
                            {"services", Dependency::Kind::consul, &types::list},
                            {"tree", Dependency::Kind::consul, &types::pairs}};

template <std::size_t index>
Result other(Arguments arguments, Context& context) {
  constexpr auto row = others[index];
  Dependency wanted{.kind = row.kind, .function = std::string(row.name), .service = row.service};
  for (const auto& one : arguments) {
    if (one.is_text()) wanted.arguments.push_back(one.text());
  }
  return read(wanted, Value::zero(*row.value), context);
}

template <std::size_t... indexes>
void add_others(Functions& out, std::index_sequence<indexes...>) {
  ((out[std::string(others[indexes].name)] = {{}, &types::any, other<indexes>}), ...);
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
  add_others(out, std::make_index_sequence<std::size(others)>());
}

}  // namespace core::templates

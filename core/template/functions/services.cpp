// Consul and Vault functions. Each call creates a dependency, unless a required name or path is empty (for example,
// because a variable is unset).
#include <fmt/format.h>

#include "core/template/consul_records.hpp"
#include "core/template/function.hpp"
#include "core/template/records.hpp"

namespace core::templates {
namespace outside_functions {
namespace {

Dependency of_consul(std::string function, std::string argument) {
  Dependency out{.kind = Dependency::Kind::consul, .function = std::move(function)};
  if (!argument.empty()) out.arguments.push_back(std::move(argument));
  return out;
}

std::string all_of(Arguments arguments, std::string_view separator) {
  std::string out;
  for (const Value& one : arguments) out.append(&one == arguments.data() ? "" : separator).append(one.text());
  return out;
}

bool has_empty_name(Arguments arguments) { return arguments.empty() || arguments[0].text().empty(); }

Result key(Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return Value("");
  return context.read(of_consul("key", arguments[0].text()), Value(""));
}

Result key_exists(Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return Value(false);
  const Result found = context.read(of_consul("keyExists", arguments[0].text()), Value());
  return found ? Result(Value(!found->is_nil())) : found;
}

Result key_or_default(Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return arguments[1];
  const Result found = context.read(of_consul("keyOrDefault", arguments[0].text()), Value());
  return !found || truth(*found) ? found : Result(arguments[1]);
}

// Lists the KV pairs under a prefix. safeLs and safeTree make rendering wait until the list is non-empty.
Result pairs(const std::string& function, Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return Value::zero(types::pairs);
  const Dependency wanted = of_consul(function, arguments[0].text());
  Result out = context.read(wanted, Value::zero(types::pairs));
  if (out && !truth(*out) && function.starts_with("safe")) context.note_missing(wanted);
  return out;
}

Result instances(const char* function, Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return Value::zero(types::health_services);
  return context.read(of_consul(function, all_of(arguments, "|")), Value::zero(types::health_services));
}

// Looks up a Consul node by name. If no name is given, uses the local Consul agent's node.
Result node(Arguments arguments, Context& context) {
  std::string name = all_of(arguments, "");
  if (name.empty()) {
    Result own = context.read(of_consul("nodeName", ""), Value());
    if (!own || own->is_nil()) return own;
    name = own->text();
  }
  return context.read(of_consul("node", name), Value());
}

Result datacenters(Arguments arguments, Context& context) {
  if (arguments.size() > 1)
    return Fault(fmt::format("datacenters: wrong number of arguments, expected 0 or 1, but got {}", arguments.size()));
  return context.read(of_consul("datacenters", ""), Value::zero(types::texts));
}

Result listed(const char* function, Arguments arguments, Context& context) {
  return context.read(of_consul(function, all_of(arguments, "")), Value::zero(types::list));
}

Result leaf(Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return Value();
  return context.read(of_consul("caLeaf", arguments[0].text()), Value());
}

Result exported_services(Arguments arguments, Context& context) {
  if (arguments.size() > 1) return Fault("exportedServices: wrong number of arguments, expected 0 or 1");
  return listed("exportedServices", arguments, context);
}

Result imported_services(Arguments arguments, Context& context) {
  if (has_empty_name(arguments)) return Fault("importedServices: partition name is required");
  return listed("importedServices", arguments, context);
}

Result of_vault(const char* function, Arguments arguments, const Value& otherwise, Context& context) {
  if (arguments.empty()) return otherwise;
  Dependency wanted{.kind = Dependency::Kind::outside, .function = function, .service = "Vault"};
  for (const Value& one : arguments) wanted.arguments.push_back(one.text());
  return context.read(wanted, otherwise);
}

Result secrets(Arguments arguments, Context& context) {
  return of_vault("secrets", has_empty_name(arguments) ? Arguments() : arguments, Value::nil_of(types::texts), context);
}

}  // namespace
}  // namespace outside_functions

void add_services(Functions& out) {
  namespace own = outside_functions;
  const Type* const text = &types::text;
  out["key"] = {{text}, nullptr, own::key};
  out["keyExists"] = {{text}, nullptr, own::key_exists};
  out["keyOrDefault"] = {{text, text}, nullptr, own::key_or_default};
  out["ls"] = {{text}, nullptr, [](Arguments a, Context& c) { return own::pairs("ls", a, c); }};
  out["safeLs"] = {{text}, nullptr, [](Arguments a, Context& c) { return own::pairs("safeLs", a, c); }};
  out["tree"] = {{text}, nullptr, [](Arguments a, Context& c) { return own::pairs("tree", a, c); }};
  out["safeTree"] = {{text}, nullptr, [](Arguments a, Context& c) { return own::pairs("safeTree", a, c); }};
  out["service"] = {{}, text, [](Arguments a, Context& c) { return own::instances("service", a, c); }};
  out["connect"] = {{}, text, [](Arguments a, Context& c) { return own::instances("connect", a, c); }};
  out["services"] = {{}, text, [](Arguments a, Context& c) { return own::listed("services", a, c); }};
  out["nodes"] = {{}, text, [](Arguments a, Context& c) { return own::listed("nodes", a, c); }};
  out["node"] = {{}, text, own::node};
  out["datacenters"] = {{}, &types::boolean, own::datacenters};
  out["caRoots"] = {{}, text, [](Arguments, Context& c) { return own::listed("caRoots", {}, c); }};
  out["caLeaf"] = {{}, text, own::leaf};
  out["peerings"] = {{}, text, [](Arguments a, Context& c) { return own::listed("peerings", a, c); }};
  out["partitions"] = {{}, nullptr, [](Arguments a, Context& c) { return own::listed("partitions", a, c); }};
  out["exportedServices"] = {{}, text, own::exported_services};
  out["importedServices"] = {{text}, nullptr, own::imported_services};
  out["secret"] = {{}, text, [](Arguments a, Context& c) { return own::of_vault("secret", a, Value(), c); }};
  out["pkiCert"] = {{}, text, [](Arguments a, Context& c) { return own::of_vault("pkiCert", a, Value(), c); }};
  out["secrets"] = {{text}, nullptr, own::secrets};
}

}  // namespace core::templates

#include "core/template/sockaddr/address_template.hpp"

#include <algorithm>
#include <utility>

#include "core/template/function.hpp"
#include "core/template/text.hpp"

namespace core::templates {
namespace sockaddr_functions {
namespace {

using Chosen = std::expected<Interfaces, std::string>;

constexpr Type one_type{Type::Kind::record, "sockaddr.IfAddr"};
constexpr Type list_type{Type::Kind::list, "sockaddr.IfAddrs", &one_type};

Result packed(const Chosen& chosen) {
  if (!chosen) return Fault(chosen.error());
  std::vector<Value> out;
  for (const InterfaceAddress& one : *chosen)
    out.emplace_back(one_type, Record{.fields = {{"SockAddr", Value(one.subnet().text())},
                                                 {"Name", Value(one.interface)},
                                                 {"Flags", Value(one.flags)},
                                                 {"Default", Value(one.has_default_route)}}});
  return Value(list_type, std::move(out));
}

Interfaces unpacked(const Value& value) {
  Interfaces out;
  for (const Value& one : value.is_list() ? value.list() : std::vector{value}) {
    const Record& record = one.record();
    const auto subnet = base::Subnet::parse(record.find("SockAddr")->text()).value_or(base::Subnet{});
    out.push_back({record.find("Name")->text(), subnet.address, subnet.prefix, record.find("Flags")->text(),
                   record.find("Default")->boolean()});
  }
  return out;
}

// In an address template, dot is the list of all interfaces.
Interfaces of_host(const Context& context) { return unpacked(context.request.data); }

Result joined(const Interfaces& all, std::string_view attribute, std::string_view separator, bool only_first) {
  std::string out;
  for (const InterfaceAddress& one : all) {
    const auto text = interface_attribute(one, attribute);
    if (!text) return Fault(text.error());
    out.append(&one == all.data() ? "" : separator).append(*text);
    if (only_first) break;
  }
  return Value(std::move(out));
}

template <bool is_private>
Result routable(Arguments, Context& context) {
  return packed(routable_interfaces(of_host(context), is_private));
}

template <bool is_private, bool only_first>
Result routable_ips(Arguments, Context& context) {
  const Interfaces found = routable_interfaces(of_host(context), is_private);
  return joined(only_first ? found : *sort_interfaces(found, "type,size"), "address", " ", only_first);
}

template <bool only_first>
Result interface_ips(Arguments arguments, Context& context) {
  Chosen found = select_interfaces(of_host(context), "name", arguments[0].text(), true);
  if (!found) return Fault(found.error());
  if (only_first) found = select_interfaces(*found, "flag", "forwardable", true);
  return joined(*sort_interfaces(*found, "type,size"), "address", " ", only_first);
}

Result default_interfaces(Arguments, Context& context) {
  Interfaces all = of_host(context);
  std::erase_if(all, [](const InterfaceAddress& one) { return !one.has_default_route; });
  return packed(all);
}

template <bool wanted>
Result selected(Arguments arguments, Context&) {
  return packed(select_interfaces(unpacked(arguments[2]), arguments[0].text(), arguments[1].text(), wanted));
}

Result attribute_of_first(Arguments arguments, Context&) {
  if (&arguments[1].type() != &one_type && &arguments[1].type() != &list_type)
    return Fault("expected an interface address or a list of them, got " + std::string(arguments[1].type().name));
  return joined(unpacked(arguments[1]), arguments[0].text(), "", true);
}

Result limited(Arguments arguments, Context&) {
  Interfaces all = unpacked(arguments[1]);
  all.resize(static_cast<std::size_t>(std::clamp<std::int64_t>(arguments[0].integer(), 0, std::ssize(all))));
  return packed(all);
}

Result from_offset(Arguments arguments, Context&) {
  const Interfaces all = unpacked(arguments[1]);
  const std::int64_t offset = arguments[0].integer();
  if (offset > std::ssize(all) || offset < -std::ssize(all))
    return Fault("offset out of range: there are only " + std::to_string(all.size()) + " addresses");
  return packed(Interfaces((offset < 0 ? all.end() : all.begin()) + offset, all.end()));
}

Result without_repeats(Arguments arguments, Context&) {
  Interfaces out;
  std::string last;
  for (const InterfaceAddress& one : unpacked(arguments[1])) {
    const auto text = interface_attribute(one, arguments[0].text());
    if (!text) return Fault(text.error());
    if (std::exchange(last, *text) != *text) out.push_back(one);
  }
  return packed(out);
}

Result computed(Arguments arguments, Context&) {
  Interfaces all = unpacked(arguments[2]);
  for (InterfaceAddress& one : all) {
    const auto next = interface_math(one, arguments[0].text(), arguments[1].text());
    if (!next) return Fault(next.error());
    one = *next;
  }
  return packed(all);
}

Functions table() {
  const Type* const text = &types::text;
  Functions out;
  add_go_functions(out);
  add_comparisons(out);
  out["GetAllInterfaces"] = {.call = [](Arguments, Context& context) -> Result { return context.request.data; }};
  out["GetDefaultInterfaces"] = {.call = default_interfaces};
  out["GetPrivateInterfaces"] = {.call = routable<true>};
  out["GetPublicInterfaces"] = {.call = routable<false>};
  out["GetPrivateIP"] = {.call = routable_ips<true, true>};
  out["GetPrivateIPs"] = {.call = routable_ips<true, false>};
  out["GetPublicIP"] = {.call = routable_ips<false, true>};
  out["GetPublicIPs"] = {.call = routable_ips<false, false>};
  out["GetInterfaceIP"] = {{text}, nullptr, interface_ips<true>};
  out["GetInterfaceIPs"] = {{text}, nullptr, interface_ips<false>};
  out["include"] = {{text, text, &list_type}, nullptr, selected<true>};
  out["exclude"] = {{text, text, &list_type}, nullptr, selected<false>};
  out["attr"] = {{text, &types::any}, nullptr, attribute_of_first};
  out["limit"] = {{&types::integer, &list_type}, nullptr, limited};
  out["offset"] = {{&types::integer, &list_type}, nullptr, from_offset};
  out["unique"] = {{text, &list_type}, nullptr, without_repeats};
  out["math"] = {{text, text, &list_type}, nullptr, computed};
  out["sort"] = {{text, &list_type}, nullptr, [](Arguments given, Context&) {
                   return packed(sort_interfaces(unpacked(given[1]), given[0].text()));
                 }};
  out["join"] = {{text, text, &list_type}, nullptr, [](Arguments given, Context&) {
                   return joined(unpacked(given[2]), given[0].text(), given[1].text(), false);
                 }};
  return out;
}

const Functions& all() {
  static const Functions made = table();
  return made;
}

auto render_for(std::string_view text, const Interfaces& host) {
  return render({.text = text, .name = "address", .data = *packed(host), .functions = &all()});
}

}  // namespace
}  // namespace sockaddr_functions

std::expected<std::string, std::string> render_address_template(std::string_view text, const Interfaces& host) {
  const auto outcome = sockaddr_functions::render_for(text, host);
  if (!outcome) return std::unexpected(outcome.error().message);
  return std::string(trim_any(std::get<Rendered>(*outcome).text, " \t\r\n", true, true));
}

std::string check_address_template(std::string_view text) {
  const auto outcome = sockaddr_functions::render_for(text, {});
  return !outcome && outcome.error().stage == Error::Stage::parse ? outcome.error().message : "";
}

Value interfaces_value(const Interfaces& host) { return *sockaddr_functions::packed(host); }

// Each function in the expression may parse networks or a regular expression once per address. Each step therefore
// costs more for a longer expression and for a host with more addresses.
Result evaluate_addresses(std::string_view expression, const Value& host, Context& outer) {
  const std::uint64_t weight = (100 + expression.size()) * (1 + host.list().size());
  const std::string text = "{{ " + std::string(expression) + " }}";
  if (!outer.spend(text.size())) return Context::too_much();
  std::uint64_t steps = 0;
  auto outcome = render({.text = text,
                         .name = "sockaddr.Parse",
                         .missing_key = MissingKey::error,
                         .data = host,
                         .limits = {.output = outer.room(), .steps = outer.steps_left() / weight},
                         .functions = &sockaddr_functions::all(),
                         .steps_taken = &steps});
  outer.spend(steps * weight);
  if (!outcome) return Fault(outcome.error().message);
  return Value(std::move(std::get<Rendered>(*outcome).text));
}

}  // namespace core::templates

#include "core/client/network/cni.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/client/network/transparent_proxy.hpp"
#include "core/describe/loose_json.hpp"
#include "core/hcl/utf8.hpp"

namespace core::client {
namespace {

namespace json = boost::json;

constexpr Duration plugin_timeout = 1min;
constexpr std::uint64_t max_plugin_output = 256 * 1024;
constexpr const char* interface_name = "eth0";
constexpr std::string_view newest_specification = "1.1.0";

struct CommandName {
  const char* for_plugins;
  const char* in_errors;
};
CommandName name_of_command(CniCommand command) {
  if (command == CniCommand::check) return {"CHECK", "check"};
  return command == CniCommand::add ? CommandName{"ADD", "add"} : CommandName{"DEL", "delete"};
}

std::array<unsigned, 3> version_numbers(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  std::array<unsigned, 3> out{};
  for (unsigned& number : out) {
    std::from_chars(version.data(), version.data() + version.size(), number);
    version = version.contains('.') ? version.substr(version.find('.') + 1) : "";
  }
  return out;
}

std::optional<json::object> parse_object(std::string_view text) {
  json::value value = describe::parse_or_null(text);
  if (!value.is_object()) return std::nullopt;
  return std::move(value.get_object());
}

// Formats CNI_ARGS, such as "IgnoreUnknown=true;IP=10.0.0.7".
std::string joined(std::map<std::string, std::string> args, const std::string& network_namespace) {
  if (const auto own = args.find(consul_cni_argument); own != args.end())
    if (auto settings = parse_object(own->second)) {
      (*settings)["NetNS"] = network_namespace;
      own->second = json::serialize(*settings);
    }
  args.try_emplace("IgnoreUnknown", "true");  // plugins must ignore arguments meant for other plugins
  std::string out;
  for (const auto& [name, value] : args) out += fmt::format("{}{}={}", out.empty() ? "" : ";", name, value);
  return out;
}

std::string input(CniCommand command, const CniNetwork& network, std::size_t plugin, const CniAttachment& attachment) {
  json::object config = network.plugins[plugin];
  config["name"] = network.name;
  config["cniVersion"] = network.version;
  const json::value* const maps_ports =
      describe::LooseJson(config, "capabilities").object().if_contains("portMappings");
  json::array ports = attachment.port_mappings;
  // On DEL, the portmap plugin removes all of the allocation's port mappings, but does nothing if the list is empty.
  // Pass a dummy port to make it clean up.
  if (ports.empty() && command == CniCommand::del)
    ports.push_back({{"hostPort", 1}, {"containerPort", 1}, {"protocol", "tcp"}});
  if (maps_ports != nullptr && maps_ports->is_bool() && maps_ports->get_bool() && !ports.empty())
    config["runtimeConfig"] = {{"portMappings", std::move(ports)}};
  if (auto result = parse_object(attachment.result)) config["prevResult"] = std::move(*result);
  return json::serialize(config);
}

struct Interface {
  std::string name;
  bool in_namespace = false;
  std::vector<std::string> addresses;
};

std::vector<Interface> interfaces_of(const json::object& result) {
  std::vector<Interface> out;
  for (const json::value& one : describe::LooseJson(result, "interfaces").items())
    if (one.is_object())
      out.push_back({describe::LooseJson(one, "name").text(), !describe::LooseJson(one, "sandbox").text().empty(), {}});
  // Before version 0.3.0, a result lists no interfaces and has one address per family.
  for (const char* const family : {"ip4", "ip6"}) {
    const json::value* const old = result.if_contains(family);
    if (old == nullptr || !old->is_object()) continue;
    if (out.empty()) out.push_back({interface_name, true, {}});
    const std::string address = describe::LooseJson(old->get_object(), "ip").text();
    out.back().addresses.push_back(address.substr(0, address.find('/')));
  }
  for (const json::value& one : describe::LooseJson(result, "ips").items()) {
    if (!one.is_object()) continue;
    const std::string address = describe::LooseJson(one.get_object(), "address").text();
    const json::value* const at = one.get_object().if_contains("interface");
    const std::size_t index = at != nullptr && at->is_int64() && at->get_int64() >= 0
                                  ? static_cast<std::size_t>(at->get_int64())
                                  : out.size();
    if (index >= out.size()) {
      // The result does not specify an interface, so assume the requested one.
      const auto made = std::ranges::find(out, interface_name, &Interface::name);
      (made == out.end() ? out.emplace_back(Interface{interface_name, true, {}}) : *made)
          .addresses.push_back(address.substr(0, address.find('/')));
    } else {
      out[index].addresses.push_back(address.substr(0, address.find('/')));
    }
  }
  return out;
}

}  // namespace

bool is_version_from(std::string_view version, std::string_view least) {
  return version_numbers(version) >= version_numbers(least);
}

std::string CniNetwork::type(std::size_t plugin) const { return describe::LooseJson(plugins[plugin], "type").text(); }

std::expected<CniNetwork, std::string> parse_cni_network(std::string_view text) {
  const auto decoded = hcl::decode_file(std::string(text));
  if (!decoded) return std::unexpected(decoded.error().text());
  auto object = parse_object(*decoded);
  if (!object) return std::unexpected("the CNI configuration is not a JSON object");
  CniNetwork network{.name = describe::LooseJson(*object, "name").text(),
                     .version = describe::LooseJson(*object, "cniVersion").text(),
                     .plugins = {}};
  for (const std::string& offered : describe::LooseJson(*object, "cniVersions").texts())
    if (is_version_from(newest_specification, offered) && is_version_from(offered, network.version))
      network.version = offered;
  if (network.version.empty()) network.version = "0.1.0";  // the default in the specification
  network.can_check =
      is_version_from(network.version, "0.4.0") && !describe::LooseJson(*object, "disableCheck").is_true();
  if (network.name.empty()) return std::unexpected("the CNI configuration has no name");
  if (const json::value* const plugins = object->if_contains("plugins")) {
    if (!plugins->is_array()) return std::unexpected("\"plugins\" must be a list");
    for (const json::value& plugin : plugins->get_array())
      if (plugin.is_object()) network.plugins.push_back(plugin.get_object());
  } else {
    network.plugins.push_back(std::move(*object));
  }
  if (network.plugins.empty()) return std::unexpected("the CNI configuration has no plugins");
  for (const json::object& plugin : network.plugins)
    if (const std::string type = describe::LooseJson(plugin, "type").text();
        type.empty() || type.find('/') != std::string::npos)
      return std::unexpected("a plugin's \"type\" must be the name of its executable, without a path");
  return network;
}

std::string bridge_network(const BridgeSettings& bridge) {
  // Address assignments are stored under /var/run, so a reboot discards them along with the namespaces.
  // Do not brace-initialize a JSON array from another array: compilers disagree on whether that copies or nests it.
  json::array ranges;
  ranges.emplace_back(json::array{json::object{{"subnet", bridge.subnet}}});
  json::array routes;
  routes.emplace_back(json::object{{"dst", "0.0.0.0/0"}});
  if (!bridge.subnet_ipv6.empty()) {
    ranges.emplace_back(json::array{json::object{{"subnet", bridge.subnet_ipv6}}});
    routes.emplace_back(json::object{{"dst", "::/0"}});
  }
  const json::object addresses{
      {"type", "host-local"}, {"dataDir", "/var/run/cni"}, {"ranges", ranges}, {"routes", routes}};
  json::array plugins;
  plugins.push_back(json::object{{"type", "loopback"}});
  plugins.push_back(json::object{{"type", "bridge"},
                                 {"bridge", bridge.name},
                                 {"ipMasq", true},
                                 {"isGateway", true},
                                 {"forceAddress", true},
                                 {"hairpinMode", bridge.hairpin_mode},
                                 {"ipam", addresses}});
  plugins.push_back(
      json::object{{"type", "firewall"}, {"backend", "iptables"}, {"iptablesAdminChainName", admin_chain}});
  plugins.push_back(
      json::object{{"type", "portmap"}, {"capabilities", json::object{{"portMappings", true}}}, {"snat", true}});
  return json::serialize(json::object{{"cniVersion", "0.4.0"}, {"name", "nomad"}, {"plugins", std::move(plugins)}});
}

world::RunProgram cni_call(CniCommand command, const CniNetwork& network, std::size_t plugin,
                           const CniAttachment& attachment, const std::string& path, const std::string& search_path) {
  return {.token = {},
          .argv = {path},
          .env = {{"CNI_COMMAND", name_of_command(command).for_plugins},
                  {"CNI_CONTAINERID", attachment.alloc_id},
                  {"CNI_NETNS", attachment.network_namespace},
                  {"CNI_IFNAME", interface_name},
                  {"CNI_ARGS", joined(attachment.args, attachment.network_namespace)},
                  {"CNI_PATH", search_path}},
          .input = input(command, network, plugin, attachment),
          .inside = {},
          .timeout = plugin_timeout,
          .output_limit = max_plugin_output,
          .inherits_env = true};
}

std::expected<std::string, std::string> cni_answer(CniCommand command, const std::string& type,
                                                   const world::ProgramRan& ran) {
  const auto failed = [&](std::string why) {
    return std::unexpected(
        fmt::format("plugin type=\"{}\" failed ({}): {}", type, name_of_command(command).in_errors, why));
  };
  if (!ran.error.empty()) return failed(ran.error);
  const auto said = parse_object(ran.output);
  if (ran.exit_code == 0) {
    if (command == CniCommand::add && !said) return failed("the plugin's output is not a JSON object");
    return ran.output;
  }
  if (!said) return failed(ran.errors.empty() ? fmt::format("exit status {}", ran.exit_code) : ran.errors);
  const std::string details = describe::LooseJson(*said, "details").text();
  return failed(describe::LooseJson(*said, "msg").text() + (details.empty() ? "" : "; " + details));
}

std::string with_name_server(std::string_view result, const std::string& address) {
  json::object out = parse_object(result).value_or(json::object{});
  json::value& dns = out["dns"];
  (dns.is_object() ? dns.get_object() : dns.emplace_object())["nameservers"].emplace_array().emplace_back(address);
  return json::serialize(out);
}

// Uses the first interface, by name, that is inside the namespace and has an address. Falls back to the first interface
// outside the namespace that has one.
std::expected<model::AllocNetworkStatus, std::string> cni_status(std::string_view result) {
  const auto object = parse_object(result);
  std::vector<Interface> interfaces = object ? interfaces_of(*object) : std::vector<Interface>{};
  if (interfaces.empty()) return std::unexpected("failed to configure network: no interfaces found");
  std::ranges::stable_sort(interfaces, {}, &Interface::name);
  std::ranges::stable_partition(interfaces, &Interface::in_namespace);
  model::AllocNetworkStatus status;
  for (const Interface& one : interfaces) {
    for (const std::string& address : one.addresses) {
      std::string& into = address.find(':') == std::string::npos ? status.address : status.address_ipv6;
      if (into.empty()) into = address;
    }
    // As in Nomad, fall back to the IPv6 address if there is no IPv4 address.
    if (status.address.empty()) status.address = status.address_ipv6;
    if (status.address.empty()) continue;
    status.interface_name = one.name;
    break;
  }
  if (status.address.empty()) return std::unexpected("failed to configure network: no interface with an address");
  const json::value* const dns = object->if_contains("dns");
  if (dns == nullptr || !dns->is_object()) return status;
  model::DnsConfig told{describe::LooseJson(dns->get_object(), "nameservers").texts(),
                        describe::LooseJson(dns->get_object(), "search").texts(),
                        describe::LooseJson(dns->get_object(), "options").texts()};
  if (!told.servers.empty()) status.dns = std::move(told);
  return status;
}

}  // namespace core::client

// Implements the Container Network Interface (www.cni.dev/docs/spec): network configurations and the plugin protocol.
// Plugins are called in order, each with the result of the previous one. Teardown calls them in reverse order.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "core/client/client.hpp"
#include "core/model/allocation.hpp"
#include "core/world/work.hpp"

namespace core::client {

struct CniNetwork {
  std::string name;
  std::string version;
  std::vector<boost::json::object> plugins;
  bool can_check = false;  // the CNI version supports CHECK and the configuration does not disable it

  std::string type(std::size_t plugin) const;  // the plugin's executable name, such as "bridge"
};
/// Parses a CNI configuration file with a list of plugins (.conflist) or a single plugin (.conf).
std::expected<CniNetwork, std::string> parse_cni_network(std::string_view text);

/// Returns the CNI configuration for network mode `bridge`.
std::string bridge_network(const BridgeSettings& bridge);
/// The iptables chain for operator rules, which are evaluated before the plugins' rules.
inline constexpr const char* admin_chain = "NOMAD-ADMIN";

/// Returns true if `version` (such as "v1.3.0" or "0.4.0") is equal to or newer than `least`.
bool is_version_from(std::string_view version, std::string_view least);

/// The allocation-specific arguments of a CNI call.
struct CniAttachment {
  std::string alloc_id;
  std::string network_namespace;            // path of the namespace
  boost::json::array port_mappings;         // for plugins with the portMappings capability
  std::map<std::string, std::string> args;  // CNI arguments from the job
  std::string result;  // the previous plugin's result; for CHECK and DEL, the final result. May be empty
};
enum class CniCommand { add, check, del };
/// Builds the call of one plugin. `path` is its executable, and `search_path` is where it finds IPAM plugins.
world::RunProgram cni_call(CniCommand command, const CniNetwork& network, std::size_t plugin,
                           const CniAttachment& attachment, const std::string& path, const std::string& search_path);
/// Returns the plugin's result, or an error worded as in Nomad.
std::expected<std::string, std::string> cni_answer(CniCommand command, const std::string& type,
                                                   const world::ProgramRan& ran);

/// Returns a plugin result with its name servers replaced by `address`.
std::string with_name_server(std::string_view result, const std::string& address);
/// Extracts the allocation's network status from the last plugin's result.
std::expected<model::AllocNetworkStatus, std::string> cni_status(std::string_view result);

}  // namespace core::client

// The Container Network Interface (www.cni.dev/docs/spec): how a network is described, and what is said to the programs
// that make it. Its plugins are called one after another, each with the result of the one before it; to remove what
// they have made, in the reverse order.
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
  bool can_check = false;  // its version has the command CHECK, and it does not turn that off

  std::string type(std::size_t plugin) const;  // "bridge": the name of its program
};
/// A file of such a network: a list of plugins (.conflist) or a single one (.conf).
std::expected<CniNetwork, std::string> parse_cni_network(std::string_view text);

/// The network of mode `bridge`, in the same words.
std::string bridge_network(const BridgeSettings& bridge);
/// The chain that an operator may add rules to; they come before those of the plugins.
inline constexpr const char* admin_chain = "NOMAD-ADMIN";

/// Whether `version` ("v1.3.0", "0.4.0") is `least` or later.
bool is_version_from(std::string_view version, std::string_view least);

/// Whom a network is made for, or taken from.
struct CniAttachment {
  std::string alloc_id;
  std::string network_namespace;            // a path
  boost::json::array port_mappings;         // for plugins that say they can do that
  std::map<std::string, std::string> args;  // the job's own for the plugins
  std::string result;                       // of the plugin before; to check or remove: of the last one. May be empty
};
enum class CniCommand { add, check, del };
/// The call of one plugin; `path` is its file, `search_path` where it finds others (that give out addresses).
world::RunProgram cni_call(CniCommand command, const CniNetwork& network, std::size_t plugin,
                           const CniAttachment& attachment, const std::string& path, const std::string& search_path);
/// What it answered, or why it failed, in the words that Nomad has for it.
std::expected<std::string, std::string> cni_answer(CniCommand command, const std::string& type,
                                                   const world::ProgramRan& ran);

/// The result of a plugin, with this name server in place of those that it names.
std::string with_name_server(std::string_view result, const std::string& address);
/// Where an allocation is reached, by the result of the last plugin.
std::expected<model::AllocNetworkStatus, std::string> cni_status(std::string_view result);

}  // namespace core::client

#include "core/client/network/cni_host.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/format.h>
#include <utility>

#include "core/base/backoff.hpp"
#include "core/base/text.hpp"
#include "core/client/node/node.hpp"
#include "core/client/node/node_networks.hpp"

namespace core::client {
namespace {

constexpr const char* probe_name = "cni";
// The upstream install directory of the plugins, followed by the Debian and Fedora directories.
constexpr std::string_view default_plugin_dir = "/opt/cni/bin";
constexpr std::array distribution_folders{"/usr/lib/cni", "/usr/libexec/cni"};
constexpr std::string_view system_programs = "/usr/sbin:/sbin";
constexpr std::array bridge_plugins{"bridge", "firewall", "host-local", "loopback", "portmap"};

// A plugin prints its version when it is run without arguments. All run at once, so that a slow one delays no other.
constexpr const char* probe_script = R"sh(PATH="$PATH:/usr/sbin:/sbin"
command -v iptables >/dev/null && echo "has iptables"
for folder; do
  for file in "$folder"/*; do
    [ -f "$file" ] && [ -x "$file" ] || continue
    echo "plugin $file"
    {
      said=$(timeout -s KILL 5 "$file" </dev/null 2>&1)
      [ $? = 137 ] && said="is slow"
      printf 'plugin %s\n%.1000s\n' "$file" "$said"
    } &
  done
done
wait)sh";
constexpr base::Backoff cni_probe_backoff{5s, 10min};

// Matches versions such as "1.0.0" and "v1.4.1-rc1".
bool is_version(std::string_view word) {
  if (word.starts_with('v')) word.remove_prefix(1);
  int dots = 0;
  for (std::size_t i = 0; i < word.size(); ++i) {
    if (word[i] == '.' && i > 0 && word[i - 1] != '.')
      ++dots;
    else if ((word[i] == '-' || word[i] == '+') && dots == 2)
      return i + 1 < word.size() && word[i - 1] != '.';
    else if (std::isdigit(static_cast<unsigned char>(word[i])) == 0)
      return false;
  }
  return dots == 2 && !word.ends_with('.');
}

bool describes_network(std::string_view path) {
  return path.ends_with(".conf") || path.ends_with(".conflist") || path.ends_with(".json");
}

}  // namespace

CniHost::CniHost(const Config& config, Calls& calls, LocalNode& node)
    : node_(node),
      calls_(calls),
      plugin_folders_(base::split<std::string>(config.cni_path, ":")),
      network_folder_(config.cni_config_dir),
      bridge_(config.bridge),
      maps_by_address_(maps_ports_by_address(config)) {
  if (config.cni_path == default_plugin_dir)
    plugin_folders_.insert(plugin_folders_.end(), distribution_folders.begin(), distribution_folders.end());
}

std::vector<std::string> CniHost::folders() const {
  return network_folder_.empty() ? std::vector<std::string>{} : std::vector{network_folder_};
}

world::Probe CniHost::plugin_probe() const {
  world::Probe probe{probe_name, {"sh", "-c", probe_script, "sh"}};
  probe.argv.insert(probe.argv.end(), plugin_folders_.begin(), plugin_folders_.end());
  return probe;
}

// Probe the CNI plugins in a separate request, so that the result does not wait for the slower driver probes.
void CniHost::on(Turn& turn, const ClientStarted&) { probe(turn, false); }

void CniHost::on(Turn& turn, const LookAtHostAgain&) {
  if (is_detected_) probe(turn, true);
}

void CniHost::wake(Turn& turn) {
  if (retry_at_ <= turn.now.instant) probe(turn, false);
}

void CniHost::probe(Turn& turn, bool with_networks) {
  retry_at_ = Instant::never();
  send<world::HostFingerprinted>(
      turn, calls_,
      world::FingerprintHost{{}, {plugin_probe()}, with_networks ? folders() : std::vector<std::string>{}},
      "the CNI plugins to print their versions",
      [this, with_networks](Turn& next, const world::HostFingerprinted& host) {
        if (with_networks) read_networks(next, host);
        const auto found = host.probes.find(probe_name);
        const std::string error = found == host.probes.end() ? "no result" : read_plugins(found->second);
        if (!error.empty())
          next.log(pause_ == Duration{} ? world::LogLevel::warn : world::LogLevel::debug,
                   "failed to detect all CNI plugins, retrying", {{"error", error}});
        pause_ = error.empty() ? Duration{} : cni_probe_backoff.next(pause_);
        retry_at_ = error.empty() ? Instant::never() : next.now.instant + pause_;
        node_.change(next, [&](model::Node& node) { describe(node); });
        if (!std::exchange(is_detected_, true)) next.tell(CniPluginsDetected{});
      });
}

void CniHost::on(Turn& turn, const HostKnown& known) {
  const world::HostFingerprinted& host = *known.host;
  is_root_ = host.is_root;
  const auto path = host.environment.find("PATH");
  program_path_ = path == host.environment.end() ? "/usr/bin:/bin" : path->second;
  program_path_ += fmt::format(":{}", system_programs);
  read_networks(turn, host);
}

void CniHost::read_networks(Turn& turn, const world::HostFingerprinted& host) {
  networks_.clear();
  std::vector<std::string> wrong;
  for (const auto& [file, text] : host.files) {
    if (!describes_network(file)) continue;
    const auto network = parse_cni_network(text);
    if (!network)
      wrong.push_back(fmt::format("{}: {}", file, network.error()));
    else if (!networks_.emplace(network->name, text).second)
      wrong.push_back(fmt::format("{}: another file already defines the network {}", file, network->name));
  }
  for (const std::string& error : wrong)
    turn.log(world::LogLevel::warn, "skipping CNI network configuration", {{"error", error}});
}

// Returns what is worth another probe, or "". An incomplete result takes nothing away that was known.
std::string CniHost::read_plugins(const world::ProbeResult& result) {
  auto before = std::exchange(plugins_, {});
  std::string error = result.error;
  has_iptables_ = result.output.starts_with("has iptables") || (has_iptables_ && !error.empty());
  std::string type;
  for (const std::string& line : base::split<std::string>(result.output, "\n")) {
    if (line.starts_with("plugin /")) {
      const std::string path = line.substr(std::string_view("plugin ").size());
      type = path.substr(path.rfind('/') + 1);
      // The first directory in the search path wins.
      if (plugins_.try_emplace(type, Plugin{path, ""}).first->second.path != path) type.clear();
      continue;
    }
    if (type.empty() || !plugins_[type].version.empty()) continue;
    if (line == "is slow")
      error += (error.empty() ? "" : "; ") + plugins_[type].path + " did not print its version in time";
    const auto words = base::split<std::string>(line, " ");
    if (const auto version = std::ranges::find_if(words, is_version); version != words.end())
      plugins_[type].version = *version;
  }
  for (auto& [name, plugin] : plugins_)
    if (!error.empty() && plugin.version.empty()) plugin.version = before[name].version;
  if (!result.error.empty()) plugins_.merge(before);
  return error;
}

std::string CniHost::plugin(const std::string& type) const {
  const auto found = plugins_.find(type);
  return found == plugins_.end() ? "" : found->second.path;
}

std::string CniHost::search_path() const { return fmt::format("{}", fmt::join(plugin_folders_, ":")); }

std::optional<std::string> CniHost::network(std::string_view mode) const {
  if (mode == "none") return "";
  if (mode == "bridge") return bridge_network(bridge_);
  const auto found = networks_.find(std::string(mode.substr(std::min(mode.find('/') + 1, mode.size()))));
  return found == networks_.end() ? std::nullopt : std::optional(found->second);
}

bool CniHost::may_make(const std::string& alloc_id) {
  if (has_made_one_) return true;
  if (first_.empty()) first_ = alloc_id;
  return first_ == alloc_id;
}

void CniHost::made(const std::string& alloc_id, bool is_whole) {
  if (first_ != alloc_id) return;
  first_.clear();
  has_made_one_ = is_whole;
}

bool CniHost::can_check() const {
  const auto found = plugins_.find("bridge");
  return found != plugins_.end() && is_version_from(found->second.version, "1.3.0");
}

bool CniHost::can_bridge() const {
  return is_root_ && has_iptables_ &&
         std::ranges::all_of(bridge_plugins, [&](const char* type) { return plugins_.contains(type); });
}

void CniHost::describe(model::Node& node) const {
  if (!is_root_) return;
  node.attributes.erase_if([](const auto& entry) { return entry.first.starts_with("plugins.cni.version."); });
  for (const auto& [type, plugin] : plugins_)
    if (!plugin.version.empty()) node.attributes["plugins.cni.version." + type] = plugin.version;
  auto& has = node.node_resources;
  const auto offer = [&](const std::string& mode) {
    if (std::ranges::find(has.networks, mode, &model::NetworkResource::mode) != has.networks.end()) return;
    model::NetworkResource network;
    network.mode = mode;
    has.networks.push_back(std::move(network));
  };
  std::erase_if(has.networks, [&](const model::NetworkResource& network) {
    return network.mode.starts_with("cni/") && !offers(network.mode);
  });
  for (const auto& [name, text] : networks_) offer("cni/" + name);
  if (!can_bridge()) {
    if (node.attributes.erase("nomad.bridge.hairpin_mode") == 0) return;
    std::erase_if(has.node_networks, [](const model::NodeNetwork& network) { return network.mode == "bridge"; });
    return set_group_networks(node);
  }
  offer("bridge");
  node.attributes["nomad.bridge.hairpin_mode"] = bridge_.hairpin_mode ? "true" : "false";
  if (std::ranges::find(has.node_networks, "bridge", &model::NodeNetwork::mode) != has.node_networks.end()) return;
  model::NodeNetwork bridge;
  bridge.mode = "bridge";
  bridge.device = bridge_.name;
  has.node_networks.push_back(std::move(bridge));
}

}  // namespace core::client

#include "agent/cli/connections/server_list.hpp"

#include <algorithm>
#include <filesystem>
#include <tuple>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/files.hpp"
#include "agent/cli/web_client.hpp"
#include "core/base/address.hpp"
#include "core/base/text.hpp"

namespace agent::cli {
namespace {

constexpr std::string_view server_scheme = "https://";
constexpr std::chrono::seconds server_probe_timeout{2};
constexpr std::chrono::nanoseconds server_choice_lifetime = std::chrono::seconds(2);

// `cluster init` and `join` name their connection after the machine's key. Loopback reaches its agent after a move.
std::string own_loopback(const Connection& connection, const std::string& folder) {
  const auto address = core::Address::parse(connection.address.substr(server_scheme.size()));
  const bool is_own = RE2::FullMatch(std::filesystem::path(folder).filename().string(), "cluster-[0-9a-f]{6}");
  return is_own && address && !address->is_loopback() ? fmt::format("https://127.0.0.1:{}", address->port) : "";
}

// `node drain -self` must not drain whichever server happens to answer.
bool is_about_own_agent(std::string_view target) {
  const auto is_below = [&](const char* prefix) { return target.starts_with(prefix); };
  return std::ranges::any_of(std::array{"/v1/agent/", "/v1/client/", "/v1/metrics"}, is_below) &&
         std::ranges::none_of(std::array{"/v1/agent/force-leave", "/v1/agent/keyring/", "/v1/agent/members",
                                         "/v1/agent/ui", "/v1/client/allocation/", "/v1/client/fs/"},
                              is_below) &&
         !RE2::PartialMatch(std::string(target), "[?&](node|server)_id=[^&]");
}

// A failure, as in a read-only home, only means that the next command learns the same again.
void save_if_changed(const Streams& io, const std::string& path, const std::string& bytes) {
  if (read_file(io, path, max_input_bytes) == bytes) return;
  std::ignore = file_exists(io, path) ? replace_file(io, path, bytes) : write_new_file(io, path, bytes);
}

}  // namespace

bool is_server_address(std::string_view address) {
  return RE2::FullMatch(std::string(address), R"(https://([\w.-]+|\[[0-9a-fA-F:.]+\]):\d+)");
}

std::string format_servers(const std::vector<std::string>& servers) {
  return servers.empty() ? "# This connection uses only its own address.\n"
                         : fmt::format("{}\n", fmt::join(servers, "\n"));
}

ServerList::ServerList(const Streams& io, Connection connection, std::string folder, core::world::ClientTls tls)
    : connection_(std::move(connection)),
      folder_(std::move(folder)),
      tls_(std::move(tls)),
      loopback_(own_loopback(connection_, folder_)),
      chosen_(address()) {
  const std::string saved = read_file(io, folder_ + servers_file, max_input_bytes).value_or("");
  auto servers = core::base::split<std::string>(saved, "\r\n");
  std::erase_if(servers, [](const std::string& line) { return !is_server_address(line); });
  if (!servers.empty() || saved == format_servers({})) servers_ = std::move(servers);
}

std::string ServerList::address_for(const Streams& io, std::string_view target) {
  const std::lock_guard lock(mutex_);
  const bool is_pinned = is_about_own_agent(target);
  if (!is_pinned || !loopback_.empty()) choose(io);
  return !is_pinned ? chosen_ : loopback_answers_ ? loopback_ : address();
}

std::string ServerList::public_address(const Streams& io) {
  const std::lock_guard lock(mutex_);
  choose(io);
  return chosen_ == loopback_ ? current_address() : chosen_;
}

const std::string& ServerList::current_address() const {
  const bool has_left = servers_ && !servers_->empty() && std::ranges::count(*servers_, address()) == 0;
  return has_left ? servers_->front() : address();
}

void ServerList::pass_on(const Streams& io, Connection& copy) {
  const std::lock_guard lock(mutex_);
  choose(io);
  if (servers_ && servers_->size() > 1) copy.servers = *servers_;
  if (!authorities_.empty()) copy.ca = authorities_;
}

void ServerList::note_result(const Streams& io, bool succeeded) {
  const std::lock_guard lock(mutex_);
  confirmed_at_ = succeeded && confirmed_at_ ? std::optional(io.now()) : std::nullopt;
}

void ServerList::choose(const Streams& io) {
  if (servers_ && servers_->empty()) return;
  if (confirmed_at_ && std::abs(io.now() - *confirmed_at_) < server_choice_lifetime.count()) return;
  std::vector<std::string> candidates = servers_.value_or(std::vector{address()});
  chosen_ = candidates.front();
  if (!loopback_.empty()) candidates.insert(candidates.begin(), loopback_);
  bool has_answer = false;
  bool has_leader = false;
  std::vector<std::string> silent;
  for (const std::string& one : candidates) {
    io_real::net::http::HttpCall probe{.url = one + (one.ends_with('/') ? "" : "/") + "v1/cluster/ca?stale",
                                       .tls = tls_,
                                       .timeout = server_probe_timeout};
    // A machine's own connection asks its fellow members.
    auto answer = web_request(io, probe, is_of_member());
    if (one == loopback_) loopback_answers_ = answer.has_value();
    if (!answer && one != loopback_) silent.push_back(one.substr(server_scheme.size()));
    if (!answer) continue;
    // Without a leader, any server that runs can still answer stale reads.
    if (!std::exchange(has_answer, true)) chosen_ = one;
    const bool is_unmanaged = !servers_ && loopback_.empty() && (answer->status == 400 || answer->status == 404);
    if (!is_unmanaged && (answer->status != 200 || answer->headers["x-nomad-knownleader"] == "false")) continue;
    chosen_ = one;
    learn(io, one, parse_json(answer->body).value_or(Json()));
    has_leader = true;
    break;
  }
  advice_ = has_leader || (!servers_ && loopback_.empty()) ? "" : advice_for(has_answer, silent);
  confirmed_at_ = io.now();
}

std::string ServerList::advice_for(bool has_answer, const std::vector<std::string>& silent) const {
  if (!has_answer)
    return fmt::format(
        "\n\nNo server answers at {}. If they have moved, or the cluster was restored elsewhere, write\n"
        "https://IP:4646 into {}{}.",
        fmt::join(silent, ", "), folder_, servers_file);
  return fmt::format(
      "\n\nThe cluster has no leader{}{}. Start the servers that are down, and check their network.\n"
      "If most of them are gone for good, run `nomad cluster recover` on one that has survived.",
      silent.empty() ? "" : ", and no server answers at ", fmt::join(silent, ", "));
}

std::string ServerList::advice() {
  const std::lock_guard lock(mutex_);
  return advice_;
}

void ServerList::learn(const Streams& io, const std::string& from, const Json& cluster) {
  std::vector<std::string> servers;
  for (const Json& server : items(cluster, "Servers"))
    if (std::string one = std::string(server_scheme) + text(server, "HTTPAddress"); is_server_address(one))
      servers.push_back(std::move(one));
  const auto is_source = [&](const std::string& one) { return one == core::base::trimmed(from, "/"); };
  const bool is_direct = servers_ || !loopback_.empty() || std::ranges::any_of(servers, is_source);
  // A managed cluster that has just started may not list its servers yet, which says nothing of this address.
  if (servers.empty() && (is_direct || has(cluster, "Authorities"))) return;
  if (!is_direct) servers.clear();
  if (const auto source = std::ranges::find_if(servers, is_source); source != servers.end())
    std::rotate(servers.begin(), source, source + 1);
  servers_ = std::move(servers);
  save_if_changed(io, folder_ + servers_file, format_servers(*servers_));

  // A chain reaches back nine CAs. The first CA stays, because a restore can bring back an older one.
  const std::string ca_file = folder_ + "/ca.pem";
  if (!is_direct || tls_.ca_file != ca_file) return;
  authorities_.clear();
  for (const Json& authority : items(cluster, "Authorities"))
    if (!truth(authority, "Retired")) authorities_ += text(authority, "Certificate");
  if (!connection_.ca.contains(authorities_)) save_if_changed(io, ca_file, connection_.ca + '\n' + authorities_);
}

}  // namespace agent::cli

#include "core/agent/discovery/names.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "core/agent/world_calls.hpp"
#include "core/base/discovery_query.hpp"

namespace core::agent {
namespace {

// A fallback in case the system resolver hangs. Its own timeout is normally shorter.
constexpr Duration name_timeout = 2min;

}  // namespace

std::optional<HostPort> host_port(const std::string& text, std::uint16_t default_port) {
  const auto colon = text.rfind(':');
  if (colon == std::string::npos) return text.empty() ? std::nullopt : std::optional(HostPort{text, default_port});
  std::uint16_t port = 0;
  const char* const end = text.data() + text.size();
  const auto [stopped, error] = std::from_chars(text.data() + colon + 1, end, port);
  if (colon == 0 || error != std::errc{} || stopped != end) return std::nullopt;
  return HostPort{text.substr(0, colon), port};
}

void Names::resolve(Turn& turn, const std::vector<std::string>& entries, std::uint16_t default_port, Then then) {
  const std::uint64_t id = ++last_id_;
  Search& search = searches_.emplace(id, Search{std::move(then)}).first->second;
  for (const std::string& entry : entries) {
    if (const auto address = Address::parse(entry, default_port)) {
      search.found.addresses.push_back(*address);
    } else {
      ++search.open;
      look_up(turn, id, entry, default_port);
    }
  }
  looked_up(turn, id, {}, default_port, "");
}

void Names::look_up(Turn& turn, std::uint64_t id, const std::string& entry, std::uint16_t default_port) {
  const auto then = [this, id](std::uint16_t port) {
    return [this, id, port](Turn& later, const auto& resolved) {
      looked_up(later, id, resolved.addresses, port, resolved.error);
    };
  };
  // A query runs a program or uses this machine's credentials, so it must come from the configuration, never from a
  // request or from Consul.
  if (base::is_discovery_query(entry) && std::ranges::count(config_.retry_join, entry) > 0)
    queries_.run(turn, entry, then(default_port));
  else if (const auto name = host_port(entry, default_port))
    ask(turn, calls_, world::ResolveName{{}, name->host}, name_timeout, then(name->port));
  else
    looked_up(turn, id, {}, default_port, "\"" + entry + "\" is not a valid host[:port] address");
}

void Names::looked_up(Turn& turn, std::uint64_t id, const std::vector<Address>& addresses, std::uint16_t port,
                      const std::string& error) {
  Search& search = searches_.at(id);
  for (Address address : addresses) {
    if (address.port == 0) address.port = port;
    search.found.addresses.push_back(address);
  }
  if (!error.empty()) search.found.error += (search.found.error.empty() ? "" : "; ") + error;
  if (--search.open > 0) return;
  const auto done = searches_.extract(id);
  done.mapped().then(turn, done.mapped().found);
}

}  // namespace core::agent

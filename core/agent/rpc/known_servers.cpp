#include "core/agent/rpc/known_servers.hpp"

#include <string>
#include <vector>

namespace core::agent {

std::optional<Address> KnownServers::at(std::size_t attempt) const {
  if (!server_ && !client_) return std::nullopt;
  const std::vector<std::string> servers = server_ ? server_->server_addresses() : client_->status().servers;
  // A client with few servers tries them again, because a silent connection has been replaced in the meantime.
  constexpr std::size_t least_attempts = 4;
  if (!server_ && !servers.empty() && attempt < least_attempts) attempt %= servers.size();
  for (const std::string& text : servers) {
    const auto address = Address::parse(text);
    if (!address || (server_ && *address == config_.server->rpc_advertise)) continue;
    if (attempt-- == 0) return address;
  }
  return std::nullopt;
}

std::string KnownServers::explain(const std::string& error) const {
  if (config_.superseded.empty()) return error;
  return error + ". This machine's server is stopped, because " + config_.superseded +
         ". Run `nomad cluster recover` on the server whose state is to be kept, and `nomad cluster rejoin` on the "
         "others";
}

}  // namespace core::agent

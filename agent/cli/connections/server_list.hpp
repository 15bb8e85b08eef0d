// Chooses the server of a managed cluster to which a connection's next request goes.
//
// Before a request, unless a server has just answered, it asks the known servers in turn for the cluster's addresses.
// That question has no token, and the first answer from a server with a leader decides. So no write has to be repeated.
//
// Invariants:
//  - Addresses and CAs are learned only over TLS that the connection's CA has verified.
//  - An address that answers but has never been a server's is a load balancer or a tunnel, and stays the only one.
//  - A request about "this agent" never goes to another one.
#pragma once

#include <mutex>
#include <optional>

#include "agent/cli/connections/connections.hpp"

namespace agent::cli {

/// May be used from several threads.
class ServerList {
 public:
  /// `folder` is the connection's. What is learned is saved there, if it can be written.
  ServerList(const Streams& io, Connection connection, std::string folder, core::world::ClientTls tls);

  /// The connection's own address.
  const std::string& address() const { return connection_.address; }
  /// That address, or a server's if it is known to have left the cluster. Asks nobody. For one thread only.
  const std::string& current_address() const;
  /// Where to send a request to `target`, a path with its query.
  std::string address_for(const Streams& io, std::string_view target);
  /// The address of a server that answers, as other machines reach it.
  std::string public_address(const Streams& io);
  /// Gives a copy of the connection all servers, and the cluster's current CAs in place of retired ones.
  void pass_on(const Streams& io, Connection& copy);
  /// Call it after each request. After a failure, the next request chooses again.
  void note_result(const Streams& io, bool succeeded);
  /// A paragraph to follow an error, if the last choice found no server with a leader. Otherwise empty.
  std::string advice();

  /// Whether `cluster init` or `cluster join` has made the connection, on this machine.
  bool is_of_member() const { return !loopback_.empty(); }

 private:
  void choose(const Streams& io);
  std::string advice_for(bool has_answer, const std::vector<std::string>& silent) const;
  void learn(const Streams& io, const std::string& from, const Json& cluster);

  const Connection connection_;
  const std::string folder_;
  const core::world::ClientTls tls_;
  const std::string loopback_;  // of the connection that a server has saved for itself; otherwise empty
  std::mutex mutex_;
  std::optional<std::vector<std::string>> servers_;  // the last that answered is first; unset until one has answered
  std::string authorities_;                          // PEM; empty until they are learned
  std::string chosen_;
  std::string advice_;
  bool loopback_answers_ = false;
  std::optional<std::int64_t> confirmed_at_;
};

/// In a connection's folder: one address a line. It is a file of its own because older releases refuse unknown keys.
inline constexpr const char* servers_file = "/servers";
std::string format_servers(const std::vector<std::string>& servers);
/// Whether it is "https://HOST:PORT".
bool is_server_address(std::string_view address);

}  // namespace agent::cli

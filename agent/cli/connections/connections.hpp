// Named connections: an agent's address with the token and certificates for it.
//
// Each is a folder in ~/.config/nomad/connections that only its owner can read. The file `current` beside them names
// the one that commands use.
//
// Invariant: a connection's credentials go only to its own address and to the servers that it has learned
// (server_list.hpp), unless NOMAD_CONNECTION names it.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "agent/cli/api.hpp"

namespace agent::cli {

/// Also the JSON of a connection file. Certificates and the key are PEM text.
struct Connection {
  std::string address;
  std::string region{};
  std::string name_space{};
  std::string token{};
  std::string expires{};  // RFC 3339; empty if unknown
  std::string server_name{};
  std::string ca{};
  std::string certificate{};
  std::string key{};
  std::vector<std::string> servers{};  // the addresses of a managed cluster; read() leaves it empty
};

std::string format_connection(const Connection& connection);
std::expected<Connection, std::string> parse_connection(std::string text);
/// Reads the files that the options name.
std::expected<Connection, std::string> connection_of(const Streams& io, const ApiOptions& options);
/// The address of an agent that answers, for people and for other programs.
std::string public_address(const Streams& io, const ApiOptions& options);
/// The variables that give these options to another program. Unset options have empty values.
std::map<std::string, std::string> variables_of(const Streams& io, const ApiOptions& options);
/// What to do after a request without any address has failed. Empty unless this machine is in a managed cluster.
std::string advice_without_connection(const Streams& io);
/// As a shell reads it back.
std::string shell_word(std::string_view word);

class Connections {
 public:
  explicit Connections(const Streams& io);

  std::vector<std::string> names() const;
  /// The name in NOMAD_CONNECTION, or else the current one. May be empty.
  std::string selected() const;
  std::expected<Connection, std::string> read(const std::string& name) const;
  /// The address of a connection that read() has returned, or what it has learned in its place.
  std::string current_address(const std::string& name, const Connection& connection) const;

  /// Never replaces a connection. Returns its folder.
  std::expected<std::string, std::string> add(const std::string& name, const Connection& connection) const;
  std::expected<void, std::string> use(const std::string& name) const;
  std::expected<void, std::string> remove(const std::string& name) const;

  /// Fills the options that are empty from the selected connection, if it applies to their address.
  std::expected<void, std::string> complete(ApiOptions& options) const;
  /// Whether complete() has used a connection for these options.
  bool applies_to(const ApiOptions& options) const;
  /// Changes the address of completed options, and takes out what may not go there.
  void redirect(ApiOptions& options, const std::string& address) const;

 private:
  std::expected<std::string, std::string> folder_of(const std::string& name) const;
  std::string current() const;

  const Streams& io_;
  std::string folder_;  // empty if the user has no home
  std::string named_;   // by NOMAD_CONNECTION
};

}  // namespace agent::cli

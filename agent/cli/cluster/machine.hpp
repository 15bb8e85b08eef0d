// This machine's files in a managed cluster. Every step can be repeated after a crash.
#pragma once

#include "agent/cli/cluster/host.hpp"
#include "agent/config/config.hpp"
#include "core/trust/credentials.hpp"

namespace agent::cli::cluster {

class Machine {
 public:
  /// Declares -config-dir, and with `sets_up` the options of a new member.
  Machine(Call& call, bool sets_up);

  /// Reads the configuration and the credentials. Call it first.
  Done read();
  const config::AgentConfig& config() const { return config_; }
  /// Empty until the machine has joined.
  const std::optional<core::trust::Credentials>& credentials() const { return credentials_; }
  std::string path(const std::string& file) const { return config_.data_dir + '/' + core::trust::folder + '/' + file; }
  std::string server_dir() const { return config_.data_dir + "/server"; }

  /// Fails if an agent runs here, or has left a server's state.
  Done require_unused() const;
  /// Makes request() take this address, if the machine has it and nothing else names one.
  void prefer(const std::string& address) { preferred_.push_back(address); }
  /// Creates the machine's key if it has none, and returns its join request. `peer` is a server.
  std::expected<boost::json::object, std::string> request(bool is_server, const std::string& secret,
                                                          const std::optional<core::Address>& peer);
  /// Creates or replaces a file in the `cluster` folder.
  Done write(const std::string& file, const std::string& bytes) const;
  /// Only a server has the last two. Requires request().
  Done store(const core::trust::Credentials& credentials, const std::string& gossip_key, const std::string& token);
  /// Whether a new configuration should have that setting. It does unless the cluster says otherwise.
  void set_private_services(bool is_wanted) { wants_private_services_ = is_wanted; }
  /// Writes the configuration unless it exists, starts the agent and waits until it is in the cluster. Returns false
  /// if the operator has to start it. Requires request().
  std::expected<bool, std::string> start();
  /// Asks this machine's agent, with the token of its CLI.
  Api api();
  Done stop() const;
  /// Stops the agent and deletes the key, the server's state, the configuration and the CLI's connection.
  Done reset();

  // moving.cpp
  /// Makes this disk the same member on this machine, at the address of -advertise or else its present one.
  Done move();
  /// For a recovery: lets -advertise give a member another address, and fails if it has lost its own without one.
  Done take_address();
  /// Call before joining. If the disk is a copy and -name is new, deletes all that makes it the original. `peer` is a
  /// server that has answered.
  Done forget_original(const core::Address& peer);

 private:
  /// Takes the address that reaches `peer`, or else the best one for a new cluster, and says so if there was a choice.
  Done choose_network(const std::optional<core::Address>& peer);
  Done write_config();
  Done put_config(const std::string& text) const;
  /// Gives config() the address that the agent would take, which the file may not have.
  Done read_address();
  Done rewrite_address();
  /// Ties the disk to this machine and its address.
  Done record_machine();
  Done delete_node() const;
  std::string config_file() const { return config_dir_ + "/zz-cluster.hcl"; }
  std::string address_at(std::int64_t port) const;
  std::string connection_name() const { return "cluster-" + credentials_->key_id.substr(0, 6); }

  Call& call_;
  std::string config_dir_ = "/etc/nomad.d";
  std::string name_;
  std::string ip_;
  std::vector<std::string> preferred_;
  bool no_start_ = false;
  bool wants_private_services_ = true;
  config::AgentConfig config_;
  core::Address written_ip_;  // in the configuration
  std::optional<core::trust::Credentials> credentials_;
};

/// Prints the error, if any, and returns the exit code.
inline int exit_code(Call& call, const Done& done) { return done ? 0 : call.fail("Error: " + done.error()); }

}  // namespace agent::cli::cluster

// Keeps the rules of short names (short_names.hpp) current in the network namespaces of this node's callers.
//
// A namespace gets a service's rules when it first asks for the name, and keeps them as long as it exists, because a
// program may keep the address. The kernel is the only record: a restarted agent lists the rules that it finds.
//
// Invariant: a caller is told a service's address only after the rules for it have been written.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/client/dns/askers.hpp"
#include "core/client/dns/catalog.hpp"
#include "core/client/dns/short_names.hpp"
#include "core/client/node/local_node.hpp"

namespace core::client {

class ServiceRoutes {
 public:
  ServiceRoutes(const Config& config, Calls& calls, LocalNode& node, const DnsAskers& askers, DnsCatalog& catalog)
      : is_enabled_(config.private_services.enabled), node_(node), askers_(askers), catalog_(catalog), calls_(calls) {}

  enum class State : std::uint8_t { absent, pending, written, failed };
  State state(const std::string& network, const ShortName& name) const;
  /// Starts to write the rules and to follow the service, unless that has been done.
  State want(const std::string& network, const ShortName& name);
  /// Increases whenever a state may have changed.
  std::uint64_t version() const { return version_; }

  using Hooks = parts::Hooks<parts::Timer, ClientStarted, ServiceRead>;
  void on(Turn&, const ClientStarted&) { finds_old_rules_ = true; }
  void on(Turn& turn, const ServiceRead& read);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  using Key = std::pair<ShortName, std::string>;  // with the network
  struct Route {
    State state = State::pending;
    std::string script{};  // as last written by this agent
    bool is_writing = false;
    int failures = 0;  // in a row
  };

  void follow_callers(Turn& turn);
  void find_old_rules(Turn& turn, const std::string& network);
  void write(Turn& turn, const Key& key);
  void take(Turn& turn, const Key& key, const std::string& script, const std::string& error);
  void forget(const Key& key);
  bool is_followed(const ShortName& name) const;
  void report(Turn& turn);

  const bool is_enabled_;
  LocalNode& node_;
  const DnsAskers& askers_;
  DnsCatalog& catalog_;
  Calls::Owner calls_;
  std::map<std::string, world::ServiceCaller> callers_;  // by network
  std::map<Key, Route> routes_;
  std::set<Key> due_;
  std::map<Key, std::string> errors_;  // of the last write
  std::set<std::string> unlisted_;     // networks that may have rules of an earlier agent
  bool finds_old_rules_ = false;
  Instant retry_at_ = Instant::never();
  std::size_t services_ = 0;
  std::size_t writes_ = 0;  // under way
  std::uint64_t followed_version_ = 0;
  std::uint64_t version_ = 0;
};

}  // namespace core::client

// An in-memory Consul agent with the service and check endpoints that Nomad uses. It can stop and restart
// independently, keeping or losing its state.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <boost/json/object.hpp>

#include "core/world/calls.hpp"
#include "io-sim/outside/consul_acl.hpp"

namespace io_sim {

class Consul {
 public:
  explicit Consul(std::string name) : name_(std::move(name)) {}

  /// Consul's address on each machine.
  static constexpr const char* url = "http://127.0.0.1:8500";

  /// Enables Connect and ACLs, as in a recent Consul release.
  void enable_mesh() { acl_.emplace(name_); }
  /// Null if ACLs are disabled.
  const ConsulAcl* acl() const { return acl_ ? &*acl_ : nullptr; }
  /// Returns the names of the configuration entries that were written to this agent.
  const std::set<std::string>& config_entries() const { return config_entries_; }

  core::world::HttpAnswered answer(const core::world::CallHttp& call);
  /// Simulates running `consul connect envoy -bootstrap` on this agent's machine.
  core::world::ProgramRan bootstrap(const core::world::RunProgram& program) const;
  void stop() {
    up_ = false;
    ++life_;
  }
  void start(bool has_forgotten);
  void forget();
  bool is_up() const { return up_; }
  /// Identifies the Consul process; changes on restart. Responses from an earlier process are dropped.
  std::uint64_t life() const { return life_; }
  /// The services by ID, in the format of `/v1/agent/services`.
  const boost::json::object& services() const { return services_; }
  const boost::json::object& checks() const { return checks_; }
  /// Returns the number of changes to this agent's services or their health.
  std::uint64_t changes() const { return changes_; }
  /// Runs the HTTP and TCP checks that are due. A check first runs after half an interval, and then once per interval.
  /// `passes` decides the result for an address such as "10.1.0.1:8080".
  void run_checks(core::Instant now, const std::function<bool(const std::string&)>& passes);

 private:
  struct Schedule {
    core::Duration interval{};
    std::optional<core::Instant> due{};  // unset for a newly registered check
  };

  boost::json::value self() const;
  void register_service(const boost::json::object& asked);
  void remove_service(const std::string& id);
  void remove_checks(const std::string& service_id);

  std::string name_;
  bool up_ = true;
  std::uint64_t life_ = 0;
  std::uint64_t changes_ = 0;
  boost::json::object services_;
  boost::json::object checks_;
  std::map<std::string, Schedule> schedules_;  // keyed by check ID
  // The sidecars registered since the last restart. Only these are removed together with their service.
  std::set<std::string> new_sidecars_;
  std::optional<ConsulAcl> acl_;
  std::set<std::string> config_entries_;
};

}  // namespace io_sim

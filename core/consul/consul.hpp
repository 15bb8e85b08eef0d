// A client for one Consul agent: tracks its availability, syncs services and runs template queries.
//
//     Consul consul(config, Asker::client, rng);
//     consul.want(now, "web.1", {service});               // whenever the services change
//     News news = consul.handle(now, answered, effects);  // for the response to each of its requests
//     if (consul.deadline() <= now.instant) consul.wake(now, effects);
//
// No request is sent before the first wake(). While Consul is unavailable it is probed periodically, less often if it
// is neither explicitly configured nor in use. When Consul becomes available again, all services are synced.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/consul/questions.hpp"
#include "core/consul/registry.hpp"

namespace core::consul {

class Consul {
 public:
  Consul(Config config, Asker asker, Rng rng) : connection_(std::move(config), asker), rng_(rng) {}

  struct News {
    /// Node attributes. Set only when Consul's fingerprint has changed.
    std::optional<std::map<std::string, std::string>> attributes{};
    /// Tasks whose query results have changed.
    std::vector<world::TaskKey> heard{};
    /// True if Registry::results() was updated.
    bool results = false;
  };

  bool owns(world::WorkToken token) const { return connection_.owns(token); }
  News handle(Now now, const world::HttpAnswered& answer, world::Effects& effects);
  void wake(Now now, world::Effects& effects);
  Instant deadline() const;

  /// Replaces the services of `owner`.
  void want(Now now, const std::string& owner, std::vector<Registration> services);
  Registry& registry() { return registry_; }
  Questions& questions() { return questions_; }
  Connection& connection() { return connection_; }

  /// While `watched` is true, check results are polled more often.
  void watch_results(Now now, bool watched);
  /// True if the last probe or sync of the Consul agent succeeded.
  bool is_there() const { return is_there_; }
  /// True if Consul is reachable and a round is in progress or changes are waiting to be synced.
  bool is_behind() const { return is_there_ && (registry_.under_way() || registry_.needs_round()); }

 private:
  void found(Now now, const world::HttpAnswered& answer, News& news, world::Effects& effects);
  void begin_round(Now now, world::Effects& effects);
  void plan_round(Now now);
  void lost(Now now, const std::string& why, world::Effects& effects);

  Connection connection_;
  Rng rng_;
  Registry registry_;
  Questions questions_;
  std::map<std::string, std::string> attributes_;  // from the last fingerprint
  std::optional<world::WorkToken> self_call_;
  bool is_there_ = false;
  bool watched_ = false;
  bool told_lost_ = false;
  std::uint32_t failures_ = 0;  // consecutive failures
  Instant ask_at_{};            // time of the next probe, or of the next poll if Consul is reachable
  Instant round_at_{};          // time of the next full sync; earlier polls read only check results
};

}  // namespace core::consul

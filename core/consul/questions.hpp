// Consul queries for templates: keys, services and nodes.
#pragma once

#include <optional>
#include <vector>

#include "core/base/rng.hpp"
#include "core/consul/connection.hpp"
#include "core/consul/held_questions.hpp"
#include "core/world/host.hpp"

namespace core::consul {

/// The result for a missing key is JSON null. Queries allow stale reads, so they work while Consul has no leader.
class Questions : public HeldQuestions<world::WorkToken> {
 public:
  /// Returns the query for reading `path` with the ACL token `secret`, or with the agent's token if it is empty.
  /// Results are not shared between tokens.
  static std::string with_token(const std::string& path, const std::string& secret);
  /// Unsubscribes `who`. If the query has no subscribers left, the next put_due() cancels its request, because Consul
  /// limits the number of connections per address.
  void forget(const std::string& question, const world::TaskKey& who);
  void put_due(Now now, Connection& connection, world::Effects& effects);
  /// Returns the tasks whose results changed, or nullopt if the response is not for one of these queries.
  std::optional<std::vector<world::TaskKey>> answered(Now now, const world::HttpAnswered& answer, Rng& rng);
  Instant deadline() const;

  // For programs of release 0.3.0; defined in simulator/package/released.
  std::optional<std::vector<world::TaskKey>> answered(Now now, const world::HttpAnswered& answer, Rng& rng,
                                                      world::Effects& effects);

 private:
  std::vector<world::WorkToken> abandoned_;
};

}  // namespace core::consul

// One agent of Consul's, as a part of this agent sees it: is it there, what does it list, what do templates read of it.
//
//     Consul consul(config, Asker::client);
//     consul.want("web.1", {service});          // whenever what is offered changes
//     News news = consul.handle(now, answered); // each HttpAnswered that owns() its token
//     if (consul.deadline() <= now) consul.wake(now, effects);
//
// Nothing is asked before the first wake(). While Consul cannot be used it is asked again, seldom where nobody has set
// it up, and what is wanted waits. It is told all of it when it is back, whatever it has forgotten.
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
    /// It has answered, and is another than it was: attributes for the node.
    std::optional<std::map<std::string, std::string>> attributes{};
    /// Those whose questions have other answers now.
    std::vector<world::TaskKey> heard{};
    /// results() are new.
    bool results = false;
  };

  bool owns(world::WorkToken token) const { return connection_.owns(token); }
  News handle(Now now, const world::HttpAnswered& answer, world::Effects& effects);
  void wake(Now now, world::Effects& effects);
  Instant deadline() const;

  /// All that `owner` offers from now on, in the place of what it did.
  void want(Now now, const std::string& owner, std::vector<Registration> services);
  Registry& registry() { return registry_; }
  Questions& questions() { return questions_; }
  Connection& connection() { return connection_; }

  /// Somebody acts upon the results of checks, so they are looked at often.
  void watch_results(Now now, bool watched);
  /// It answered when it was asked last.
  bool is_there() const { return is_there_; }
  /// It is there, and has yet to be told something.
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
  std::map<std::string, std::string> attributes_;  // as it told last
  std::optional<world::WorkToken> self_call_;
  bool is_there_ = false;
  bool watched_ = false;
  bool told_lost_ = false;
  std::uint32_t failures_ = 0;  // in a row
  Instant ask_at_{};            // whether it is there; while it is: what it has
  Instant round_at_{};          // until then it is only asked what checks say
};

}  // namespace core::consul

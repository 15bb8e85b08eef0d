// Runs cloud auto-join queries. clouds::Search chooses each request, and this class sends it. Parsing responses and
// signing requests happen off the event loop.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/agent/discovery/clouds/search.hpp"
#include "core/agent/turn.hpp"

namespace core::agent {

class CloudQueries {
 public:
  using Then = std::function<void(Turn&, const clouds::Search::Found&)>;

  CloudQueries(const clouds::Environment& environment, Calls& calls) : environment_(environment), calls_(calls) {}

  /// Runs the query and calls `then` once with the result. If the query is invalid, `then` is called immediately.
  void run(Turn& turn, const std::string& query, Then then);

 private:
  // Owned by the query's pending call.
  struct Query {
    std::shared_ptr<clouds::Search> search;  // must not be accessed on the event loop while a computation uses it
    Then then;
  };

  void act(Turn& turn, const Query& query, clouds::Search::Action action);
  template <class Effect>
  void request(Turn& turn, const Query& query, Effect effect, Duration limit);

  const clouds::Environment& environment_;
  Calls::Owner calls_;
};

}  // namespace core::agent

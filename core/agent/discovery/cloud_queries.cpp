#include "core/agent/discovery/cloud_queries.hpp"

#include <utility>

#include "core/agent/world_calls.hpp"

namespace core::agent {
namespace {

using clouds::Search;

// Added to a request's timeout, so that the query still ends if the host never reports the timeout.
constexpr Duration query_timeout_margin = 30s;
constexpr Duration query_name_timeout = 2min;

}  // namespace

template <class Answer>
struct SearchStep final : world::Work {
  std::shared_ptr<Search> search;
  WallTime now;
  Answer answer;
  Search::Action next;

  void run() override { next = search->on(now, answer); }
};

void CloudQueries::run(Turn& turn, const std::string& query, Then then) {
  const auto search = std::make_shared<Search>(query, environment_);
  act(turn, {search, std::move(then)}, search->begin(turn.now.wall));
}

template <class Effect>
void CloudQueries::request(Turn& turn, const Query& query, Effect effect, Duration limit) {
  using Answer = typename decltype(awaits(effect))::Answer;
  ask(turn, calls_, std::move(effect), limit, [this, query](Turn& later, Answer& answer) {
    const auto step = std::make_shared<SearchStep<Answer>>();
    step->search = query.search;
    step->now = later.now.wall;
    step->answer = std::move(answer);
    ask(later, calls_, world::Compute{{}, "discover servers", step, world::Pool::requests}, no_limit,
        [this, query, step](Turn& computed, const world::Computed&) { act(computed, query, std::move(step->next)); });
  });
}

void CloudQueries::act(Turn& turn, const Query& query, Search::Action action) {
  if (const auto* call = base::get_if<world::CallHttp>(&action))
    return request(turn, query, *call, call->timeout + query_timeout_margin);
  if (const auto* program = base::get_if<world::RunProgram>(&action))
    return request(turn, query, *program, program->timeout + query_timeout_margin);
  if (const auto* read = base::get_if<world::ReadTaskFile>(&action)) return request(turn, query, *read, host_timeout);
  if (const auto* name = base::get_if<world::ResolveName>(&action))
    return request(turn, query, *name, query_name_timeout);
  query.then(turn, base::get<Search::Found>(action));
}

}  // namespace core::agent

#include "core/agent/halves/token_map.hpp"

#include <concepts>
#include <utility>

#include "core/agent/world_calls.hpp"

namespace core::agent {
namespace {

// These effects already carry an agent ticket. The client's drivers forward MeasureTask unchanged.
template <class Effect>
constexpr bool has_agents_ticket =
    std::same_as<Effect, world::MeasureTask> || std::same_as<Effect, world::ContinueInspection> ||
    std::same_as<Effect, world::EndInspection>;

}  // namespace

// This fails to compile for an effect that has a token but no awaits() overload in world_calls.hpp.
template <class Effect>
void TokenMap::open(Turn& turn, Effect& effect) {
  auto awaited = awaits(effect);
  using Answer = typename decltype(awaited)::Answer;
  parts::Wait wait = parts::Wait::without_limit(std::move(awaited.what));
  wait.is_listed = is_listed_;
  const parts::Ticket ticket =
      calls_.open<Answer>(turn.now.instant, std::move(wait), [this, token = effect.token](Turn& later, Answer& answer) {
        if constexpr (std::same_as<decltype(Answer::token), world::WorkToken> &&
                      !std::same_as<Answer, world::ArtifactFetched>) {
          const auto found = work_.find(token);
          if (found != work_.end() && found->second.value == answer.token.value) work_.erase(found);
        }
        answer.token = token;
        world::Event event(std::move(answer));
        receiver_(later, event);
      });
  if constexpr (std::same_as<decltype(Effect::token), world::WorkToken>) work_.insert_or_assign(effect.token, ticket);
  effect.token = {ticket.value};
}

world::WorkToken TokenMap::release(world::WorkToken token) {
  const auto work = work_.extract(token);
  if (work.empty()) return {};
  calls_.forget(work.mapped());
  return {work.mapped().value};
}

void TokenMap::map(Turn& turn, std::size_t from) {
  const auto keep = [&]<class T>(T& effect) {
    if constexpr (std::same_as<T, world::FetchArtifact>) effect.resumes = release(effect.resumes);
    if constexpr (std::same_as<T, world::InstallArtifact>) effect.staged = release(effect.staged);
    if constexpr (std::same_as<T, world::EndWork>) {
      effect.token = release(effect.token);
      return effect.token != world::WorkToken{};
    } else {
      if constexpr (requires { effect.token; } && !has_agents_ticket<T>) open(turn, effect);
      return true;
    }
  };
  std::size_t kept = from;
  for (std::size_t at = from; at < turn.out.size(); ++at) {
    if (!base::visit(keep, turn.out[at])) continue;
    if (kept != at) turn.out[kept] = std::move(turn.out[at]);
    ++kept;
  }
  turn.out.erase(turn.out.begin() + static_cast<std::ptrdiff_t>(kept), turn.out.end());
}

}  // namespace core::agent

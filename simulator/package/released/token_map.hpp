// For programs written against release 0.3.0: translates between a component's own tokens and the agent's tickets.
//
// The map sets no deadlines. The component handles late responses, and a disk write must never be considered done or
// failed because of a timeout.
#pragma once

#include <concepts>
#include <cstddef>
#include <functional>
#include <map>
#include <utility>

#include "core/agent/world_calls.hpp"

namespace core::agent {

class TokenMap {
 public:
  /// Receives each response with the component's token restored. It may move from the event.
  using Receiver = std::function<void(Turn&, world::Event&)>;

  /// Pass false for `is_listed` if the component reports its pending calls itself, so that they are not listed twice.
  TokenMap(Calls& calls, Receiver receiver, bool is_listed = true)
      : calls_(calls), receiver_(std::move(receiver)), is_listed_(is_listed) {}
  TokenMap(const TokenMap&) = delete;
  TokenMap& operator=(const TokenMap&) = delete;

  /// Replaces the tokens in the effects that the component appended, starting at `from`. Drops an EndWork for finished
  /// work, because its token could match another call's ticket.
  void map(Turn& turn, std::size_t from);
  /// Whether `ticket` belongs to a pending call of this component.
  bool owns(parts::Ticket ticket) const { return calls_.owns(ticket); }

 private:
  template <class Effect>
  void open(Turn& turn, Effect& effect);
  /// Removes the mapping for `token` and returns its ticket, or zero if there is no mapping.
  world::WorkToken release(world::WorkToken token);

  Calls::Owner calls_;
  Receiver receiver_;
  bool is_listed_;
  // The work that EndWork can refer to: running work and staged artifacts. A staged artifact keeps its token after the
  // download completes.
  std::map<world::WorkToken, parts::Ticket> work_;
};

// These effects already carry an agent ticket. The client's drivers forward MeasureTask unchanged.
template <class Effect>
constexpr bool has_agents_ticket =
    std::same_as<Effect, world::MeasureTask> || std::same_as<Effect, world::ContinueInspection> ||
    std::same_as<Effect, world::EndInspection>;

// The agent makes these calls only for the client, which has its own tickets.
inline Awaits<world::DnsListening> awaits(const world::ListenDns&) { return {"a DNS socket to open"}; }
inline Awaits<world::DnsForwarded> awaits(const world::ForwardDns&) { return {"a DNS server"}; }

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

inline world::WorkToken TokenMap::release(world::WorkToken token) {
  const auto work = work_.extract(token);
  if (work.empty()) return {};
  calls_.forget(work.mapped());
  return {work.mapped().value};
}

inline void TokenMap::map(Turn& turn, std::size_t from) {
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

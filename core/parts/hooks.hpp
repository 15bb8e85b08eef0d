// Compile-time checks of a part's hooks. Parts calls a hook only if the call compiles, so without these checks a
// mistake would silently disable the hook. Each list of parts asserts Parts::has_valid_hooks().
#pragma once

#include <concepts>

#include "core/base/time.hpp"

namespace core::parts {

/// Finds members by name, whatever their type and access: `&Probe<Part, Names>::name` is ambiguous exactly if both
/// classes have a member called `name`.
template <class Part, class Names>
struct Probe : Part, Names {};

struct TimerHookNames {
  int wake, deadline;
};

template <class Part>
concept HasNoTimer = requires {
  &Probe<Part, TimerHookNames>::wake;
  &Probe<Part, TimerHookNames>::deadline;
};

template <class Part, class Turn>
concept HasTimer = requires(Part& part, const Part& const_part, Turn& turn) {
  { part.wake(turn) } -> std::same_as<void>;
  { const_part.deadline() } -> std::same_as<Instant>;
};

/// A part has both wake() and deadline(), or no member with either name. This also catches a misspelling of one of
/// them.
template <class Part, class Turn>
concept ValidTimerHooks = HasTimer<Part, Turn> || HasNoTimer<Part>;

template <class Part, class Turn, class Event>
concept Takes = requires(Part& part, Turn& turn, const Event& event) { part.on(turn, event); };

/// An on() for the event must take the turn, and accept a const event.
template <class Part, class Turn, class Event>
concept ValidEventHook = Takes<Part, Turn, Event> || !(
                                                         requires(Part& part, Turn& turn, Event& event) {
                                                           part.on(turn, event);
                                                         } || requires(Part& part, Event& event) { part.on(event); });

}  // namespace core::parts

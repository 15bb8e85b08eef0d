// Compile-time checks of a part's hooks. Each part lists the hooks that it means to have:
//
//   using Hooks = parts::Hooks<parts::Timer, Started, MembersChanged>;
//
// Any type other than the four tags below is an event, and stands for `void on(Turn&, const Event&)`. The list and the
// members must agree, so a misspelt, private or wrongly typed hook is a compile error.
#pragma once

#include <concepts>
#include <vector>

#include "core/base/metric.hpp"
#include "core/base/time.hpp"

namespace core::parts {

struct Timer;    // void wake(Turn&) and Instant deadline() const
struct Work;     // bool work(Turn&)
struct Settle;   // bool settle(Turn&)
struct Metrics;  // void add_metrics(Now, std::vector<base::Metric>&) const

template <class T, class... Each>
concept OneOf = (std::same_as<T, Each> || ...);

template <class... Each>
struct Hooks {
  template <class Hook>
  static constexpr bool has = OneOf<Hook, Each...>;
};

template <class Part, class Hook>
concept Lists = Part::Hooks::template has<Hook>;

struct HookNames {
  int wake, deadline, work, settle, add_metrics;
};
/// Finds members by name, whatever their type and access: `&Probe<Part>::name` is ambiguous exactly if the part has a
/// member called `name`.
template <class Part>
struct Probe : Part, HookNames {};

template <class Part, class Turn, class Event>
concept Takes = requires(Part& part, Turn& turn, const Event& event) { part.on(turn, event); };

/// `is_defined` if the hook can be called, and `is_absent` if the part has nothing that resembles it.
template <class Part, class Turn, class Event>
struct HookOf {
  static constexpr bool is_defined = Takes<Part, Turn, Event>;
  static constexpr bool is_absent = !requires(Part& part, Turn& turn, Event& event) { part.on(turn, event); } &&
                                    !requires(Part& part, Event& event) { part.on(event); };
};
template <class Part, class Turn>
struct HookOf<Part, Turn, Timer> {
  static constexpr bool is_defined = requires(Part& part, const Part& const_part, Turn& turn) {
    { part.wake(turn) } -> std::same_as<void>;
    { const_part.deadline() } -> std::same_as<Instant>;
  };
  static constexpr bool is_absent = requires {
    &Probe<Part>::wake;
    &Probe<Part>::deadline;
  };
};
template <class Part, class Turn>
struct HookOf<Part, Turn, Work> {
  static constexpr bool is_defined = requires(Part& part, Turn& turn) {
    { part.work(turn) } -> std::same_as<bool>;
  };
  static constexpr bool is_absent = requires { &Probe<Part>::work; };
};
template <class Part, class Turn>
struct HookOf<Part, Turn, Settle> {
  static constexpr bool is_defined = requires(Part& part, Turn& turn) {
    { part.settle(turn) } -> std::same_as<bool>;
  };
  static constexpr bool is_absent = requires { &Probe<Part>::settle; };
};
template <class Part, class Turn>
struct HookOf<Part, Turn, Metrics> {
  // The cast rejects a hook that takes the vector by value.
  static constexpr bool is_defined =
      requires { static_cast<void (Part::*)(Now, std::vector<base::Metric>&) const>(&Part::add_metrics); };
  static constexpr bool is_absent = requires { &Probe<Part>::add_metrics; };
};

template <class Part, class Turn, class Hook>
concept ValidHook = (Lists<Part, Hook> && HookOf<Part, Turn, Hook>::is_defined) ||
                    (!Lists<Part, Hook> && HookOf<Part, Turn, Hook>::is_absent);

/// Like ValidHook, for an owner that calls only the hooks for which `IsCalled<Hook>::value` is true.
template <class Part, class Turn, class Hook, template <class> class IsCalled>
concept FitsOwner =
    (IsCalled<Hook>::value && ValidHook<Part, Turn, Hook>) || (!IsCalled<Hook>::value && !Lists<Part, Hook>);

}  // namespace core::parts

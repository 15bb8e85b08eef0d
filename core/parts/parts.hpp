// A list of parts. A part is a class with its own state, a constructor that takes the shared context, and any of these
// methods, which it lists in `Hooks` (hooks.hpp):
//
//   void on(Turn&, const SomeEvent&);   handles an event; answers to calls go to their owner (calls.hpp)
//   void wake(Turn&);                   called when the deadline of any part has passed
//   Instant deadline() const;
//
// Parts are constructed, receive events and are woken in list order. They are destroyed in reverse order.
#pragma once

#include <algorithm>

#include "core/base/time.hpp"
#include "core/parts/hooks.hpp"

namespace core::parts {

template <class Part>
struct Slot {
  template <class Context>
  explicit Slot(Context& context) : part(context) {}
  Part part;
};

/// A list entry for a part whose constructor takes its dependencies directly: `Wired<Joiner, Config, Names>` is a
/// Joiner constructed from `context.get<Config>()` and `context.get<Names>()`. Parts::find() finds it as a Joiner.
template <class Part, class... Uses>
struct Wired : Part {
  template <class Context>
  explicit Wired([[maybe_unused]] Context& context) : Part(context.template get<Uses>()...) {}
};

// The parts are stored in base classes, because std::tuple constructs its elements in an unspecified order.
template <class... Each>
class Parts : Slot<Each>... {
 public:
  template <class Context>
  explicit Parts(Context& context) : Slot<Each>(context)... {}

  template <class Part>
  Part& get() {
    return static_cast<Slot<Part>&>(*this).part;
  }
  template <class Part>
  const Part& get() const {
    return static_cast<const Slot<Part>&>(*this).part;
  }

  /// Returns the part inside a Wired entry.
  template <class Part>
  Part& find() {
    return wired<Part>(*this);
  }
  template <class Part>
  const Part& find() const {
    return wired<Part>(const_cast<Parts&>(*this));
  }

  /// Calls `visit` on each part in order. Use it to call methods other than on(), wake() and deadline().
  template <class Visit>
  void each(Visit visit) {
    (visit(get<Each>()), ...);
  }
  /// Visits the parts until `visit` returns true. Returns false if it never does.
  template <class Visit>
  bool any(Visit visit) {
    return (visit(get<Each>()) || ...);
  }

  /// For a static_assert next to the list. `IsCalled<Hook>::value` says whether the list's owner ever calls a hook. The
  /// compiler's error names the invalid part and hook.
  template <class Turn, template <class> class IsCalled>
  static consteval bool has_valid_hooks() {
    return (check_part<Each, Turn, IsCalled>(typename Each::Hooks{}) && ...);
  }

  /// Whether any part has an on() for the event.
  template <class Turn, class Event>
  static constexpr bool takes = (Takes<Each, Turn, Event> || ...);

  /// Passes the event to every part that has an on() for it. An event that no part handles is a compile error.
  template <class Turn, class Event>
  void tell(Turn& turn, const Event& event) {
    static_assert(takes<Turn, Event>, "no part has an on() for this event");
    (tell_one(get<Each>(), turn, event), ...);
  }

  template <class Turn>
  void wake(Turn& turn) {
    wake(turn, [] {});
  }
  /// Like wake(), but calls `after_each` after each part that has a wake(), for example to deliver its notices.
  template <class Turn, class After>
  void wake(Turn& turn, After after_each) {
    (wake_one(get<Each>(), turn, after_each), ...);
  }

  Instant deadline() const {
    Instant next = Instant::never();
    (lower_to_deadline(get<Each>(), next), ...);
    return next;
  }

 private:
  template <class Part, class Turn, template <class> class IsCalled, class... Listed>
  static consteval bool check_part(Hooks<Listed...>) {
    return check_hook<Part, Turn, Timer, IsCalled>() && check_hook<Part, Turn, Work, IsCalled>() &&
           check_hook<Part, Turn, Settle, IsCalled>() && check_hook<Part, Turn, Metrics, IsCalled>() &&
           (check_hook<Part, Turn, Listed, IsCalled>() && ...);
  }
  template <class Part, class Turn, class Hook, template <class> class IsCalled>
  static consteval bool check_hook() {
    static_assert(FitsOwner<Part, Turn, Hook, IsCalled>,
                  "the hook is misspelt, private, wrongly typed, missing from Hooks, or never called");
    return true;
  }
  template <class Part, class... Uses>
  static Part& wired(Slot<Wired<Part, Uses...>>& slot) {
    return slot.part;
  }
  template <class Part, class Turn, class Event>
  static void tell_one(Part& part, Turn& turn, const Event& event) {
    if constexpr (requires { typename Part::Hooks; })
      static_assert(ValidHook<Part, Turn, Event>, "the hook must be on(Turn&, const Event&), and listed in Hooks");
    if constexpr (Takes<Part, Turn, Event>) part.on(turn, event);
  }
  template <class Part, class Turn>
  static void wake_one(Part& part, Turn& turn, auto& after) {
    if constexpr (requires { part.wake(turn); }) {
      part.wake(turn);
      after();
    }
  }
  template <class Part>
  static void lower_to_deadline(const Part& part, Instant& next) {
    if constexpr (requires { part.deadline(); }) next = std::min<Instant>(next, part.deadline());
  }
};

}  // namespace core::parts

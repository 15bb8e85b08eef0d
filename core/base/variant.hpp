// A variant for long lists of alternatives: events, effects, commands, messages.
//
// std::variant is a recursive union. With fifty alternatives, each source file that constructs, visits or moves one
// instantiates thousands of functions. Here an alternative costs one function per operation, and copying, moving and
// destruction are compiled in one source file:
//
//   struct EventKinds : base::Alternatives<Begun, Ended> {};
//   using Event = base::Variant<EventKinds, base::Copies::yes>;
//   extern template class base::Variant<EventKinds, base::Copies::yes>;   // and without `extern` in one source
//
// Access it with index(), base::get, base::get_if, base::holds_alternative and base::visit. It differs from
// std::variant in two ways: construction needs the exact type of an alternative, and get() with the wrong type fails a
// check.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <new>
#include <type_traits>
#include <utility>
#include <variant>

#include "core/base/check.hpp"

namespace core::base {

enum class Copies { no, yes };

namespace detail {

consteval std::size_t largest(std::initializer_list<std::size_t> numbers) {
  std::size_t out = 0;
  for (const std::size_t number : numbers) out = number > out ? number : out;
  return out;
}

/// Returns the index of the first `true`, or the size of the list if there is none.
consteval std::size_t first_true(std::initializer_list<bool> flags) {
  std::size_t at = 0;
  while (at < flags.size() && !flags.begin()[at]) ++at;
  return at;
}

template <class T>
struct Lifetime {
  static void make(void* at) { ::new (at) T(); }
  static void copy(void* to, const void* from) { ::new (to) T(*static_cast<const T*>(from)); }
  static void move(void* to, void* from) noexcept { ::new (to) T(static_cast<T&&>(*static_cast<T*>(from))); }
  static void destroy(void* at) noexcept { static_cast<T*>(at)->~T(); }
};

// `Held` is the reference that the visitor gets: T&, const T& or T&&.
template <class Result, class Visitor, class Held>
Result call_with(Visitor&& visitor, void* at) {
  using Value = std::remove_reference_t<Held>;
  return static_cast<Visitor&&>(visitor)(static_cast<Held>(*__builtin_launder(static_cast<Value*>(at))));
}

template <class T>
using Plain = T&;
template <class T>
using Constant = const T&;
template <class T>
using Moved = T&&;

}  // namespace detail

/// The list of a Variant's alternatives. Derive a named struct from it, which keeps symbol names short.
template <class First, class... Others>
struct Alternatives {
  using Default = First;
  template <std::size_t index>
  using At = std::variant_alternative_t<index, std::variant<First, Others...>>;
  static constexpr std::size_t count = 1 + sizeof...(Others);
  static constexpr std::size_t size = detail::largest({sizeof(First), sizeof(Others)...});
  static constexpr std::size_t alignment = detail::largest({alignof(First), alignof(Others)...});
  /// The index of T, or `count` if T is not in the list.
  template <class T>
  static constexpr std::size_t index_of = detail::first_true({__is_same(T, First), __is_same(T, Others)...});

  static void make(std::size_t index, void* at) {
    static constexpr void (*table[])(void*) = {&detail::Lifetime<First>::make, &detail::Lifetime<Others>::make...};
    table[index](at);
  }
  static void copy(std::size_t index, void* to, const void* from) {
    static constexpr void (*table[])(void*, const void*) = {&detail::Lifetime<First>::copy,
                                                            &detail::Lifetime<Others>::copy...};
    table[index](to, from);
  }
  static void move(std::size_t index, void* to, void* from) noexcept {
    static constexpr void (*table[])(void*, void*) noexcept = {&detail::Lifetime<First>::move,
                                                               &detail::Lifetime<Others>::move...};
    table[index](to, from);
  }
  static void destroy(std::size_t index, void* at) noexcept {
    static constexpr void (*table[])(void*) noexcept = {&detail::Lifetime<First>::destroy,
                                                        &detail::Lifetime<Others>::destroy...};
    table[index](at);
  }
  template <template <class> class As, class Visitor>
  static decltype(auto) visit(Visitor&& visitor, std::size_t index, void* at) {
    using Result = decltype(static_cast<Visitor&&>(visitor)(static_cast<As<First>>(*static_cast<First*>(at))));
    static constexpr Result (*table[])(Visitor&&, void*) = {&detail::call_with<Result, Visitor, As<First>>,
                                                            &detail::call_with<Result, Visitor, As<Others>>...};
    return table[index](static_cast<Visitor&&>(visitor), at);
  }
};

template <class T, class Kinds>
concept AlternativeOf = Kinds::template index_of<T> < Kinds::count;

template <class List, Copies copies = Copies::no>
class Variant {
  static_assert(List::count <= UINT8_MAX);

 public:
  using Kinds = List;

  /// Default-constructs the first alternative.
  Variant();
  template <class T>
    requires AlternativeOf<std::remove_cvref_t<T>, Kinds>
  Variant(T&& value) : index_(Kinds::template index_of<std::remove_cvref_t<T>>) {
    ::new (static_cast<void*>(storage_)) std::remove_cvref_t<T>(static_cast<T&&>(value));
  }
  template <AlternativeOf<Kinds> T, class... Arguments>
  explicit Variant(std::in_place_type_t<T>, Arguments&&... arguments) : index_(Kinds::template index_of<T>) {
    ::new (static_cast<void*>(storage_)) T(static_cast<Arguments&&>(arguments)...);
  }
  template <std::size_t at, class... Arguments>
  explicit Variant(std::in_place_index_t<at>, Arguments&&... arguments)
      : Variant(std::in_place_type<typename Kinds::template At<at>>, static_cast<Arguments&&>(arguments)...) {}
  Variant(const Variant& other)
    requires(copies == Copies::yes);
  Variant(Variant&& other) noexcept;
  Variant& operator=(const Variant& other)
    requires(copies == Copies::yes);
  Variant& operator=(Variant&& other) noexcept;
  ~Variant();

  std::size_t index() const { return index_; }

  template <AlternativeOf<Kinds> T, class... Arguments>
  T& emplace(Arguments&&... arguments) {
    *this = Variant(T(static_cast<Arguments&&>(arguments)...));
    return *__builtin_launder(static_cast<T*>(address()));
  }

  /// The address of the current alternative, for code that derives its type from the index (core/describe).
  void* address() { return storage_; }
  const void* address() const { return storage_; }
  /// Replaces the content by the default value of the alternative at `index`.
  template <class = void>
  void* emplace_default(std::size_t index) noexcept {
    Kinds::destroy(index_, storage_);
    Kinds::make(index, storage_);
    index_ = static_cast<std::uint8_t>(index);
    return storage_;
  }

 private:
  alignas(Kinds::alignment) std::byte storage_[Kinds::size];
  std::uint8_t index_;
};

// These members are defined outside the class, so that `extern template` prevents other source files from instantiating
// them.

template <class List, Copies copies>
Variant<List, copies>::Variant() : index_(0) {
  detail::Lifetime<typename Kinds::Default>::make(storage_);
}

template <class List, Copies copies>
Variant<List, copies>::Variant(const Variant& other)
  requires(copies == Copies::yes)
    : index_(other.index_) {
  Kinds::copy(index_, storage_, other.storage_);
}

template <class List, Copies copies>
Variant<List, copies>::Variant(Variant&& other) noexcept : index_(other.index_) {
  Kinds::move(index_, storage_, other.storage_);
}

template <class List, Copies copies>
Variant<List, copies>& Variant<List, copies>::operator=(const Variant& other)
  requires(copies == Copies::yes)
{
  if (this != &other) *this = Variant(other);
  return *this;
}

template <class List, Copies copies>
Variant<List, copies>& Variant<List, copies>::operator=(Variant&& other) noexcept {
  if (this == &other) return *this;
  Kinds::destroy(index_, storage_);
  index_ = other.index_;
  Kinds::move(index_, storage_, other.storage_);
  return *this;
}

template <class List, Copies copies>
Variant<List, copies>::~Variant() {
  Kinds::destroy(index_, storage_);
}

// These four functions also accept a std::variant, so a caller need not know which kind it has.
using std::get;
using std::get_if;
using std::holds_alternative;
using std::visit;

template <class T, class Kinds, Copies copies>
  requires AlternativeOf<T, Kinds>
bool holds_alternative(const Variant<Kinds, copies>& variant) {
  return variant.index() == Kinds::template index_of<T>;
}

template <class T, class Kinds, Copies copies>
  requires AlternativeOf<T, Kinds>
T* get_if(Variant<Kinds, copies>* variant) {
  if (variant == nullptr || variant->index() != Kinds::template index_of<T>) return nullptr;
  return __builtin_launder(static_cast<T*>(variant->address()));
}

template <class T, class Kinds, Copies copies>
  requires AlternativeOf<T, Kinds>
const T* get_if(const Variant<Kinds, copies>* variant) {
  if (variant == nullptr || variant->index() != Kinds::template index_of<T>) return nullptr;
  return __builtin_launder(static_cast<const T*>(variant->address()));
}

template <class T, class Kinds, Copies copies>
T& get(Variant<Kinds, copies>& variant) {
  T* const held = base::get_if<T>(&variant);
  check(held != nullptr, "the variant holds the requested alternative");
  return *held;
}

template <class T, class Kinds, Copies copies>
const T& get(const Variant<Kinds, copies>& variant) {
  return base::get<T>(const_cast<Variant<Kinds, copies>&>(variant));
}

template <class T, class Kinds, Copies copies>
T&& get(Variant<Kinds, copies>&& variant) {
  return static_cast<T&&>(base::get<T>(variant));
}

template <std::size_t index, class Kinds, Copies copies>
auto* get_if(Variant<Kinds, copies>* variant) {
  return base::get_if<typename Kinds::template At<index>>(variant);
}

template <std::size_t index, class Kinds, Copies copies>
const auto* get_if(const Variant<Kinds, copies>* variant) {
  return base::get_if<typename Kinds::template At<index>>(variant);
}

template <std::size_t index, class Kinds, Copies copies>
auto& get(Variant<Kinds, copies>& variant) {
  return base::get<typename Kinds::template At<index>>(variant);
}

template <std::size_t index, class Kinds, Copies copies>
const auto& get(const Variant<Kinds, copies>& variant) {
  return base::get<typename Kinds::template At<index>>(variant);
}

template <class Visitor, class Kinds, Copies copies>
decltype(auto) visit(Visitor&& visitor, Variant<Kinds, copies>& variant) {
  return Kinds::template visit<detail::Plain>(static_cast<Visitor&&>(visitor), variant.index(), variant.address());
}

template <class Visitor, class Kinds, Copies copies>
decltype(auto) visit(Visitor&& visitor, const Variant<Kinds, copies>& variant) {
  return Kinds::template visit<detail::Constant>(static_cast<Visitor&&>(visitor), variant.index(),
                                                 const_cast<void*>(variant.address()));
}

template <class Visitor, class Kinds, Copies copies>
decltype(auto) visit(Visitor&& visitor, Variant<Kinds, copies>&& variant) {
  return Kinds::template visit<detail::Moved>(static_cast<Visitor&&>(visitor), variant.index(), variant.address());
}

}  // namespace core::base

template <class Kinds, core::base::Copies copies>
struct std::variant_size<core::base::Variant<Kinds, copies>> : std::integral_constant<std::size_t, Kinds::count> {};

template <std::size_t index, class Kinds, core::base::Copies copies>
struct std::variant_alternative<index, core::base::Variant<Kinds, copies>> {
  using type = typename Kinds::template At<index>;
};

// Programs written for earlier releases call std::visit and the others on events and effects. The standard does not
// allow additions to namespace std, so this project's own code never sees these.
#ifndef NOMAD_OWN_BUILD
namespace std {
using core::base::get;
using core::base::get_if;
using core::base::holds_alternative;
using core::base::visit;
}  // namespace std
#endif

// A non-owning reference to a callable, for callback parameters that are only used before the function returns. Unlike
// std::function it neither copies nor allocates, and the compiler generates only one function for each lambda.
#pragma once

#include <type_traits>

namespace core::base {

template <class Signature>
class FunctionRef;

/// Do not store a FunctionRef, because it does not keep the callable alive.
template <class Result, class... Arguments>
class FunctionRef<Result(Arguments...)> {
 public:
  template <class Callable>
    requires(!std::is_same_v<std::remove_cvref_t<Callable>, FunctionRef>)
  FunctionRef(Callable&& callable)
      : callable_(const_cast<void*>(static_cast<const void*>(&callable))),
        call_(&call<std::remove_reference_t<Callable>>) {}

  Result operator()(Arguments... arguments) const { return call_(callable_, static_cast<Arguments&&>(arguments)...); }

 private:
  template <class Callable>
  static Result call(void* callable, Arguments... arguments) {
    return (*static_cast<Callable*>(callable))(static_cast<Arguments&&>(arguments)...);
  }

  void* callable_;
  Result (*call_)(void*, Arguments...);
};

}  // namespace core::base

// The equivalent of `extern template` for a large plain struct: its constructors, assignments and destructor are
// compiled in one source file. Otherwise every file that copies a Job instantiates the containers of all its members.
//
//   struct Job {                      // in the header
//     std::string id;
//     NOMAD_COMPILED_ONCE(Job)
//   };
//   NOMAD_COMPILE_HERE(Job)           // in one source, in the struct's namespace
//
// Within this project such a struct is not an aggregate, and `Job{}` does not zero it: give each number, enumeration
// and Duration a default value. Other projects, which do not define NOMAD_OWN_BUILD, see the plain aggregate, with the
// same layout and behaviour.
#pragma once

// NOLINTBEGIN(bugprone-macro-parentheses): the argument is the name of a type
#ifdef NOMAD_OWN_BUILD
#define NOMAD_COMPILED_ONCE(T) \
  T();                         \
  T(const T&);                 \
  T(T&&) noexcept;             \
  T& operator=(const T&);      \
  T& operator=(T&&) noexcept;  \
  ~T();
#define NOMAD_COMPILE_HERE(T)              \
  T::T() = default;                        \
  T::T(const T&) = default;                \
  T::T(T&&) noexcept = default;            \
  T& T::operator=(const T&) = default;     \
  T& T::operator=(T&&) noexcept = default; \
  T::~T() = default;
#else
#define NOMAD_COMPILED_ONCE(T)
#endif
// NOLINTEND(bugprone-macro-parentheses)

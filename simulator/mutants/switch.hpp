// The switch that guards the known bugs (*.patch in this directory). At most one bug is enabled, for the whole process.
// Production code includes this header only in the patched copies of a NOMAD_MUTANTS build.
#pragma once

#include <atomic>
#include <cstdint>

namespace simulator::mutants {

/// A three-character ID such as "K04", packed into a number.
class Id {
 public:
  consteval Id(const char* text) : number_(number_of(text)) {}
  constexpr std::uint32_t number() const { return number_; }
  static constexpr std::uint32_t number_of(const char* text) {
    std::uint32_t out = 0;
    for (; *text != '\0'; ++text) out = out << 8U | static_cast<unsigned char>(*text);
    return out;
  }

 private:
  std::uint32_t number_;
};

inline std::uint32_t active = 0;  // packed ID of the enabled bug, or 0
/// How often execution reached the enabled bug. A bug that is never reached cannot be found.
inline std::atomic<std::uint64_t> reached{0};

}  // namespace simulator::mutants

inline bool mutant(simulator::mutants::Id which) {
  if (simulator::mutants::active != which.number()) return false;
  simulator::mutants::reached.fetch_add(1, std::memory_order_relaxed);
  return true;
}

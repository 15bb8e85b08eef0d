// Defines the run-time switches for automatically generated mutants. They are used only by the source copies that
// scripts/mutate writes.
//
//   NOMAD_MUTANT=ID      enables one mutant for the whole process
//   NOMAD_MUTANT=count   enables none, and at exit prints "mutant ID REACHED DIFFERED" to stderr for each mutant that
//                        was reached. The counts are exact only if runs use one thread at a time.
#pragma once

#include <cinttypes>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace mutation {

/// One mutant. Each function takes the value that the original code computed and returns the value to use.
class Site {
 public:
  explicit Site(std::uint64_t id) noexcept : id_(id) {
    const char* const wanted = std::getenv("NOMAD_MUTANT");
    if (wanted == nullptr) return;
    counts_ = std::string_view(wanted) == "count";
    is_on_ = !counts_ && std::strtoull(wanted, nullptr, 16) == id;
  }
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;
  ~Site() {
    if (reached_ > 0) std::fprintf(stderr, "mutant %012" PRIx64 " %" PRIu64 " %" PRIu64 "\n", id_, reached_, differed_);
  }

  bool negated(bool value) { return choose(value, !value); }
  bool forced_true(bool value) { return choose(value, true); }
  bool forced_false(bool value) { return choose(value, false); }
  bool dropped() { return choose(false, true); }
  bool less(const auto& a, const auto& b) { return choose(a < b, a <= b); }
  bool less_or_equal(const auto& a, const auto& b) { return choose(a <= b, a < b); }
  bool greater(const auto& a, const auto& b) { return choose(a > b, a >= b); }
  bool greater_or_equal(const auto& a, const auto& b) { return choose(a >= b, a > b); }

 private:
  bool choose(bool original, bool mutated) {
    if (counts_) {
      ++reached_;
      if (original != mutated) ++differed_;
    }
    return is_on_ ? mutated : original;
  }

  std::uint64_t id_;
  bool counts_ = false;
  bool is_on_ = false;
  std::uint64_t reached_ = 0;
  std::uint64_t differed_ = 0;  // how often the mutant would have changed the result
};

template <std::uint64_t Id>
inline Site site{Id};

}  // namespace mutation

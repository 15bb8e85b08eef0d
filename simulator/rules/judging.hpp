// Counts how often each rule judged a case, and how often an excuse waived one. The counts belong to the thread that
// plays the run, so that any function of a rule can add to them. They never influence a run.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <unordered_map>
#include <utility>

namespace simulator {

/// A key is "RULE" or "RULE: excuse".
using Judgements = std::map<std::string, std::uint64_t>;

/// While it exists, cases without a rule's name count for this one. All names must be string literals.
class Judging {
 public:
  explicit Judging(const char* rule) : outer_(std::exchange(rule_, rule)) {}
  Judging(const Judging&) = delete;
  Judging& operator=(const Judging&) = delete;
  ~Judging() { rule_ = outer_; }

  static void count(const char* rule, const char* excuse) { ++counts_[{rule != nullptr ? rule : rule_, excuse}]; }
  /// Returns this thread's counts, and resets them.
  static Judgements take() {
    Judgements out;
    for (const auto& [key, times] : std::exchange(counts_, {}))
      if (key.first != nullptr) out[key.first + (key.second != nullptr ? std::string(": ") + key.second : "")] += times;
    return out;
  }

 private:
  using Key = std::pair<const char*, const char*>;
  struct Hash {
    std::size_t operator()(const Key& key) const noexcept { return std::hash<const void*>()(key.first); }
  };
  const char* outer_;
  static inline thread_local const char* rule_ = nullptr;
  static inline thread_local std::unordered_map<Key, std::uint64_t, Hash> counts_;
};

/// Wraps the comparison that is the point of a rule, where its premises are known to hold.
inline bool judged(bool result, const char* rule = nullptr) { return Judging::count(rule, nullptr), result; }
/// Wraps a condition that waives a case which the rule's sentence covers.
inline bool excused(const char* excuse, bool applies) { return applies && (Judging::count(nullptr, excuse), true); }

}  // namespace simulator

// Stores rules by name or pattern, and finds the rule that applies to a name.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "core/acl/capability.hpp"
#include "core/base/glob.hpp"

namespace core::acl {

template <class C>
class RuleBook {
 public:
  /// Returns the capabilities of `pattern` for modification.
  Allowed<C>& at(std::string_view pattern) {
    return (pattern.contains('*') ? patterns_ : names_)[std::string(pattern)];
  }
  /// Returns the rule with exactly this name, or null.
  const Allowed<C>* find(std::string_view name) const {
    const auto found = names_.find(name);
    return found == names_.end() ? nullptr : &found->second;
  }
  /// Returns the rule with exactly this name, or else the matching pattern with the most literal characters. The result
  /// allows nothing if no rule matches.
  Allowed<C> match(std::string_view name) const {
    if (const Allowed<C>* rule = find(name)) return *rule;
    Allowed<C> closest;
    std::size_t most = 0;  // literal characters in the best pattern
    for (const auto& [pattern, allowed] : patterns_) {
      if (!base::matches_glob(pattern, name)) continue;
      const std::size_t named = pattern.size() - static_cast<std::size_t>(std::ranges::count(pattern, '*'));
      if (named < most) continue;  // the last pattern wins a tie, as in Nomad
      most = named;
      closest = allowed;
    }
    return closest;
  }
  /// Returns the union of all rules.
  Allowed<C> any() const {
    Allowed<C> any;
    for (const auto& [name, allowed] : names_) any = any | allowed;
    for (const auto& [pattern, allowed] : patterns_) any = any | allowed;
    return any;
  }

 private:
  std::map<std::string, Allowed<C>, std::less<>> names_;
  std::map<std::string, Allowed<C>, std::less<>> patterns_;
};

}  // namespace core::acl

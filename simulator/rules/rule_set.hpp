// Owns rules and calls their hooks. A rule that does not override a hook is visited for it only once.
#pragma once

#include <array>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/rules/rule.hpp"

namespace simulator::checkers {

class RuleSet {
 public:
  /// `name` must be a string literal.
  void add(std::string_view name, std::unique_ptr<Rule> rule) {
    for (auto& list : subscribers_) list.push_back({name, rule.get()});
    rules_.push_back(std::move(rule));
  }

  /// The rules of this name hear nothing more. Not for use within visit().
  void retire(std::string_view name) {
    for (auto& list : subscribers_) std::erase_if(list, [&](const Subscriber& one) { return one.name == name; });
  }

  /// Calls `call(name, rule)` for the hook's subscribers, in the order of add(). `call` may visit other hooks.
  template <class Call>
  void visit(Hook hook, const Call& call) {
    auto& list = subscribers_[static_cast<std::size_t>(hook)];
    for (auto one = list.begin(); one != list.end();) {
      const Judging judging(one->name.data());
      call(one->name, *one->rule);
      one = one->rule->ignores(hook) ? list.erase(one) : one + 1;
    }
  }

 private:
  struct Subscriber {
    std::string_view name;
    Rule* rule;
  };

  std::vector<std::unique_ptr<Rule>> rules_;
  std::array<std::vector<Subscriber>, static_cast<std::size_t>(Hook::count)> subscribers_;
};

}  // namespace simulator::checkers

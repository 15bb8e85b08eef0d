// An index of what the allocations on this node hold. A new allocation uses it to find the few that may block it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/alloc/alloc_runner.hpp"
#include "core/model/capacity.hpp"

namespace core::client {

class Holdings {
 public:
  /// Call after each change of the runner. An allocation holds nothing while it waits, or once its end is persisted.
  void update(const AllocRunner& runner);

  /// Returns the allocations that hold a port number or a core that `alloc` wants, or a device or a host volume if it
  /// wants any. Not all of them conflict with it.
  std::set<std::string> rivals_of(const model::Allocation& alloc) const;
  /// The sum over the allocations that have started and not ended.
  const model::Capacity& used() const { return used_; }
  /// True if one of those is about to end.
  bool is_any_ending() const { return ending_ > 0; }

 private:
  struct Held {
    std::uint64_t modify_index = 0;  // of the version from which `claims` were taken
    std::vector<std::string> claims;
    model::Capacity used;
    bool is_ending = false;
  };

  void set_claims(const std::string& id, Held& held, std::vector<std::string> claims);

  std::map<std::string, Held> by_alloc_;
  std::set<std::pair<std::string, std::string>> by_claim_;  // a claim and an allocation ID
  model::Capacity used_;
  std::size_t ending_ = 0;
};

}  // namespace core::client

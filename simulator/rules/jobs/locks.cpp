// LOCK: a variable lock is held until its holder releases it, or until its TTL and lock delay have passed since the
// last renewal. After that, the lock must become free.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "simulator/rules/jobs/list.hpp"

namespace simulator::promises {
namespace {

class Locks final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    moment.state.rows<core::state::Variables>("", [&](const Ref<model::Variable>& variable) {
      if (!variable->lock.id.empty()) held_since_[key_of(*variable)] = variable->modify_time;
      return true;
    });
  }

  Wrong changed(const Change& change) override {
    for (const auto& [before, after] : change.variables) {
      const std::string holder = before == nullptr ? "" : before->lock.id;
      const std::string next = after == nullptr ? "" : after->lock.id;
      if (holder == next) continue;
      if (!holder.empty() && !next.empty())
        return fmt::format("the lock on {} is given to a new holder while it is still held", before->path);
      if (holder.empty()) {
        held_since_[key_of(*after)] = after->modify_time;
        continue;
      }
      const WallTime since = held_since_.extract(key_of(*before)).mapped();
      const std::string path = "/v1/var/" + before->path;
      // Also accept a release request sent shortly before the lock was acquired, because requests can be applied late.
      const auto released = past_.last_asked(path + "?lock-release");
      if (after == nullptr || (released && !is_over(since, *released, terms_.decision_age))) continue;
      const WallTime renewed = std::max(since, past_.last_granted(path + "?lock-renew").value_or(since));
      if (judged(!may_be_over(change.now, renewed, before->lock.ttl + before->lock.lock_delay)))
        return fmt::format("the lock on {} is released before its TTL and lock delay have elapsed", before->path);
    }
    return std::nullopt;
  }

  void owed(const Moment& moment, Debts& debts) const override {
    moment.state.rows<core::state::Variables>("", [&](const Ref<model::Variable>& variable) {
      const auto held = held_since_.find(key_of(*variable));
      if (variable->lock.id.empty() || held == held_since_.end()) return true;
      const auto renewed = past_.last_asked("/v1/var/" + variable->path);
      // A new leader resets the TTL.
      const WallTime since = std::max({held->second, renewed.value_or(held->second), moment.calm_since});
      if (judged(is_over(moment.now, since, variable->lock.ttl + variable->lock.lock_delay)))
        debts.push_back(fmt::format("the lock on {} was not renewed but does not expire", variable->path));
      return true;
    });
  }

 private:
  static std::string key_of(const model::Variable& variable) { return variable.namespace_ + '/' + variable.path; }

  std::map<std::string, WallTime> held_since_;  // when each lock was acquired
};

}  // namespace

std::unique_ptr<Promise> make_locks(const Terms& terms, const Past& past) {
  return std::make_unique<Locks>(terms, past);
}

}  // namespace simulator::promises

// Purges each one-off job (core/model/one_off.hpp) when its allocation has ended, or has not started in time. Its
// caller may be gone by then.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Its keys are those of jobs.
class OneOffJobs : public Reconciler {
 public:
  explicit OneOffJobs(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server

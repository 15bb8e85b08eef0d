// Renews the certificates of a managed cluster's members, replaces and retires its CAs, and deletes old join tokens.
#pragma once

#include "core/server/leader/reconciler.hpp"

namespace core::server {

/// Returns a new secret for signing one certificate.
std::string certificate_secret(Leader& leader);

/// It has one key.
class Certificates : public Reconciler {
 public:
  explicit Certificates(Leader& leader) : Reconciler(leader, {}) {}

 private:
  void all_keys(VisitKey visit) override;
  void keys_of(const state::Touched& row, VisitKey visit) override;
  Decision decide(Now now, const std::string& key, Memory& memory) override;
};

}  // namespace core::server

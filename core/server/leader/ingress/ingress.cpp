#include "core/server/leader/ingress/ingress.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/base/base64.hpp"
#include "core/crypto/certificate.hpp"
#include "core/crypto/pem.hpp"
#include "core/crypto/seal.hpp"
#include "core/server/leader/certificates.hpp"
#include "core/server/leader/ingress/host_names.hpp"
#include "core/server/leader/ingress/ledger.hpp"
#include "core/server/leader/touched_job.hpp"

namespace core::server {
namespace ingress {
namespace {

bool has_host(const model::Allocation& alloc) {
  return alloc.lists_services() && std::ranges::any_of(alloc.services, [](const model::ServiceInstance& one) {
           return std::ranges::any_of(one.tags, [](const std::string& tag) { return host_in_tag(tag).has_value(); });
         });
}

bool is_routed(const state::State& state, std::string_view key) {
  const auto job = state.row<state::Jobs>(key);
  if (job == nullptr) return false;
  bool found = job->status != model::JobStatus::dead && !declared_hosts(*job).empty();
  if (!found)
    state.allocs_of_job(job->namespace_, job->id, [&](const auto& alloc) { return !(found = has_host(*alloc)); });
  return found;
}

state::ChangeVariable change_of(model::VariableChange change, const std::string& path, WallTime now) {
  state::ChangeVariable out{change, {}, now};
  out.variable.namespace_ = own_namespace;
  out.variable.path = path;
  return out;
}

// With the thumbprint (RFC 7638), every proxy can answer every challenge of this account (RFC 8555, section 8.3).
keyring::Items new_account(const std::string& secret) {
  const std::string key = crypto::generate_key(crypto::KeyKind::ecdsa, secret);
  const std::string der = crypto::private_key_of_pem(key)->public_part().der;
  const std::string_view point = std::string_view(der).substr(der.size() - 64);
  const std::string jwk = fmt::format(R"({{"crv":"P-256","kty":"EC","x":"{}","y":"{}"}})",
                                      base::to_base64url(point.substr(0, 32)), base::to_base64url(point.substr(32)));
  return {{"key", key}, {"thumbprint", base::to_base64url(crypto::sha256(jwk))}};
}

}  // namespace

const Record& Ledger::at(const std::string& path) const {
  static const Record none;
  const auto found = records.find(path);
  return found != records.end() ? found->second : none;
}

void Ledger::put(const std::string& path, const keyring::Items& items) {
  if (at(path).items == items) return;
  state::ChangeVariable change = change_of(model::VariableChange::set, path, now);
  if (keyring::seal_items(state, items, rng, change.variable))
    decision.commands.emplace_back(std::move(change));
  else
    decision.error = "the active root key is not available";
}

void Ledger::erase(const std::string& path) {
  if (at(path)) decision.commands.emplace_back(change_of(model::VariableChange::remove, path, now));
}

bool Ledger::has_come(WallTime time) {
  if (time > now) decision.set_alarm(time);
  return time <= now;
}

}  // namespace ingress

void Ingress::all_keys(VisitKey visit) {
  jobs_.reset();
  if (ingress::is_configured(state())) visit(ingress::own_job);
}

void Ingress::keys_of(const state::Touched& row, VisitKey visit) {
  static const std::string own_variables = state::pair_key(ingress::own_namespace, "");
  static const std::string own_job = state::job_key(ingress::own_namespace, ingress::own_job);
  if (row.table == state::Table::variables && row.key.starts_with(own_variables)) visit(ingress::own_job);
  if (!jobs_) return;
  if (row.table == state::Table::nodes && state().node_count() <= 2) visit(ingress::own_job);  // for loopback ports
  if (row.table == state::Table::jobs)
    if (const auto job = state().row<state::Jobs>(row.key); job && !ingress::declared_hosts(*job).empty())
      jobs_->insert(row.key);
  visit_touched_jobs(state(), row, [&](std::string_view key) {
    if (key == own_job || jobs_->contains(key)) visit(ingress::own_job);
  });
}

Decision Ingress::decide(Now now, const std::string& /*key*/, Memory& /*memory*/) {
  if (!ingress::is_configured(state())) {
    jobs_.reset();
    return {};
  }
  if (!jobs_) {
    jobs_.emplace();
    state().hot_jobs("*", "",
                     [&](const auto& job) { return jobs_->insert(state::job_key(job->namespace_, job->id)).second; });
  }
  std::erase_if(*jobs_, [&](const std::string& key) { return !ingress::is_routed(state(), key); });
  ingress::Ledger ledger{state(), leader().rng(), now.wall};
  state().rows<state::Variables>(state::pair_key(ingress::own_namespace, ""), [&](const auto& variable) {
    auto record = ingress::read_record(state(), variable->path);
    if (record)
      ledger.records.emplace(variable->path, std::move(*record));
    else
      ledger.decision.error = "a variable cannot be decrypted";
    return record.has_value();
  });
  if (ledger.decision.error.empty()) {
    if (!ledger.at("account")) ledger.put("account", ingress::new_account(certificate_secret(leader())));
    ingress::decide_orders(ledger, ingress::decide_routes(ledger, *jobs_));
  }
  if (!ledger.decision.error.empty()) return {.error = ledger.decision.error};
  return std::move(ledger.decision);
}

}  // namespace core::server

#include "core/client/servers/alloc_reports.hpp"

#include "core/client/servers/alloc_report.hpp"
#include "core/client/servers/stranded.hpp"
#include "core/describe/hash.hpp"

namespace core::client {
namespace {

constexpr Duration report_delay_for_batching = 200ms;
constexpr Duration update_retry = 5s;
constexpr Duration report_timeout = 30s;
constexpr std::size_t allocs_an_update = 256;

}  // namespace

void AllocReports::on(Turn& turn, const AllocChanged& changed) {
  unreported_.insert(changed.alloc_id);
  if (report_at_ == Instant::never()) report_at_ = turn.now.instant + report_delay_for_batching;
  // When the last allocation has ended, there is nothing to wait for. A dev agent's user is waiting for that report.
  if (is_dev_ && allocs_.active().empty()) report_at_ = std::min(report_at_, turn.now.instant);
}

void AllocReports::on(Turn&, const HostKnown& known) { addresses_.of_host = addresses_of(*known.host); }

void AllocReports::on(Turn& turn, const AddressesChanged& changed) {
  addresses_ = changed;
  for (const auto& [id, runner] : allocs_.active())
    if (is_stranded(runner->alloc())) on(turn, AllocChanged{id});
}

void AllocReports::on(Turn& turn, const ImpairmentChanged& changed) {
  is_impaired_ = changed.is_impaired;
  for (const auto& [id, runner] : allocs_.active()) on(turn, AllocChanged{id});
}

bool AllocReports::is_stranded(const model::Allocation& alloc) const {
  if (alloc.terminal() || alloc.is_migrating()) return false;
  if (const AllocRunner* const runner = allocs_.find(alloc.id); runner != nullptr && has_lost_its_engine(*runner))
    return true;
  return (is_impaired_ && could_start_elsewhere(alloc)) || has_lost_its_address(alloc, addresses_.of_host) ||
         (is_confined_ && !addresses_.of_host.empty() && is_on_wrong_network(alloc, addresses_.offered));
}

void AllocReports::on(Turn&, const AllocRemoved& removed) {
  unreported_.erase(removed.alloc_id);
  acknowledged_.erase(removed.alloc_id);
  health_dropped_.erase(removed.alloc_id);
}

void AllocReports::on(Turn& turn, const Registered& registered) {
  if (registered.index > registration_index_) {
    registration_index_ = registered.index;
    last_number_ = 0;
  }
  if (!unreported_.empty() && report_at_ == Instant::never()) report_at_ = turn.now.instant;
}

void AllocReports::on(Turn& turn, const HeartbeatAnswered& answered) {
  if (answered.stores_health)
    for (const std::string& id : std::exchange(health_dropped_, {})) {
      acknowledged_.erase(id);
      on(turn, AllocChanged{id});
    }
  // A server is reachable again, so retry immediately.
  if (report_at_ != Instant::never() && !unreported_.empty()) report_at_ = turn.now.instant;
}

void AllocReports::on(Turn&, const NodeIdsInUse&) {
  call_.cancel();
  unreported_.clear();
  acknowledged_.clear();
  report_at_ = Instant::never();
}

void AllocReports::wake(Turn& turn) {
  // An undelivered notice may announce a task whose checks are not pending yet.
  if (report_at_ > turn.now.instant || !turn.notices.empty()) return;
  report_at_ = Instant::never();
  // No timer is needed here. The report is scheduled again on Registered, on AllocChanged, or when the pending call
  // completes.
  if (!registration_.is_registered() || !watch_.has_listed() || call_.is_open()) return;
  wire::rpc::AllocsUpdate update{link_.node_id(), link_.credential(), {}, registration_index_, last_number_ + 1};
  Hashes sent;
  for (auto id = unreported_.begin(); id != unreported_.end() && update.allocs.size() < allocs_an_update;) {
    const AllocRunner* const runner = allocs_.find(*id);
    // Unsaved state is reported once it is persisted. A stranded allocation is reported once the servers know what has
    // become of the node, or else its replacement would be stranded too.
    const bool stranded = runner != nullptr && is_stranded(runner->alloc());
    if ((runner != nullptr && !runner->durable() && !is_impaired_) || (stranded && !registration_.is_current())) {
      ++id;
      continue;
    }
    if (runner != nullptr && !allocs_.is_being_removed(*id)) {
      model::Allocation report = report_of(*runner);
      // If the servers send the allocation again and still do not move it, a restore may have undone the request.
      const std::uint64_t hash = describe::hash_of(report) + (stranded ? runner->alloc().alloc_modify_index : 0);
      if (const auto known = acknowledged_.find(*id); known == acknowledged_.end() || known->second != hash) {
        sent[*id] = hash;
        if (stranded) update.stranded.push_back(*id);
        update.allocs.push_back(std::move(report));
      }
    }
    id = unreported_.erase(id);
  }
  if (!update.allocs.empty()) send_batch(turn, std::move(update), sent);
}

void AllocReports::send_batch(Turn& turn, wire::rpc::AllocsUpdate update, const Hashes& sent) {
  ++last_number_;
  if (!update.stranded.empty()) update.node_hash = registration_.node_hash();
  std::set<std::string> with_health;
  for (const model::Allocation& report : update.allocs) {
    // Even a call that fails may be applied, so the servers may no longer have the previous report.
    acknowledged_.erase(report.id);
    health_dropped_.erase(report.id);
    if (!report.unhealthy_checks.empty() || report.tasks_stopping) with_health.insert(report.id);
  }
  call_.send<wire::rpc::Done>(
      turn, std::move(update),
      parts::Wait::limited_elsewhere("a server to store the status of allocations", report_timeout),
      [this, sent, with_health](Turn& next, const wire::rpc::Done& done) {
        for (const auto& [id, hash] : sent) {
          if (allocs_.find(id) == nullptr) continue;
          acknowledged_[id] = hash;
          if (!done.stores_health && with_health.contains(id)) health_dropped_.insert(id);
        }
        if (!unreported_.empty() && report_at_ == Instant::never())
          report_at_ = next.now.instant + report_delay_for_batching;
      },
      [this, sent](Turn& next, const CallFailure& failure) {
        next.log(world::LogLevel::error, "error updating allocations", {{"error", failure.message}});
        for (const auto& [id, hash] : sent) unreported_.insert(id);
        if (failure.code == wire::rpc::FailureCode::node_not_found) next.tell(NodeChanged{});
        report_at_ = next.now.instant + link_.retry_delay(next, failure, update_retry);
      });
}

}  // namespace core::client

#include "core/agent/telemetry/machine_warnings.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/agent/world_calls.hpp"
#include "core/base/utf8.hpp"
#include "core/model/machine_warnings.hpp"

namespace core::agent {
namespace {

constexpr Duration expiry_notice = 30 * 24h;
constexpr int intervals_between_looks = 4;
constexpr std::size_t max_warning_bytes = 500;

// The limits double while the warning is on, so that a disk near a limit does not turn it on and off.
std::string lack_of(const world::DiskUse& disk, bool is_warned_of) {
  constexpr std::uint64_t enough_bytes = std::uint64_t{2} << 30;
  const std::uint64_t factor = is_warned_of ? 2 : 1;
  if (disk.available < factor * std::min(disk.size / 20, enough_bytes)) return "space";
  return disk.inodes_free < factor * (disk.inodes / 100) ? "inodes" : "";
}

}  // namespace

void MachineWarnings::on(Turn& turn, const Started&) {
  if (config_.telemetry.problem_interval > Duration{}) look_at_ = turn.now.instant + 1s;
}

void MachineWarnings::on(Turn& turn, const world::Reloaded& event) {
  certificate_ends_ = event.certificate_ends;
  ca_ends_ = event.ca_ends;
  report(turn);
}

void MachineWarnings::on(Turn& turn, const WarningChanged& changed) {
  raised_.erase(changed.key);
  if (!changed.value.empty()) raised_[changed.key] = base::valid_utf8(changed.value.substr(0, max_warning_bytes));
  report(turn);
}

// A renewal ends the warning at once.
bool MachineWarnings::settle(Turn& turn) {
  const auto& own = admissions_.own();
  if (!own || std::exchange(certificate_ends_, own->expiration_time) == own->expiration_time) return false;
  if (!reported_.contains(model::machine_warning::certificate_ends)) return false;
  report(turn);
  return true;
}

void MachineWarnings::wake(Turn& turn) {
  if (look_at_ > turn.now.instant) return;
  look_at_ = turn.now.instant + intervals_between_looks * config_.telemetry.problem_interval;
  report(turn);
  if (calls_.has_open()) return;
  // Without a limit, a disk that hangs holds only one thread.
  ask(turn, calls_, world::MeasureHost{}, no_limit, [this](Turn& later, const world::HostMeasured& host) {
    disk_lacks_ = lack_of(host.alloc_dir, !disk_lacks_.empty());
    report(later);
  });
}

void MachineWarnings::report(Turn& turn) {
  namespace key = model::machine_warning;
  std::map<std::string, std::string> found = raised_;
  const auto add_end = [&](const char* name, WallTime end, Duration notice) {
    if (end.is_set() && end - turn.now.wall <= notice) found[name] = std::to_string(end.unix_ns / std::nano::den);
  };
  // A managed cluster renews a certificate by the middle of its life.
  const auto& own = admissions_.own();
  add_end(key::certificate_ends, own ? own->expiration_time : certificate_ends_,
          own ? own->certificate_ttl / 4 : expiry_notice);
  add_end(key::ca_ends, ca_ends_, expiry_notice);
  if (!disk_lacks_.empty()) found[key::disk_low] = disk_lacks_;
  if (const model::UnwrappedKeys* const keys = server_ ? server_->state().unwrapped_keys() : nullptr) {
    const auto locked = std::ranges::count_if(
        *keys, [](const auto& one) { return one.second.wrapping_key.empty() && !one.second.error.empty(); });
    if (locked > 0) found[key::keys_locked] = std::to_string(locked);
  }
  if (found == reported_) return;
  server::SettingsChanged change{.tags = found};
  for (const auto& [name, value] : reported_) change.tags.try_emplace(name);
  reported_ = std::move(found);
  if (server_) server_.feed(turn, std::move(change));
  if (client_) client_.feed(turn, client::WarningsChanged{reported_});
}

void MachineWarnings::add_metrics(Now now, std::vector<base::Metric>& out) const {
  if (!ca_ends_.is_set()) return;
  out.push_back(base::Metric::gauge_of("agent.tls.ca.expiration_seconds",
                                       std::chrono::duration<double>(ca_ends_ - now.wall).count()));
}

}  // namespace core::agent

#include "core/server/consensus/impairment.hpp"

#include <algorithm>

namespace core::server {
namespace {

constexpr Duration longest_write = 3s;
constexpr Duration longest_lag = 5s;
constexpr Duration look_interval = 2s;
constexpr std::size_t max_tag_bytes = 120;  // all tags of a member share 512 bytes

}  // namespace

void Impairment::on(Turn& turn, const LeaderIndexSeen& seen) {
  if (is_behind()) return;
  leader_index_ = seen.index;
  leader_index_at_ = turn.now.instant;
}

std::string Impairment::reason(Instant now) const {
  const LogWrite& write = replica_->log_write();
  if (!write.error().empty()) return "cannot write its log: " + write.error();
  if (write.began() <= now - longest_write) return "its disk is not responding";
  if (is_behind() && leader_index_at_ + longest_lag <= now) return "its state lags behind the leader's";
  return {};
}

Instant Impairment::deadline() const {
  if (!reason_.empty()) return look_at_;
  const LogWrite& write = replica_->log_write();
  if (!write.error().empty()) return write.began();
  return std::min(write.began() == Instant::never() ? Instant::never() : write.began() + longest_write,
                  is_behind() ? leader_index_at_ + longest_lag : Instant::never());
}

void Impairment::wake(Turn& turn) {
  if (deadline() > turn.now.instant) return;
  look_at_ = turn.now.instant + look_interval;
  std::string found = reason(turn.now.instant);
  if (found == reason_) return;
  reason_ = std::move(found);
  if (reason_.empty())
    turn.log(world::LogLevel::info, "nomad", "this server has recovered");
  else
    turn.log(world::LogLevel::error, "nomad", "this server is impaired, and sends its clients to other servers",
             {{"reason", reason_}});
  pool_.set_tag(turn, impairment_tag, reason_.substr(0, max_tag_bytes));
  turn.tell(ImpairmentChanged{!reason_.empty()});
}

}  // namespace core::server

#include "core/agent/requests/archive_transfers.hpp"

#include <algorithm>
#include <utility>
#include "core/api/operator/archive_route.hpp"

namespace core::agent {
namespace {

constexpr Duration archive_stall_limit = 2min;
constexpr std::size_t max_archive_part_bytes = 256 << 10;
constexpr int archive_parts_in_flight = 8;
constexpr std::uint64_t max_other_download_bytes = 256 << 20;

}  // namespace

void ArchiveTransfers::send(Turn& turn, const Caller& caller, api::Answer head,
                            std::shared_ptr<const server::SavedArchive> archive) {
  std::uint64_t others = 0;
  for (const auto& [other, one] : transfers_)
    if (one.outgoing != nullptr && one.outgoing != archive) others += one.outgoing->bytes.size();
  if (others > max_other_download_bytes)
    return replies_.fail(turn, caller, 429, "earlier snapshots are still being downloaded, try again later");
  if (caller.is_another_agent()) head.headers[paced_header] = "true";
  replies_.answer(turn, caller, std::move(head), true);
  Transfer transfer{.give_up_at = turn.now.instant + archive_stall_limit, .outgoing = std::move(archive)};
  for (int part = 0; part < archive_parts_in_flight; ++part)
    if (!send_part(turn, caller, transfer)) return;
  transfers_.emplace(caller, std::move(transfer));
}

// Parts grow with what was sent, so a slow link shows progress early.
bool ArchiveTransfers::send_part(Turn& turn, const Caller& caller, Transfer& transfer) {
  const server::ArchiveBytes& bytes = transfer.outgoing->bytes;
  std::string part = bytes.read(
      transfer.sent, std::clamp<std::size_t>(transfer.sent / 4, first_archive_part_bytes, max_archive_part_bytes));
  transfer.sent += part.size();
  replies_.stream(turn, caller, std::move(part), transfer.sent < bytes.size());
  return transfer.sent < bytes.size();
}

void ArchiveTransfers::receive(Turn& turn, const Caller& caller) {
  if (std::ranges::any_of(transfers_, [](const auto& entry) { return entry.second.incoming != nullptr; }))
    return replies_.fail(turn, caller, 503, "too many concurrent uploads: another snapshot is being restored");
  transfers_[caller] = {turn.now.instant + archive_stall_limit, std::make_shared<server::ArchiveBytes>()};
  replies_.answer(turn, caller, {100, {}, ""}, true);
}

std::shared_ptr<const server::ArchiveBytes> ArchiveTransfers::take(Turn& turn, const CallerSent& sent) {
  const auto found = transfers_.find(sent.caller);
  if (found == transfers_.end()) return nullptr;
  Transfer& transfer = found->second;
  transfer.give_up_at = turn.now.instant + archive_stall_limit;
  if (transfer.incoming == nullptr) {
    if (!send_part(turn, sent.caller, transfer)) transfers_.erase(found);
    return nullptr;
  }
  transfer.incoming->append(sent.message);
  // The server says what is wrong with such a file, without waiting for the rest of it.
  const bool is_hopeless =
      transfer.incoming->read(0, 1) != "\x1f" || transfer.incoming->size() > api::max_archive_body_bytes;
  if (sent.message.empty() || is_hopeless) return transfers_.extract(found).mapped().incoming;
  replies_.stream(turn, sent.caller, "", true);
  return nullptr;
}

void ArchiveTransfers::forget(const CallersLeft& left) {
  std::erase_if(transfers_, [&](const auto& entry) { return left.includes(entry.first); });
}

void ArchiveTransfers::wake(Turn& turn) {
  std::erase_if(transfers_, [&](const auto& entry) {
    const auto& [caller, transfer] = entry;
    if (turn.now.instant < transfer.give_up_at) return false;
    const std::string why = "the transfer of the snapshot made no progress for two minutes";
    transfer.incoming != nullptr ? replies_.fail(turn, caller, 408, why) : replies_.cut(turn, caller, why);
    return true;
  });
}

Instant ArchiveTransfers::deadline() const {
  Instant first = Instant::never();
  for (const auto& [caller, transfer] : transfers_) first = std::min(first, transfer.give_up_at);
  return first;
}

}  // namespace core::agent

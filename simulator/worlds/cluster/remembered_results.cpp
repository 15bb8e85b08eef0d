#include "simulator/worlds/cluster/remembered_results.hpp"

#include <algorithm>

#include "core/describe/hash.hpp"

namespace simulator {
namespace {

// A cached result keeps state rows in memory that the servers have since replaced. Its cost is estimated as the size of
// the log entry plus this many bytes for tree nodes.
constexpr std::size_t weight_of_a_result = 2 << 10;
// Cache size limits in bytes. Results up to the lower limit are kept for servers that restart and replay their log.
// Results that a lagging server has not used yet are kept up to the upper limit.
constexpr std::size_t weight_always_kept = 1 << 20;
constexpr std::size_t max_weight_kept = 16 << 20;

std::uint64_t hash_of_both(std::string_view first, std::string_view second) {
  core::describe::Hasher hasher;
  hasher.add(first);
  hasher.add(second);
  return hasher.value();
}

}  // namespace

RememberedResults::Bytes& RememberedResults::find(const core::raft::Payload& payload) {
  if (const auto same = by_address_.find(payload.get()); same != by_address_.end()) return *same->second;
  const std::uint64_t hash = hash_of_both(*payload, "");
  for (auto [at, end] = by_hash_.equal_range(hash); at != end; ++at)
    if (*at->second.payload == *payload) return at->second;
  Bytes& added = by_hash_.emplace(hash, Bytes{payload})->second;
  by_address_.emplace(payload.get(), &added);
  return added;
}

core::raft::Payload RememberedResults::shared(core::raft::Payload bytes) {
  return bytes == nullptr ? nullptr : find(bytes).payload;
}

std::expected<core::server::DecodedCommand, core::server::Unreadable> RememberedResults::decode(
    const core::raft::Entry& entry, std::uint32_t known) {
  if (entry.payload == nullptr) return core::server::decode_command(entry, known);
  known = core::server::known_level(known);
  auto& readings = find(entry.payload).readings;
  const auto found = std::ranges::find_if(
      readings, [&](const auto& reading) { return reading->kind == entry.kind && reading->known == known; });
  Reading* reading = found == readings.end() ? nullptr : found->get();
  std::expected<core::server::DecodedCommand, core::server::Unreadable> decoded;
  if (reading != nullptr && reading->decoded.command != nullptr)
    decoded = reading->decoded;
  else
    decoded = core::server::decode_command(entry, known);
  if (!decoded) return decoded;
  if (reading == nullptr) {
    forget_old();
    const std::size_t weight = entry.payload->size() + weight_of_a_result;
    reading = readings.emplace_back(std::make_unique<Reading>(Reading{entry.kind, known, weight, *decoded})).get();
    kept_.push_back(reading);
    kept_weight_ += weight;
  }
  last_reading_ = reading;
  last_command_ = decoded->command;
  return decoded;
}

core::state::Applied RememberedResults::apply(core::state::State& state, core::server::Origin& origin,
                                              std::uint64_t log_index,
                                              const std::shared_ptr<const core::state::Command>& command) {
  if (command != last_command_) origin = core::server::unknown_origin;
  if (origin == core::server::unknown_origin) return state.apply(log_index, *command);
  Reading& reading = *last_reading_;
  ++reading.uses;
  auto step = std::ranges::find_if(reading.steps,
                                   [&](const Step& one) { return one.before == origin && one.log_index == log_index; });
  if (step == reading.steps.end()) step = reading.steps.insert(step, {origin, log_index, ++last_origin_, nullptr});
  origin = step->after;
  if (step->result != nullptr) {
    state = step->result->state;
    return step->result->applied;
  }
  core::state::Applied applied = state.apply(log_index, *command);
  if (reading.decoded.command != nullptr) step->result = std::make_unique<Result>(Result{state, applied});
  return applied;
}

void RememberedResults::forget_old() {
  while (kept_weight_ > (kept_.empty() || kept_.front()->uses < servers_ ? max_weight_kept : weight_always_kept)) {
    Reading& oldest = *kept_.front();
    kept_.pop_front();
    kept_weight_ -= oldest.weight;
    oldest.decoded = {};
    for (Step& step : oldest.steps) step.result = nullptr;
  }
}

core::raft::SnapshotRef RememberedResults::find_snapshot(core::server::Origin origin,
                                                         const core::raft::SnapshotMeta& meta,
                                                         std::size_t chunk_bytes) {
  for (const Snapshot& one : snapshots_) {
    core::raft::SnapshotRef built = one.built.lock();
    if (built != nullptr && one.origin == origin && one.chunk_bytes == chunk_bytes && built->meta == meta) return built;
  }
  return nullptr;
}

void RememberedResults::add_snapshot(core::server::Origin origin, std::size_t chunk_bytes,
                                     const core::raft::SnapshotRef& verified) {
  std::erase_if(snapshots_, [](const Snapshot& one) { return one.built.expired(); });
  if (origin != core::server::unknown_origin) snapshots_.push_back({origin, chunk_bytes, verified});
}

bool RememberedResults::is_valid(const core::crypto::PublicKey& key, std::string_view token) const {
  return valid_tokens_.contains(hash_of_both(key.der, token));
}

void RememberedResults::add_valid(const core::crypto::PublicKey& key, std::string_view token) {
  valid_tokens_.insert(hash_of_both(key.der, token));
}

}  // namespace simulator

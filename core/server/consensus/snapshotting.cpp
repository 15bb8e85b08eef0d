#include "core/server/consensus/snapshotting.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace core::server {
namespace {

constexpr std::size_t chunks_in_a_part = 8;
constexpr std::size_t min_part_bytes = 256 << 10;
constexpr std::size_t bytes_that_end_a_pause = 1 << 20;
constexpr std::size_t replayed_share = 16;

}  // namespace

std::expected<Snapshotting::Recovered, std::string> Snapshotting::recover(Instant now,
                                                                          const world::DirectoryRead& read) {
  Loaded loaded = config_.loaded ? std::move(*config_.loaded) : Loaded{store_};
  store_ = std::move(loaded.store);
  auto found = config_.loaded ? std::move(loaded.found) : store_.recover(read);
  if (!found) return std::unexpected(found.error());
  Recovered out;
  out.notes = std::move(found->notes);
  wait_again(now);
  if (!found->snapshot) return out;
  const raft::SnapshotMeta& meta = found->snapshot->meta;
  if (!loaded.state) {
    OpenSnapshot work(found->snapshot, config_.level);
    work.run();
    auto state = work.take();
    if (!state)
      return std::unexpected("the snapshot at index " + std::to_string(meta.index.value) +
                             " cannot be restored: " + state.error());
    loaded.state = std::move(*state);
    loaded.plain_bytes = work.plain_bytes();
  }
  stats_.restored.add(loaded.took);
  out.state = std::move(*loaded.state);
  out.meta = meta;
  last_bytes_ = loaded.plain_bytes;
  on_disk_ = begun_at_ = applied_ = meta.index;
  stats_.last_index = meta.index.value;
  stats_.last_term = meta.term.value;
  return out;
}

void Snapshotting::reload(Instant now, std::uint64_t threshold, Duration interval) {
  config_.threshold = threshold;
  if (interval == config_.interval) return;  // or each reload would put the next one off
  config_.interval = interval;
  const Instant before = not_before_;
  wait_again(now);
  not_before_ = std::min(not_before_, before);
}

void Snapshotting::applied(raft::Index index, std::size_t weight) {
  applied_ = index;
  bytes_since_ += weight;
}

void Snapshotting::decoded(Instant now, std::size_t plain_bytes) {
  plain_bytes_since_ += plain_bytes;
  recent_bytes_ += plain_bytes;
  if (recent_bytes_ < bytes_that_end_a_pause) return;
  recent_bytes_ = 0;
  paused_at_ = now + config_.pause;
}

// Replaying a row costs several times as much as restoring it.
bool Snapshotting::is_due_at_a_pause() const {
  return plain_bytes_since_ >= std::max(config_.min_bytes_before_pause, last_bytes_ / replayed_share) &&
         applied_ > begun_at_;
}

// Not all servers at once: each draws its own share of another interval.
void Snapshotting::wait_again(Instant now) {
  not_before_ = now + config_.interval;
  if (config_.interval > Duration{}) not_before_ = not_before_ + rng_.between(Duration{}, config_.interval);
}

bool Snapshotting::wants_build(Instant now) const {
  if (building_ || to_write_ || applied_ == raft::Index{}) return false;
  if (wanted_) return true;
  if (opened_ || opening_ || !store_.idle()) return false;
  // A fixed number of bytes would make the work of a growing state quadratic (Ongaro's dissertation, 5.1.2).
  const bool is_log_large = bytes_since_ >= std::max(config_.max_bytes_between, last_bytes_);
  return (due() && now >= not_before_) || (is_log_large && applied_ > begun_at_) ||
         (is_due_at_a_pause() && now >= paused_at_);
}

Instant Snapshotting::deadline() const {
  if (building_ || to_write_ || opened_ || opening_ || !store_.idle()) return Instant::never();
  return std::min(due() ? not_before_ : Instant::never(), is_due_at_a_pause() ? paused_at_ : Instant::never());
}

world::Compute Snapshotting::build(Instant now, state::State state, raft::SnapshotMeta meta, world::ComputeToken token,
                                   PureResults* shared, Origin origin) {
  check(meta.index == applied_, "every committed entry is applied before a snapshot is built");
  begun_at_ = meta.index;
  bytes_since_ = plain_bytes_since_ = 0;
  wait_again(now);
  building_for_follower_ = std::exchange(wanted_, false);
  parts_ = Parts::none;
  const BuildSnapshot::Form form{
      .compressed = true,
      .part_chunks = building_for_follower_ ? 0 : std::max(chunks_in_a_part, min_part_bytes / config_.chunk_bytes)};
  auto work =
      std::make_shared<BuildSnapshot>(std::move(state), std::move(meta), config_.chunk_bytes, form, shared, origin);
  stats_.copied.add(Duration{});
  building_ = {token, work, now};
  return {token, "build a snapshot", std::move(work)};
}

// That pool's thread has a low priority, so a large snapshot does not take the processor from the event loop.
world::Compute Snapshotting::next_part(world::ComputeToken token) {
  building_->token = token;
  return {.token = token, .label = "build a snapshot", .work = building_->work, .pool = world::Pool::large_requests};
}

world::Compute Snapshotting::open(Instant now, world::ComputeToken token) {
  auto work = std::make_shared<OpenSnapshot>(std::move(to_open_), config_.level);
  to_open_ = nullptr;
  opening_ = {token, work, now};
  return {token, "open a snapshot", std::move(work)};
}

void Snapshotting::take_part(Instant now, std::vector<Output>& out) {
  BuildSnapshot& work = *building_->work;
  building_->token.reset();
  raft::SnapshotRef built = work.take();
  if (!work.error().empty()) {
    ++stats_.failed;
    out.push_back(Failed{work.error()});
    if (parts_ == Parts::in_the_store) store_.abandon();
    parts_ = Parts::lost;
  } else if (parts_ == Parts::none && !work.is_done()) {
    // Otherwise a received one has come since, which is newer.
    const bool is_needed = store_.idle() && !opened_ && built->meta.index > on_disk_;
    parts_ = is_needed ? Parts::in_the_store : Parts::lost;
    if (is_needed) {
      writing_since_ = now;
      whole_since_ = building_->since;
    }
  }
  if (parts_ == Parts::in_the_store) store_.write_part(*built, work.is_done());
  if (!work.is_done() && parts_ != Parts::lost) return;
  if (parts_ != Parts::lost) last_bytes_ = work.plain_bytes();
  stats_.built.add(now - building_->since);
  built_since_ = building_->since;
  building_.reset();
  if (parts_ != Parts::none) built = nullptr;
  if (building_for_follower_) out.push_back(Built{built});
  if (built && built->meta.index > on_disk_) to_write_ = std::move(built);
}

void Snapshotting::computed(Instant now, const world::Computed& computed, std::vector<Output>& out) {
  if (building_ && building_->token == computed.token) {
    take_part(now, out);
  } else if (opening_ && opening_->token == computed.token) {
    const raft::SnapshotRef snapshot = opening_->work->snapshot();
    auto state = opening_->work->take();
    if (state) {
      stats_.restored.add(now - opening_->since);
      opened_bytes_ = opening_->work->plain_bytes();
      opened_.emplace(snapshot, std::move(*state));
    } else {
      ++stats_.refused;
      out.push_back(Received{snapshot->meta, state.error(), opening_->work->is_newer()});
    }
    opening_.reset();
  }
  write_next(now, out);
}

// A received one goes first: this server is of no use until it is in.
void Snapshotting::write_next(Instant now, std::vector<Output>& out) {
  if (!store_.idle()) return;
  writing_since_ = now;
  if (opened_ && !told_ && opened_->first->meta.index > on_disk_) {
    storing_received_ = true;
    return store_.write(opened_->first);
  }
  if (opened_ && !told_) {  // one of our own is newer: Raft is past it, and will say so
    told_ = true;
    out.push_back(Received{opened_->first->meta, ""});
  }
  if (to_write_) {
    storing_received_ = false;
    whole_since_ = built_since_;
    const raft::SnapshotRef next = std::exchange(to_write_, nullptr);
    if (next->meta.index > on_disk_) store_.write(next);
  }
}

void Snapshotting::stored(const raft::SnapshotMeta& meta) {
  on_disk_ = std::max(on_disk_, meta.index);
  begun_at_ = std::max(begun_at_, meta.index);
  stats_.last_index = meta.index.value;
  stats_.last_term = meta.term.value;
}

void Snapshotting::disk_done(Instant now, const world::DiskBatchDone& done, std::vector<Output>& out) {
  const storage::SnapshotStore::Outcome outcome = store_.on(done);
  if (const auto* whole = base::get_if<storage::SnapshotStore::Stored>(&outcome)) {
    stored(whole->meta);
    if (storing_received_) {
      told_ = true;
      out.push_back(Received{whole->meta, ""});
    } else {
      ++stats_.taken;
      stats_.written.add(now - writing_since_);
      stats_.whole.add(now - whole_since_);
      out.push_back(Taken{whole->meta});
    }
  } else if (const auto* failed = base::get_if<storage::SnapshotStore::Failed>(&outcome)) {
    ++stats_.failed;
    wait_again(now);
    if (building_ && parts_ == Parts::in_the_store) {
      parts_ = Parts::lost;
      if (!building_->token) building_.reset();
    }
    if (storing_received_) {
      opened_.reset();
      out.push_back(Received{failed->meta, failed->reason});
    } else {
      out.push_back(Failed{failed->reason});
    }
  } else {
    return write_next(now, out);
  }
  storing_received_ = false;
  write_next(now, out);
}

state::State Snapshotting::installed(const raft::SnapshotMeta& meta) {
  check(opened_ && opened_->first->meta == meta, "Raft installs the snapshot that was stored");
  state::State state = std::move(opened_->second);
  last_bytes_ = opened_bytes_;
  opened_.reset();
  applied_ = meta.index;
  bytes_since_ = plain_bytes_since_ = 0;
  ++stats_.installed;
  return state;
}

}  // namespace core::server

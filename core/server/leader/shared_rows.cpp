#include "core/server/leader/shared_rows.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/describe/compare.hpp"
#include "core/model/namespace.hpp"
#include "core/storage/little_endian.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::server {
namespace {

constexpr std::size_t size_bytes = 4;                 // length prefix of each record
constexpr std::size_t max_command_bytes = 256 << 10;  // a larger row gets a command of its own

/// Calls visit(table, index) for each table in SharedTables.
template <class Visit>
void for_each_shared_table(Visit&& visit) {
  std::size_t place = 0;
  std::apply([&](auto... table) { (visit(table, place++), ...); }, SharedTables{});
}

template <class Table>
bool is_shared(const typename Table::Value& row) {
  if constexpr (std::same_as<Table, state::AclTokens>) return row.global;
  return true;
}

bool has_changed(const SharedIndexes& indexes, const std::optional<SharedIndexes>& seen, std::size_t table) {
  return !seen || (*seen)[table] != indexes[table];
}

template <class Row>
bool is_same(Row a, const Row& b) {
  a.create_index = b.create_index;
  a.modify_index = b.modify_index;
  return describe::equal(a, b);
}

std::uint8_t append(std::string& out, const state::SnapshotEntry& entry) {
  std::string bytes;
  const std::uint8_t level = wire::protobuf::codec_of<state::SnapshotEntry>().append(bytes, &entry);
  storage::put(out, static_cast<std::uint32_t>(bytes.size()));
  out += bytes;
  return level;
}

bool has_jobs(const state::State& state, const std::string& namespace_) {
  bool found = false;
  state.hot_jobs(namespace_, "", [&](const auto& job) { return !(found = job->status != model::JobStatus::dead); });
  return found;
}

/// Batches rows into commands that fit in a log entry.
class Puts {
 public:
  Puts(std::vector<state::Command>& out, WallTime now) : out_(out), now_(now) {}
  void add(const SharedRows::Row& row) {
    if (bytes_ + row.bytes > max_command_bytes) finish();
    rows_.push_back(row.entry);
    bytes_ += row.bytes;
  }
  void finish() {
    if (!rows_.empty()) out_.emplace_back(state::PutRows{std::exchange(rows_, {}), now_});
    bytes_ = 0;
  }

 private:
  std::vector<state::Command>& out_;
  WallTime now_;
  std::vector<state::SnapshotEntry> rows_;
  std::size_t bytes_ = 0;
};

}  // namespace

SharedIndexes shared_indexes(const state::State& state) {
  SharedIndexes out{};
  for_each_shared_table([&]<class Table>(Table, std::size_t place) { out[place] = state.table_index(Table::id); });
  return out;
}

std::string text_of(const SharedIndexes& indexes) { return fmt::format("{}", fmt::join(indexes, ",")); }

std::optional<SharedIndexes> shared_indexes_in(std::string_view text) {
  SharedIndexes out{};
  for (std::uint64_t& index : out) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), index);
    if (error != std::errc{}) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (&index != &out.back() && !text.starts_with(',')) return std::nullopt;
    if (&index != &out.back()) text.remove_prefix(1);
  }
  if (!text.empty()) return std::nullopt;
  return out;
}

std::string write_shared(const state::State& state, const std::optional<SharedIndexes>& seen) {
  const SharedIndexes indexes = shared_indexes(state);
  state::SnapshotHead head;
  head.index = state.index();
  head.table_indexes.assign(indexes.begin(), indexes.end());
  std::string rows;
  std::uint8_t level = append(rows, {head});
  for_each_shared_table([&]<class Table>(Table, std::size_t place) {
    if (!has_changed(indexes, seen, place)) return;
    state.rows<Table>("", [&](const auto& row) {
      if (is_shared<Table>(*row)) level = std::max(level, append(rows, {typename Table::Record{row}}));
      return true;
    });
  });
  std::string out;
  if (level > 1) append(out, {state::SnapshotLevel{level, state.level().version}});
  return out + rows;
}

std::expected<SharedRows, std::string> read_shared(std::string_view bytes, std::uint32_t known) {
  SharedRows out;
  bool has_head = false;
  while (!bytes.empty()) {
    const std::size_t size = bytes.size() < size_bytes ? bytes.size() : storage::get<std::uint32_t>(bytes, 0);
    if (bytes.size() < size_bytes || size > bytes.size() - size_bytes)
      return std::unexpected("the replication response is truncated");
    auto entry = wire::protobuf::decode<state::SnapshotEntry>(bytes.substr(size_bytes, size));
    if (!entry) return std::unexpected("failed to decode the replication response: " + entry.error().text());
    bytes.remove_prefix(size_bytes + size);
    if (const auto* const level = base::get_if<state::SnapshotLevel>(&entry->record)) {
      if (level->level > known)
        return std::unexpected(
            fmt::format("the authoritative region has data that this server does not support: upgrade this server to "
                        "version {} or newer",
                        level->version));
    } else if (const auto* const head = base::get_if<state::SnapshotHead>(&entry->record)) {
      // A newer server may list additional tables after the known ones.
      if (head->table_indexes.size() < out.indexes.size())
        return std::unexpected("the replication response is missing tables");
      std::copy_n(head->table_indexes.begin(), out.indexes.size(), out.indexes.begin());
      has_head = true;
    } else {
      out.rows.push_back({std::move(*entry), size});
    }
  }
  if (!has_head) return std::unexpected("the replication response has no header");
  return out;
}

SharedChanges changes_to(const state::State& own, const SharedRows& wanted, const std::optional<SharedIndexes>& seen,
                         WallTime now) {
  SharedChanges out;
  std::vector<state::Command> puts;
  state::DeleteRows gone{.rows = {}, .time = now};
  Puts whole(puts, now);
  for_each_shared_table([&]<class Table>(Table, std::size_t place) {
    if (!has_changed(wanted.indexes, seen, place)) return;
    std::map<std::string, const SharedRows::Row*> there;
    for (const SharedRows::Row& row : wanted.rows)
      if (const auto* const record = base::get_if<typename Table::Record>(&row.entry.record)) {
        const auto& [value] = *record;
        if (value != nullptr && is_shared<Table>(*value)) there.emplace(Table::key(*value), &row);
      }
    // Skip unchanged rows, and delete rows that no longer exist upstream.
    own.rows<Table>("", [&](const auto& row) {
      if (!is_shared<Table>(*row)) return true;
      const std::string key = Table::key(*row);
      if (const auto found = there.find(key); found != there.end()) {
        const auto& [value] = base::get<typename Table::Record>(found->second->entry.record);
        if (is_same(*value, *row)) there.erase(found);
        return true;
      }
      if constexpr (std::same_as<Table, state::Namespaces>) {
        if (key != model::default_namespace && has_jobs(own, key)) {
          out.in_use.push_back(key);
          return true;
        }
      }
      ++out.rows;
      if constexpr (std::same_as<Table, state::NodePools>)
        out.commands.emplace_back(state::DeleteNodePool{key, now});
      else
        gone.rows.push_back({typename Table::Record{row}});
      return true;
    });
    for (const auto& [key, row] : there) {
      ++out.rows;
      if constexpr (std::same_as<Table, state::NodePools>)
        puts.emplace_back(state::PutNodePool{*base::get<state::NodePoolRecord>(row->entry.record).pool, now});
      else
        whole.add(*row);
    }
  });
  whole.finish();
  // Revoke old permissions before granting new ones.
  if (!gone.rows.empty()) out.commands.emplace_back(std::move(gone));
  std::ranges::move(puts, std::back_inserter(out.commands));
  return out;
}

}  // namespace core::server

// operator snapshot save, restore, inspect, redact, state.
#include <algorithm>
#include <chrono>
#include <limits>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/operator/state_json.hpp"
#include "agent/cli/output/times.hpp"
#include "core/api/search/filter.hpp"
#include "core/server/archive.hpp"
#include "core/server/snapshots.hpp"
#include "core/state/restore.hpp"

namespace agent::cli {
namespace {

// A filter runs on the operator's own machine here.
constexpr core::base::Cost unlimited{std::uint64_t{1} << 62, std::uint64_t{1} << 62};

constexpr const char* snapshot_path = "/v1/operator/snapshot";

// "20261126-1795349797": the day, UTC, and the seconds since 1970.
std::string stamp(std::int64_t nanos) {
  constexpr std::int64_t second = 1'000'000'000, day = 86'400;
  const std::int64_t seconds = nanos / second;
  const std::chrono::sys_days date{std::chrono::days{seconds / day}};
  const std::chrono::year_month_day ymd{date};
  return fmt::format("{:04}{:02}{:02}-{}", static_cast<int>(ymd.year()), static_cast<unsigned>(ymd.month()),
                     static_cast<unsigned>(ymd.day()), seconds);
}

struct Opened {
  std::string bytes;
  core::server::Archive archive;
};

std::expected<Opened, std::string> open_file(Call& call, const std::string& path) {
  auto bytes = read_file(call.io(), path);
  if (!bytes)
    return std::unexpected(fmt::format("Error opening snapshot file {}: {}", agent::cli::quoted(path), bytes.error()));
  auto archive = core::server::open_archive(*bytes);
  if (!archive)
    return std::unexpected(
        fmt::format("Error reading snapshot file {}: {}", agent::cli::quoted(path), archive.error()));
  return Opened{std::move(*bytes), std::move(*archive)};
}

/// When it was saved: its ID ends in the milliseconds since 1970.
std::int64_t saved_at(const core::server::ArchiveMeta& meta) {
  constexpr std::int64_t millisecond = 1'000'000;
  const std::int64_t time = number(parse_json(meta.id.substr(meta.id.rfind('-') + 1)).value_or(Json()));
  return time <= std::numeric_limits<std::int64_t>::max() / millisecond ? time * millisecond : 0;
}

Json archive_meta_json(const core::server::ArchiveMeta& meta) {
  return boost::json::object{
      {"ID", meta.id}, {"Size", meta.size}, {"Index", meta.index}, {"Term", meta.term}, {"Version", meta.version}};
}

/// The archive without the secret parts of root keys. They become inactive: servers that restore it make a new one.
std::expected<std::string, std::string> redacted_archive(const core::server::Archive& archive) {
  // This refuses the snapshot of a newer release, which may have secrets in fields that are not known here.
  if (const auto whole = core::server::open_snapshot(archive.snapshot); !whole) return std::unexpected(whole.error());
  core::state::Restore restore;
  const auto read = core::server::for_each_record(archive.snapshot, [&](core::state::SnapshotEntry entry, std::size_t) {
    if (auto* const record = std::get_if<core::state::RootKeyRecord>(&entry.record);
        record != nullptr && record->key != nullptr) {
      auto key = std::make_shared<core::model::RootKey>(*record->key);
      key->wrapping_key = key->wrapped_key = key->wrapped_signer = key->wrapped_rsa = {};
      key->state = core::model::RootKeyState::inactive;
      record->key = std::move(key);
    }
    const auto added = restore.add(entry.record);
    return added ? std::string() : added.error();
  });
  if (!read) return std::unexpected(read.error());
  auto state = std::move(restore).finish();
  if (!state) return std::unexpected(state.error());
  core::server::SaveArchive save(std::move(*state), archive.snapshot.meta, core::WallTime{saved_at(archive.meta)});
  save.run();
  return save.take();
}

struct RecordTally {
  std::string name;
  std::size_t count = 0;
  std::size_t bytes = 0;

  Row row() const { return {name, std::to_string(count), binary_bytes(static_cast<double>(bytes))}; }
};

/// By kind of record, the largest first.
std::expected<std::vector<RecordTally>, std::string> tally_records(const core::raft::Snapshot& snapshot) {
  std::vector<RecordTally> out;
  const auto& kinds = core::describe::type_of<core::state::SnapshotEntry>().fields.front().type().alternatives;
  for (const auto& kind : kinds) {
    const std::string name(kind().name);
    out.push_back({name.substr(0, name.rfind("Record"))});
  }
  const auto read =
      core::server::for_each_record(snapshot, [&](const core::state::SnapshotEntry& entry, std::size_t bytes) {
        ++out[entry.record.index()].count;
        out[entry.record.index()].bytes += bytes;
        return std::string();
      });
  if (!read) return std::unexpected(read.error());
  std::erase_if(out, [](const RecordTally& one) { return one.count == 0; });
  std::ranges::stable_sort(out, std::greater{}, &RecordTally::bytes);
  return out;
}

/// A row that lacks a field of the filter does not match: one filter is tried on rows of every kind.
void keep_matching_rows(Json& tables, const core::api::Filter& filter) {
  core::base::Budget budget(unlimited);
  for (auto& table : tables.as_object())
    if (auto* const rows = table.value().if_array())
      rows->erase(std::remove_if(rows->begin(), rows->end(),
                                 [&](const Json& row) { return !filter.matches(row, budget).value_or(false); }),
                  rows->end());
}

}  // namespace

int snapshot_save(Call& call) {
  bool stale = false, redact = false;
  call.flags.add("redact", redact, "Leave the root keys out, as `operator snapshot redact` does.");
  call.flags.add("stale", stale, "Let any server answer, with what it knows, not only the leader.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes one argument at most: [<file>]");
  const std::string path =
      call.args.empty() ? fmt::format("nomad-state-{}.snap", stamp(call.io().now())) : call.args[0];
  if (file_exists(call.io(), path)) return call.usage("Destination file already exists: " + agent::cli::quoted(path));
  auto bytes = call.api().bytes(snapshot_path, stale ? Query{{"stale", "true"}} : Query{});
  if (!bytes) return call.fail("Error requesting a snapshot: " + bytes.error().text);
  // A backup that cannot be read is none: better told now.
  const auto archive = core::server::open_archive(*bytes);
  if (!archive) return call.fail("Error verifying the snapshot that came: " + archive.error());
  if (redact) {
    auto redacted = redacted_archive(*archive);
    if (!redacted) return call.fail("Failed to redact snapshot: " + redacted.error());
    *bytes = std::move(*redacted);
  }
  if (auto written = write_new_file(call.io(), path, *bytes); !written)
    return call.fail(fmt::format("Error writing snapshot file {}: {}", agent::cli::quoted(path), written.error()));
  call.output("State file written to " + path);
  return 0;
}

int snapshot_restore(Call& call) {
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  auto done = call.api().put_bytes(snapshot_path, std::move(opened->bytes));
  if (!done) return call.fail("Error restoring the snapshot: " + done.error().text);
  call.output("Snapshot Restored");
  return 0;
}

int snapshot_inspect(Call& call) {
  bool json = false;
  call.flags.add("json", json, "Print it as JSON.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  const auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  const core::server::ArchiveMeta& meta = opened->archive.meta;
  // The records of a newer release may be unreadable; what the archive says of itself is shown all the same.
  const auto tallies = tally_records(opened->archive.snapshot);
  if (!tallies) call.warn("Warning: the records cannot be counted: " + tallies.error());
  boost::json::array stats;
  std::vector<Row> rows{{"Type", "Count", "Size"}};
  RecordTally total{"Total"};
  for (const RecordTally& one : tallies.value_or(std::vector<RecordTally>{})) {
    stats.push_back(boost::json::object{{"Name", one.name}, {"Sum", one.bytes}, {"Count", one.count}});
    rows.push_back(one.row());
    total.count += one.count;
    total.bytes += one.bytes;
  }
  if (json) {
    call.output(pretty(boost::json::object{{"Meta", archive_meta_json(meta)}, {"Stats", stats}}));
    return 0;
  }
  rows.push_back(total.row());
  call.output(format_pairs({{"Created", format_time(saved_at(meta))},
                            {"ID", meta.id},
                            {"Size", binary_bytes(static_cast<double>(meta.size))},
                            {"Index", std::to_string(meta.index)},
                            {"Term", std::to_string(meta.term)},
                            {"Version", std::to_string(meta.version)}}));
  call.output("\n" + format_table(rows));
  return 0;
}

int snapshot_redact(Call& call) {
  if (!call.parse_one("<file>")) return call.exit();
  const auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  const auto redacted = redacted_archive(opened->archive);
  if (!redacted) return call.fail("Failed to redact snapshot: " + redacted.error());
  if (const auto done = replace_file(call.io(), call.args[0], *redacted); !done)
    return call.fail(fmt::format("Error writing snapshot file {}: {}", quoted(call.args[0]), done.error()));
  call.output("Snapshot redacted");
  return 0;
}

int snapshot_state(Call& call) {
  core::base::Budget budget(unlimited);
  std::string filter;
  call.flags.add("filter", filter, "Print only the rows that meet this expression.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  const auto wanted = core::api::Filter::parse(filter, budget);
  if (!filter.empty() && !wanted)
    return call.fail(fmt::format("Invalid filter expression {}: {}", quoted(filter), wanted.error()));
  const auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  const auto state = core::server::open_snapshot(opened->archive.snapshot);
  if (!state)
    return call.fail(
        fmt::format("Error reading snapshot file {}: {}", agent::cli::quoted(call.args[0]), state.error()));
  Json tables = state_json(*state);
  if (!filter.empty()) keep_matching_rows(tables, *wanted);
  tables.as_object()["SnapshotMeta"].emplace_array().push_back(archive_meta_json(opened->archive.meta));
  call.output(pretty(tables));
  return 0;
}

}  // namespace agent::cli

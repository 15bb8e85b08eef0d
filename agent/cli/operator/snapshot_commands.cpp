// Implements the `nomad operator snapshot` commands: save, restore, inspect, redact and state.
#include <algorithm>
#include <chrono>
#include <limits>

#include <fmt/format.h>
#include <boost/json/object.hpp>

#include "agent/cli/commands.hpp"
#include "agent/cli/files.hpp"
#include "agent/cli/operator/key_service.hpp"
#include "agent/cli/operator/nomad_archive.hpp"
#include "agent/cli/operator/restore_report.hpp"
#include "agent/cli/operator/state_json.hpp"
#include "agent/cli/output/times.hpp"
#include "core/api/search/filter.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/migration/hand_over.hpp"
#include "core/migration/read.hpp"
#include "core/server/archive/archive_files.hpp"
#include "core/server/consensus/snapshots.hpp"
#include "core/state/restore.hpp"

namespace agent::cli {
namespace {

// The filter runs locally, so it needs no cost limit.
constexpr core::base::Cost unlimited{std::uint64_t{1} << 62, std::uint64_t{1} << 62};

constexpr const char* snapshot_path = "/v1/operator/snapshot";
constexpr const char* cannot_redact_nomad =
    "Failed to redact snapshot: it was saved by HashiCorp's Nomad; use HashiCorp's CLI to redact it";

// Returns the UTC date and Unix seconds, such as "20261126-1795349797".
std::string stamp(std::int64_t nanos) {
  constexpr std::int64_t second = 1'000'000'000, day = 86'400;
  const std::int64_t seconds = nanos / second;
  const std::chrono::sys_days date{std::chrono::days{seconds / day}};
  const std::chrono::year_month_day ymd{date};
  return fmt::format("{:04}{:02}{:02}-{}", static_cast<int>(ymd.year()), static_cast<unsigned>(ymd.month()),
                     static_cast<unsigned>(ymd.day()), seconds);
}

struct Opened {
  core::server::PackedBytes packed;
  core::server::ArchiveFiles files;
  core::server::Archive archive;  // empty for an archive from HashiCorp's Nomad
};

std::string unreadable_snapshot(const std::string& path, const std::string& why) {
  return fmt::format("Error reading snapshot file {}: {}", agent::cli::quoted(path), why);
}

enum class OwnState { load, only_verify };

std::expected<Opened, std::string> open_file(Call& call, const std::string& path, OwnState own = OwnState::load) {
  const auto packed = open_packed_file(call.io(), path);
  if (!packed)
    return std::unexpected(fmt::format("Error opening snapshot file {}: {}", agent::cli::quoted(path), packed.error()));
  const auto verified = core::server::VerifiedArchive::verify(*packed);
  if (!verified) return std::unexpected(unreadable_snapshot(path, verified.error()));
  if (verified->is_of_nomad()) {
    auto files = verified->files();
    if (!files) return std::unexpected(unreadable_snapshot(path, files.error()));
    return Opened{*packed, std::move(*files), {}};
  }
  if (own == OwnState::only_verify) return Opened{*packed, {verified->meta(), {}}, {}};
  auto archive = verified->open();
  if (!archive) return std::unexpected(unreadable_snapshot(path, archive.error()));
  return Opened{*packed, {verified->meta(), {}}, std::move(*archive)};
}

std::expected<core::state::State, std::string> state_in(const Opened& opened) {
  if (!opened.files.is_of_nomad) return core::server::open_snapshot(opened.archive.snapshot);
  auto read = core::migration::read_nomad_state(opened.files);
  if (!read) return std::unexpected(read.error());
  return std::move(read->state);
}

/// Returns the time of the snapshot, taken from the Unix milliseconds at the end of its ID.
std::int64_t saved_at(const core::server::ArchiveMeta& meta) {
  constexpr std::int64_t millisecond = 1'000'000;
  const std::int64_t time = number(parse_json(meta.id.substr(meta.id.rfind('-') + 1)).value_or(Json()));
  return time <= std::numeric_limits<std::int64_t>::max() / millisecond ? time * millisecond : 0;
}

Json archive_meta_json(const core::server::ArchiveMeta& meta) {
  return boost::json::object{
      {"ID", meta.id}, {"Size", meta.size}, {"Index", meta.index}, {"Term", meta.term}, {"Version", meta.version}};
}

/// Returns the archive without root key material. The keys are marked inactive, so servers generate a new key after a
/// restore.
std::expected<std::string, std::string> redacted_archive(const core::server::Archive& archive) {
  // This rejects a snapshot from a newer release, which may have secrets in unknown fields.
  if (const auto whole = core::server::open_snapshot(archive.snapshot); !whole) return std::unexpected(whole.error());
  core::state::Restore restore;
  const auto read = core::server::for_each_record(archive.snapshot, [&](core::state::SnapshotEntry entry, std::size_t) {
    if (auto* const record = core::base::get_if<core::state::RootKeyRecord>(&entry.record);
        record != nullptr && record->key != nullptr) {
      auto key = std::make_shared<core::model::RootKey>(core::keyring::without_material(*record->key));
      key->state = core::model::RootKeyState::inactive;
      record->key = std::move(key);
    }
    if (auto* const record = core::base::get_if<core::state::ClusterTrustRecord>(&entry.record);
        record != nullptr && record->trust != nullptr) {
      auto trust = std::make_shared<core::model::ClusterTrust>(*record->trust);
      trust->gossip_key.clear();
      trust->gossip_keyring.clear();
      for (core::model::CertificateAuthority& authority : trust->authorities) authority.key.clear();
      record->trust = std::move(trust);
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

using core::migration::Tally;

Row tally_row(const Tally& one) {
  return {one.name, std::to_string(one.count), binary_bytes(static_cast<double>(one.bytes))};
}

/// Counts the records and bytes of each record type.
std::expected<std::vector<Tally>, std::string> tally_records(const core::raft::Snapshot& snapshot) {
  std::vector<Tally> out;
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
  std::erase_if(out, [](const Tally& one) { return one.count == 0; });
  return out;
}

std::expected<std::vector<Tally>, std::string> tally_nomad_records(const core::server::ArchiveFiles& files,
                                                                   std::int64_t now,
                                                                   std::vector<std::string>& left_behind) {
  auto read = core::migration::read_nomad_state(files);
  if (!read) return std::unexpected(read.error());
  left_behind = std::move(read->left_behind);
  const auto moved = core::migration::hand_over(read->state, core::migration::Destination::here, {now});
  left_behind.insert(left_behind.end(), moved.left_behind.begin(), moved.left_behind.end());
  return std::move(read->tallies);
}

/// Removes the rows that do not match the filter from every table. A row does not match if it lacks a field that the
/// filter uses.
void keep_matching_rows(Json& tables, const core::api::Filter& filter) {
  core::base::Budget budget(unlimited);
  for (auto& table : tables.as_object())
    if (auto* const rows = table.value().if_array())
      rows->erase(std::remove_if(rows->begin(), rows->end(),
                                 [&](const Json& row) { return !filter.matches(row, budget).value_or(false); }),
                  rows->end());
}

/// Verifies a snapshot now, so that corruption is found before a restore is needed, and converts it as the flags ask.
/// A snapshot from HashiCorp's servers stays as it is.
std::expected<void, std::string> convert_download(Call& call, std::string& bytes, bool redact, bool for_nomad,
                                                  const core::migration::KeyService& keys, std::string& notes) {
  const auto verified = core::server::VerifiedArchive::verify(bytes);
  if (verified && verified->is_of_nomad()) {
    if (redact) return std::unexpected(cannot_redact_nomad);
    return {};
  }
  const auto archive = verified ? verified->open() : std::unexpected(verified.error());
  if (!archive) return std::unexpected("Error verifying the downloaded snapshot: " + archive.error());
  if (redact) {
    auto redacted = redacted_archive(*archive);
    if (!redacted) return std::unexpected("Failed to redact snapshot: " + redacted.error());
    bytes = std::move(*redacted);
  }
  if (!for_nomad) return {};
  auto exported = export_nomad_archive(call, *archive, keys);
  if (!exported) return std::unexpected("Error converting the snapshot: " + exported.error());
  bytes = std::move(exported->bytes);
  notes = std::move(exported->notes);
  return {};
}

/// Writes a snapshot as it arrives, and names the file once its checksums are verified.
int download_snapshot(Call& call, const Query& query, const std::string& path) {
  std::string error;
  const auto written = fill_new_file(path, 0600, [&](const AppendToFile& append, const std::string& temporary) {
    if (const auto got = call.api().stream(snapshot_path, query, append); !got)
      error = "Error requesting a snapshot: " + got.error().text;
    if (!error.empty() || !append("")) return false;
    const auto packed = open_packed_file({}, temporary);
    const auto verified = packed ? core::server::VerifiedArchive::verify(*packed) : std::unexpected(packed.error());
    if (!verified) error = "Error verifying the downloaded snapshot: " + verified.error();
    return error.empty();
  });
  if (!error.empty()) return call.fail(error);
  if (!written)
    return call.fail(fmt::format("Error writing snapshot file {}: {}", agent::cli::quoted(path), written.error()));
  call.output("State file written to " + path);
  return 0;
}

}  // namespace

int snapshot_save(Call& call) {
  bool stale = false, redact = false;
  std::string format = "own";
  call.flags.add("format", format,
                 "Snapshot format: `own`, or `nomad` for a file that HashiCorp's Nomad 2.0 can restore. The format "
                 "`nomad` is not for backups: it marks all nodes as down and live allocations as lost.",
                 "format");
  std::vector<std::string> keyring_paths;
  add_keyring_flag(call, keyring_paths);
  call.flags.add("redact", redact, "Omit the root keys, as `operator snapshot redact` does.");
  call.flags.add("stale", stale, "Allow a stale snapshot from a follower.");
  if (!call.parse()) return call.exit();
  if (call.args.size() > 1) return call.usage("This command takes at most one argument: [<file>]");
  if (format != "own" && format != "nomad")
    return call.usage(fmt::format("Invalid -format value {}: expected own or nomad", agent::cli::quoted(format)));
  if (redact && format == "nomad") return call.usage("-redact cannot be used with -format nomad");
  const std::string path =
      call.args.empty() ? fmt::format("nomad-state-{}.snap", stamp(call.io().now())) : call.args[0];
  if (file_exists(call.io(), path)) return call.usage("Destination file already exists: " + agent::cli::quoted(path));
  const auto keys = key_service_of(call, keyring_paths);
  if (!keys) return call.fail(keys.error());
  const Query query = stale ? Query{{"stale", "true"}} : Query{};
  if (!redact && format == "own" && !call.io().write_file) return download_snapshot(call, query, path);
  auto bytes = call.api().bytes(snapshot_path, query);
  if (!bytes) return call.fail("Error requesting a snapshot: " + bytes.error().text);
  std::string notes;
  if (const auto converted = convert_download(call, *bytes, redact, format == "nomad", *keys, notes); !converted)
    return call.fail(converted.error());
  if (auto written = write_new_file(call.io(), path, *bytes); !written)
    return call.fail(fmt::format("Error writing snapshot file {}: {}", agent::cli::quoted(path), written.error()));
  call.output("State file written to " + path);
  if (!notes.empty()) call.output(notes);
  return 0;
}

int snapshot_restore(Call& call) {
  ImportOptions options;
  std::vector<std::string> keyring_paths;
  add_keyring_flag(call, keyring_paths);
  add_leave_behind_flag(call, options.leave_behind_kinds);
  call.flags.add("replace", options.replace,
                 "Import a snapshot from HashiCorp's Nomad even if this cluster has jobs or variables. The existing "
                 "jobs and variables are deleted.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  auto opened = open_file(call, call.args[0], OwnState::only_verify);
  if (!opened) return call.fail(opened.error());
  auto keys = key_service_of(call, keyring_paths);
  if (!keys) return call.fail(keys.error());
  options.keys = std::move(*keys);
  if (opened->files.is_of_nomad) return import_nomad_archive(call, opened->files, options);
  const core::server::PackedBytes& packed = opened->packed;
  const auto done = call.io().read_file ? call.api().put_bytes(snapshot_path, packed.read(0, packed.size).value_or(""))
                                        : call.api().upload(snapshot_path, packed.size, packed.read);
  if (!done) return call.fail("Error restoring the snapshot: " + done.error().text);
  call.output("Snapshot Restored");
  print_restore_report(call, *done);
  return 0;
}

int snapshot_inspect(Call& call) {
  bool json = false;
  call.flags.add("json", json, "Print the result as JSON.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  const auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  const core::server::ArchiveMeta& meta = opened->files.meta;
  std::vector<std::string> left_behind;
  auto tallies = opened->files.is_of_nomad ? tally_nomad_records(opened->files, call.io().now(), left_behind)
                                           : tally_records(opened->archive.snapshot);
  // Records from a newer release may be unreadable, but the metadata is still shown.
  if (tallies)
    std::ranges::stable_sort(*tallies, std::greater{}, &Tally::bytes);
  else
    call.warn("Warning: the records cannot be counted: " + tallies.error());
  boost::json::array stats;
  std::vector<Row> rows{{"Type", "Count", "Size"}};
  Tally total{"Total"};
  for (const Tally& one : tallies.value_or(std::vector<Tally>{})) {
    stats.push_back(boost::json::object{{"Name", one.name}, {"Sum", one.bytes}, {"Count", one.count}});
    rows.push_back(tally_row(one));
    total.count += one.count;
    total.bytes += one.bytes;
  }
  if (json) {
    boost::json::object shown{{"Meta", archive_meta_json(meta)}, {"Stats", stats}};
    if (opened->files.is_of_nomad) shown["LeftBehind"] = boost::json::array(left_behind.begin(), left_behind.end());
    call.output(pretty(shown));
    return 0;
  }
  rows.push_back(tally_row(total));
  call.output(format_pairs({{"Created", format_time(saved_at(meta))},
                            {"ID", meta.id},
                            {"Size", binary_bytes(static_cast<double>(meta.size))},
                            {"Index", std::to_string(meta.index)},
                            {"Term", std::to_string(meta.term)},
                            {"Version", std::to_string(meta.version)}}));
  call.output("\n" + format_table(rows));
  if (!left_behind.empty()) call.output(format_left_behind(left_behind));
  return 0;
}

int snapshot_redact(Call& call) {
  if (!call.parse_one("<file>")) return call.exit();
  const auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  if (opened->files.is_of_nomad) return call.fail(cannot_redact_nomad);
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
  call.flags.add("filter", filter, "Print only the rows that match this expression.");
  if (!call.parse()) return call.exit();
  if (call.args.size() != 1) return call.usage("This command takes one argument: <file>");
  const auto wanted = core::api::Filter::parse(filter, budget);
  if (!filter.empty() && !wanted)
    return call.fail(fmt::format("Invalid filter expression {}: {}", quoted(filter), wanted.error()));
  const auto opened = open_file(call, call.args[0]);
  if (!opened) return call.fail(opened.error());
  const auto state = state_in(*opened);
  if (!state) return call.fail(unreadable_snapshot(call.args[0], state.error()));
  Json tables = state_json(*state);
  if (!filter.empty()) keep_matching_rows(tables, *wanted);
  tables.as_object()["SnapshotMeta"].emplace_array().push_back(archive_meta_json(opened->files.meta));
  call.output(pretty(tables));
  return 0;
}

}  // namespace agent::cli

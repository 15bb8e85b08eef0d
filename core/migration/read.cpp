#include "core/migration/read.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/acl/policy.hpp"
#include "core/base/utf8.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/migration/go_struct.hpp"
#include "core/migration/msgpack_tree.hpp"
#include "core/migration/record_kinds.hpp"
#include "core/migration/wrapped_keys.hpp"
#include "core/server/requests/row_limits.hpp"
#include "core/state/restore.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;
using Read = std::expected<void, std::string>;

constexpr std::size_t memory_a_byte = 4;  // memory allowed per input byte; real archives need about 2, and jobs about 3
// The first `first_bytes` of input get a higher allowance, because a small archive may expand more, for example if one
// job has a long list.
constexpr std::size_t memory_a_first_byte = 12;
constexpr std::size_t first_bytes = std::size_t{8} << 20;
constexpr std::size_t min_memory = std::size_t{1} << 20;
constexpr std::uint64_t highest_index = std::uint64_t{1} << 52;
state::Ref<model::Job> imported(const model::Job& stored) {
  model::Job job = jobspec::in_own_form(stored);
  job.consul_token.clear();
  job.vault_token.clear();
  if (job.version_tag) job.version_tag->kept = true;
  return std::make_shared<const model::Job>(std::move(job));
}

std::size_t memory_for(std::size_t state_bytes) {
  return min_memory + memory_a_first_byte * std::min(state_bytes, first_bytes) + memory_a_byte * state_bytes;
}

class StateReader {
 public:
  StateReader(const server::ArchiveFiles& files, const KeyService& service)
      : service_(service), in_(files.state), reading_{memory_for(files.state.size())} {
    head_.index = std::max<std::uint64_t>(files.meta.index, 1);
  }

  std::expected<NomadState, std::string> run() && {
    read_tree(in_);  // the header, which is empty
    for (std::size_t number = 1; in_.ok() && !in_.rest().empty(); ++number) {
      const std::size_t begins = in_.offset();
      const std::uint64_t type = in_.read_uint(0x7f);
      json::value tree = read_tree(in_);
      if (!in_.ok()) break;
      ++tallies_[type].count;
      tallies_[type].bytes += in_.offset() - begins;
      if (const Read read = take(type, tree); !read)
        return std::unexpected(fmt::format("state.bin: record {} at byte {}: {}", number, begins, read.error()));
    }
    if (!in_.ok()) return std::unexpected("state.bin: " + wire::serf::describe(*in_.error()));
    if (head_.index > highest_index) return std::unexpected("the snapshot index is too large");
    return finish();
  }

 private:
  Read take(std::uint64_t type, json::value& tree) {
    if (type > last_open_record) return {};
    const RecordKind* const kind = kind_of_type(type == root_key_meta_record ? std::uint64_t{root_key_record} : type);
    if (kind == nullptr) return std::unexpected(fmt::format("this program does not know records of type {}", type));
    if (type == index_record) take_index(tree);
    if (type == cluster_record) head_.cluster_id = string_of(tree, "ClusterID");
    if (type == service_record) return take_service(tree);
    if (kind->record.empty()) return {};
    if (!tree.is_object()) return std::unexpected(fmt::format("{}: expected a map", kind->name));
    const std::string title = title_of(*kind, tree);
    const Read read = take_row(*kind, title, tree);
    return read ? read : std::unexpected(title + ": " + read.error());
  }

  void take_index(const json::value& tree) {
    const json::value& value = member_of(tree, "Value");
    const std::uint64_t index = value.is_int64() ? std::max<std::int64_t>(value.get_int64(), 0) : 0;
    head_.index = std::max(head_.index, index);
    if (string_of(tree, "Key") == "acl_token_bootstrap") bootstrap_index_ = index;
  }

  // Nomad has a table of service registrations, whereas ours are part of their allocations.
  Read take_service(json::value& tree) {
    if (!tree.is_object()) return std::unexpected("ServiceRegistration: expected a map");
    const json::value name = member_of(tree, "ServiceName");
    tree.get_object()["Name"] = name;
    model::ServiceInstance instance;
    if (const Read read = read_go(describe::type_of<model::ServiceInstance>(), tree, &instance, reading_); !read)
      return std::unexpected("ServiceRegistration: " + read.error());
    const std::string alloc_id(string_of(tree, "AllocID"));
    if (!reading_.spend(2 * sizeof(instance) + alloc_id.size())) return std::unexpected(too_much_memory);
    services_[alloc_id].push_back(std::move(instance));
    return {};
  }

  void attach_services(state::AllocRecord& record) {
    auto found = services_.extract(record.alloc->id);
    if (!found || record.alloc->terminal()) return;
    auto alloc = std::make_shared<model::Allocation>(*record.alloc);
    alloc->services = std::move(found.mapped());
    for (model::ServiceInstance& instance : alloc->services)
      instance.while_pending = alloc->client_status == model::ClientStatus::pending;
    const state::AllocRecord with_services{std::move(alloc), record.job};
    if (const std::string why = server::refusal_of_rows(state::PutRows{{{with_services}}, {}}); !why.empty())
      lose({"records", fmt::format("Services of allocation {}: {}", found.key(), why), "ServiceRegistration"});
    else
      record = with_services;
  }

  Read take_row(const RecordKind& kind, const std::string& title, json::value& tree) {
    if (title == kind.name && kind.record != "SchedulerConfigRecord") return std::unexpected("the record has no ID");
    if (kind.to_ours != nullptr) kind.to_ours(tree.get_object());
    const auto job = kind.type == alloc_record ? take_job_of(tree.get_object()) : 0;
    if (!job) return std::unexpected(job.error());
    state::SnapshotEntry entry;
    const auto [holder, at] = make_record(kind, entry);
    reading_.unknown.clear();
    if (Read read = read_go(holder, tree, at, reading_); !read) return read;
    if (auto* const alloc = base::get_if<state::AllocRecord>(&entry.record)) alloc->job = *job;
    const std::size_t notes_before = out_.left_behind.size();
    note_unknown_fields(kind, title, tree);
    if (Read read = rewrap_key(entry.record, tree); !read) return read;
    std::string why_not = complete(entry.record, tree);
    if (why_not.empty()) why_not = server::refusal_of_rows(state::PutRows{{entry}, {}});
    if (why_not.empty())
      records_.push_back(std::move(entry.record));
    else
      lose({kind.type == root_key_record ? "keys" : "records", title + ": " + why_not, std::string(kind.name)});
    std::size_t kept = sizeof(state::Record);
    for (std::size_t i = notes_before; i < out_.left_behind.size(); ++i)
      kept += sizeof(std::string) + sizeof(Loss) + 3 * out_.left_behind[i].size();
    return reading_.spend(kept) ? Read() : std::unexpected(too_much_memory);
  }

  /// Extracts an allocation's job and returns its number among the embedded jobs, or 0 if the job is missing or too
  /// large. A job shared by many allocations is decoded once.
  std::expected<std::uint64_t, std::string> take_job_of(json::object& alloc) {
    const json::value tree = std::move(alloc["Job"]);
    alloc.erase("Job");
    if (tree.is_null()) return 0;
    std::string key;
    for (const char* const part : {"Namespace", "ID", "CreateIndex", "Version", "JobModifyIndex"})
      key += json::serialize(member_of(tree, part)) + ' ';
    if (const auto known = job_numbers_.find(key); known != job_numbers_.end()) return known->second;
    if (!reading_.spend(sizeof(model::Job) + key.size())) return std::unexpected(too_much_memory);
    model::Job job;
    if (const Read read = read_go(describe::type_of<model::Job>(), tree, &job, reading_); !read)
      return std::unexpected("Job." + read.error());
    const state::EmbeddedJob record{imported(job)};
    // An oversized job is reported when its own record is read.
    if (!server::refusal_of_rows(state::PutRows{{{record}}, {}}).empty()) return job_numbers_[key] = 0;
    records_.emplace_back(record);
    return job_numbers_[key] = ++embedded_jobs_;
  }

  void lose(Loss loss) {
    loss.text = base::valid_utf8(loss.text);
    out_.left_behind.push_back(loss.text);
    out_.losses.push_back(std::move(loss));
  }

  void note_unknown_fields(const RecordKind& kind, const std::string& title, const json::value& tree) {
    constexpr std::size_t max_name_bytes = 256;
    for (const std::string& field : reading_.unknown) {
      if (!told_fields_.insert(field).second && kind.is_history) continue;
      const auto name = [&](std::string_view key) {
        return std::string(kind.name == "Job" ? string_of(tree, key).substr(0, max_name_bytes) : "");
      };
      lose({"fields", fmt::format("{}: its field {} does not exist here", title, field), std::string(kind.name),
            name("Namespace"), name("ID")});
    }
  }

  // Converts a root key that a configured provider wraps.
  Read rewrap_key(state::Record& record, const json::value& tree) {
    auto* const root = base::get_if<state::RootKeyRecord>(&record);
    const auto* const provider = root != nullptr ? provider_of(member_of(tree, "WrappedKeys"), service_) : nullptr;
    if (provider == nullptr) return {};
    auto key = std::make_shared<model::RootKey>(*root->key);
    auto wrapping_key = rewrap_into(*key, member_of(tree, "WrappedKeys"), *provider, service_);
    if (!wrapping_key) return std::unexpected(std::move(wrapping_key.error()));
    unwrapped_[key->key_id].wrapping_key = std::move(*wrapping_key);
    root->key = std::move(key);
    return {};
  }

  /// Finishes converting a decoded record, for example by unwrapping a root key. Returns why the row cannot be
  /// imported, or an empty string on success.
  std::string complete(state::Record& record, const json::value& tree) {
    if (auto* const current = base::get_if<state::JobRecord>(&record)) current->job = imported(*current->job);
    if (auto* const version = base::get_if<state::JobVersionRecord>(&record)) version->job = imported(*version->job);
    if (auto* const scaled = base::get_if<state::ScalingEventsRecord>(&record))
      scaled->events = std::make_shared<const model::JobScalingEvents>(server::shortened(*scaled->events));
    if (const auto* const policy = base::get_if<state::AclPolicyRecord>(&record))
      if (const auto rules = acl::parse(policy->policy->rules); !rules) return rules.error();
    if (auto* const root = base::get_if<state::RootKeyRecord>(&record)) {
      auto key = std::make_shared<model::RootKey>(*root->key);
      if (!unwrapped_.contains(key->key_id))
        if (const Read read = unwrap_into(*key, member_of(tree, "WrappedKeys")); !read) return read.error();
      // Nomad treats a deprecated key as inactive, whereas our leader would delete it.
      if (key->state == model::RootKeyState::deprecated) key->state = model::RootKeyState::inactive;
      root->key = std::move(key);
    }
    return "";
  }

  /// Builds a state from the snapshot header and the records for which `is_wanted` returns true.
  std::expected<state::State, std::string> state_of(bool (*is_wanted)(const state::Record&)) const {
    state::Restore restore;
    if (const Read added = restore.add(head_); !added) return std::unexpected(added.error());
    for (const state::Record& record : records_)
      if (const Read added = is_wanted(record) ? restore.add(record) : Read(); !added)
        return std::unexpected(added.error());
    return std::move(restore).finish();
  }

  // Re-encrypts a variable, binding it to its namespace and path. Returns false if it cannot be imported.
  bool reseal(const state::State& keys, state::VariableRecord& record) {
    auto variable = std::make_shared<model::Variable>(*record.variable);
    const auto key = keyring::usable_key(keys, keys.row<state::RootKeys>(variable->key_id));
    const auto items = key != nullptr ? open_as_nomad(*key, variable->data) : std::nullopt;
    if (items && keyring::seal_items(keys, *items, rng_, *variable)) {
      record.variable = std::move(variable);
      return true;
    }
    const bool is_corrupt = key != nullptr && !items;
    lose({is_corrupt ? "records" : "keys",
          fmt::format(
              "Variables {}/{}: {}", variable->namespace_, variable->path,
              is_corrupt ? "the encrypted data is corrupt" : "its root key or the active root key cannot be imported"),
          "Variables"});
    return false;
  }

  void note_tallies() {
    for (auto& [type, tally] : tallies_) {
      const RecordKind* const kind = kind_of_type(type);
      tally.name = kind != nullptr ? std::string(kind->name) : fmt::format("Enterprise type {}", type);
      const std::string_view loss = kind != nullptr ? kind->loss : "only Nomad Enterprise has such records";
      if (!loss.empty())
        lose({kind != nullptr ? "derived-tokens" : "enterprise",
              fmt::format("{} ({}): {}", tally.name, tally.count, loss), tally.name});
      out_.tallies.push_back(tally);
    }
  }

  std::expected<NomadState, std::string> finish() {
    head_.table_indexes.assign(state::common_table_count, head_.index);
    head_.table_indexes[static_cast<std::size_t>(state::Table::acl_bootstrap)] = bootstrap_index_;
    auto keys =
        state_of([](const state::Record& record) { return base::holds_alternative<state::RootKeyRecord>(record); });
    if (!keys) return std::unexpected(keys.error());
    keys->attach(std::make_shared<const model::UnwrappedKeys>(std::move(unwrapped_)));
    for (state::Record& record : records_)
      if (auto* const alloc = base::get_if<state::AllocRecord>(&record)) attach_services(*alloc);
    std::vector<state::Record> kept;
    for (state::Record& record : records_)
      if (auto* const variable = base::get_if<state::VariableRecord>(&record); !variable || reseal(*keys, *variable))
        kept.push_back(std::move(record));
    records_ = std::move(kept);
    auto all = state_of([](const state::Record&) { return true; });
    if (!all) return std::unexpected(all.error());
    out_.state = std::move(*all);
    note_tallies();
    return std::move(out_);
  }

  const KeyService& service_;
  model::UnwrappedKeys unwrapped_;
  wire::serf::Reader in_;
  GoReading reading_;
  Rng rng_{1};  // a fixed seed is safe: nonces also depend on the key, path and plaintext
  state::SnapshotHead head_;
  std::uint64_t bootstrap_index_ = 0;
  std::vector<state::Record> records_;
  std::map<std::string, std::uint64_t> job_numbers_;
  std::uint64_t embedded_jobs_ = 0;
  std::map<std::string, std::vector<model::ServiceInstance>> services_;  // by allocation ID
  std::map<std::uint64_t, Tally> tallies_;
  std::set<std::string> told_fields_;
  NomadState out_;
};

}  // namespace

std::expected<NomadState, std::string> read_nomad_state(const server::ArchiveFiles& files) {
  return read_nomad_state(files, {});
}

std::expected<NomadState, std::string> read_nomad_state(const server::ArchiveFiles& files, const KeyService& service) {
  return StateReader(files, service).run();
}

}  // namespace core::migration

#include "core/migration/write.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include "core/crypto/seal.hpp"
#include "core/describe/hash.hpp"
#include "core/hcl/parse.hpp"
#include "core/jobspec/nomad_form.hpp"
#include "core/jobspec/support.hpp"
#include "core/keyring/root_keys.hpp"
#include "core/keyring/wrapping.hpp"
#include "core/migration/go_struct.hpp"
#include "core/migration/msgpack_tree.hpp"
#include "core/migration/record_kinds.hpp"
#include "core/migration/wrapped_keys.hpp"
#include "core/server/archive/archive_files.hpp"

namespace core::migration {
namespace {

namespace json = boost::json;

// Nomad indexes these fields as UUIDs. Any other value stops a Nomad server during the restore.
constexpr std::array<std::pair<std::string_view, std::string_view>, 8> uuid_fields{{{"Node", "ID"},
                                                                                    {"Node", "SecretID"},
                                                                                    {"Eval", "ID"},
                                                                                    {"Alloc", "ID"},
                                                                                    {"Alloc", "EvalID"},
                                                                                    {"Deployment", "ID"},
                                                                                    {"ACLToken", "AccessorID"},
                                                                                    {"ACLToken", "SecretID"}}};

bool is_uuid(std::string_view text) {
  constexpr std::string_view shape = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  return std::ranges::equal(text, shape, [](char found, char wanted) {
    return wanted == '-' ? found == '-' : std::string_view("0123456789abcdefABCDEF").contains(found);
  });
}

// Converts a job to Nomad's form. Its scaling policies get IDs, because Nomad also stores them in a separate table.
model::Job exported(const model::Job& stored) {
  model::Job job = jobspec::in_nomad_form(stored);
  for (model::TaskGroup& group : job.task_groups)
    if (group.scaling) group.scaling->id = Rng(describe::hash_of(group.scaling->target)).uuid();
  return job;
}

// Builds the `parameterized` block for export. Nomad's job diff distinguishes `meta_optional = []` from an omitted
// field. Our model does not, so the difference is read from the job source.
json::value parameterized_block_of(const model::Job& job, const model::JobSource& source) {
  json::value out = write_go(job).at("ParameterizedJob");
  const hcl::ParseResult parsed = hcl::parse_any("job", source.source);
  hcl::Diagnostics ignored;
  for (const hcl::Block& written : hcl::find_blocks(*parsed.file.body, "job", 1, ignored))
    for (const hcl::Block& block : hcl::find_blocks(*written.body, "parameterized", 0, ignored))
      for (const auto& [name, key] :
           {std::pair{"meta_required", "MetaRequired"}, std::pair{"meta_optional", "MetaOptional"}})
        if (block.body->find(name) != nullptr && out.at(key).is_null()) out.at(key).emplace_array();
  return out;
}

/// The `WrappedKeys` members of the root keys that providers wrap, by key ID.
using ProviderKeys = std::map<std::string, json::value>;

// Also attaches the wrapping keys to the state, so that its variables can be decrypted.
std::expected<ProviderKeys, std::string> export_provider_keys(state::State& state, const KeyService& service) {
  std::vector<model::RootKey> keys;
  state.rows<state::RootKeys>("", [&](const auto& key) {
    if (keyring::is_wrapped_by_provider(*key)) keys.push_back(*key);
    return true;
  });
  model::UnwrappedKeys unwrapped;
  ProviderKeys out;
  for (model::RootKey& key : keys) {
    const auto failed = [&](const std::string& why) {
      return std::unexpected(fmt::format("root key {}: {}", key.key_id, why));
    };
    const keyring::Provider* const provider = keyring::find_provider(service.providers, key.provider_id);
    if (provider == nullptr)
      return failed(
          fmt::format("only its keyring provider \"{}\" can unwrap it: pass -keyring-config", key.provider_id));
    const auto wrapping_key = service.decrypt(*provider, key.encrypted_wrapping_key);
    if (!wrapping_key) return failed(wrapping_key.error());
    key.wrapping_key.data = unwrapped[key.key_id].wrapping_key = *wrapping_key;
    auto wrapped = rewrapped_for_nomad(key, *provider, service);
    if (!wrapped) return failed(wrapped.error());
    out[key.key_id] = std::move(*wrapped);
  }
  state.attach(std::make_shared<const model::UnwrappedKeys>(std::move(unwrapped)));
  return out;
}

class StateWriter {
 public:
  StateWriter(const state::State& state, WallTime now, ProviderKeys provider_keys)
      : state_(state), now_(now), provider_keys_(std::move(provider_keys)) {}

  std::string run(std::vector<std::string>& left_behind) && {
    out_.map(0);
    write_indexes();
    if (!state_.cluster_id().empty())
      write(cluster_record, json::object{{"ClusterID", state_.cluster_id()}, {"CreateTime", now_.unix_ns}});
    // Node pools and namespaces can exist without stored rows.
    for (const auto& [name, pool] : state_.node_pools()) write_row(state::NodePoolRecord{pool});
    for (const auto& [name, one] : state_.namespaces()) write_row(state::NamespaceRecord{one});
    write_row(state::SchedulerConfigRecord{std::make_shared<const model::SchedulerConfig>(state_.scheduler_config())});
    state_.dump([this](const state::Record& record) {
      take(record);
      return true;
    });
    left_behind = std::move(left_behind_);
    return out_.take();
  }

 private:
  void write(std::uint8_t type, const json::value& tree) {
    out_.uint(type);
    write_tree(out_, tree);
  }

  void write_indexes() {
    for (const RecordKind& kind : record_kinds())
      if (!kind.table.empty()) write(index_record, json::object{{"Key", kind.table}, {"Value", state_.index()}});
    if (const std::uint64_t index = state_.table_index(state::Table::acl_bootstrap); index != 0)
      write(index_record, json::object{{"Key", "acl_token_bootstrap"}, {"Value", index}});
  }

  /// The members of `more` override the row's members.
  void write_row(const state::Record& record, const json::object& more = {}) {
    const RecordKind* const kind = kind_of_record(record);
    if (kind == nullptr) return;
    const RowAt row = row_in(record);
    json::value tree = write_go(row.type, row.at);
    if (kind->to_nomad != nullptr) kind->to_nomad(tree.get_object());
    for (const auto& [name, field] : uuid_fields)
      if (name == kind->name && !is_uuid(string_of(tree, field)))
        return left_behind_.push_back(fmt::format("{}: Nomad requires a UUID as its {}", title_of(*kind, tree), field));
    // Nomad's replication detects changes by these hashes alone.
    if (kind->name.starts_with("ACL") || kind->name == "Namespace" || kind->name == "NodePool")
      tree.get_object()["Hash"] = crypto::sha256(json::serialize(tree));
    for (const auto& member : more) tree.get_object()[member.key()] = member.value();
    write(kind->type, tree);
  }

  void take(const state::Record& record) {
    if (const auto* const current = base::get_if<state::JobRecord>(&record)) return write_job(*current->job);
    if (const auto* const version = base::get_if<state::JobVersionRecord>(&record))
      return write_row(state::JobVersionRecord{std::make_shared<const model::Job>(exported(*version->job))});
    if (const auto* const embedded = base::get_if<state::EmbeddedJob>(&record)) return jobs_.push_back(embedded->job);
    if (const auto* const alloc = base::get_if<state::AllocRecord>(&record)) {
      if (alloc->job != 0) write_row(record, {{"Job", write_go(exported(*jobs_[alloc->job - 1]))}});
      return;
    }
    if (const auto* const root = base::get_if<state::RootKeyRecord>(&record)) return write_key(*root);
    if (const auto* const variable = base::get_if<state::VariableRecord>(&record)) return write_variable(*variable);
    if (!base::holds_alternative<state::NodePoolRecord>(record) &&
        !base::holds_alternative<state::NamespaceRecord>(record) &&
        !base::holds_alternative<state::SchedulerConfigRecord>(record))
      write_row(record);
  }

  void write_job(const model::Job& stored) {
    for (const std::string& key : jobspec::extensions_used(stored))
      left_behind_.push_back(fmt::format("Job {}/{}: Nomad does not support {}", stored.namespace_, stored.id, key));
    const auto job = std::make_shared<const model::Job>(exported(stored));
    json::object more;
    const auto source = state_.row<state::JobSources>(state::version_key(state::Jobs::key(*job), job->version));
    if (job->parameterized_job && source != nullptr) more["ParameterizedJob"] = parameterized_block_of(*job, *source);
    write_row(state::JobRecord{job}, more);
    for (const model::TaskGroup& group : job->task_groups) {
      if (!group.scaling) continue;
      model::ScalingPolicy policy = *group.scaling;
      policy.create_index = job->create_index;
      policy.modify_index = job->job_modify_index;
      write(scaling_policy_record, write_go(policy));
    }
  }

  void write_key(const state::RootKeyRecord& record) {
    const auto made = provider_keys_.find(record.key->key_id);
    const auto wrapped = made != provider_keys_.end() ? std::optional(made->second) : wrapped_for_nomad(*record.key);
    if (!wrapped)
      return left_behind_.push_back(
          fmt::format("Root key {}: the key material is redacted or corrupt", record.key->key_id));
    auto key = std::make_shared<const model::RootKey>(keyring::without_material(*record.key));
    write_row(state::RootKeyRecord{std::move(key)}, {{"WrappedKeys", *wrapped}});
  }

  // Writes a variable in Nomad's encryption format. A lock without items has no root key in our state, but Nomad
  // requires one, so the active key is used.
  void write_variable(const state::VariableRecord& record) {
    auto variable = std::make_shared<model::Variable>(*record.variable);
    const auto items = keyring::open_items(state_, *variable);
    auto key = state_.row<state::RootKeys>(variable->key_id);
    key = keyring::usable_key(state_, key != nullptr ? key : keyring::active_key(state_));
    auto sealed = items && key != nullptr ? seal_as_nomad(*key, *items) : std::nullopt;
    if (!sealed)
      return left_behind_.push_back(
          fmt::format("Variable {}/{}: no root key can decrypt it", variable->namespace_, variable->path));
    variable->data = std::move(*sealed);
    variable->key_id = key->key_id;
    write_row(state::VariableRecord{std::move(variable)});
  }

  const state::State& state_;
  WallTime now_;
  ProviderKeys provider_keys_;
  wire::serf::Writer out_;
  std::vector<state::Ref<model::Job>> jobs_;  // the allocations' jobs; job number 1 is at index 0
  std::vector<std::string> left_behind_;
};

}  // namespace

std::expected<NomadArchive, std::string> write_nomad_archive(const state::State& state, std::uint64_t term,
                                                             WallTime now) {
  return write_nomad_archive(state, term, now, {});
}

std::expected<NomadArchive, std::string> write_nomad_archive(const state::State& state, std::uint64_t term,
                                                             WallTime now, const KeyService& service) {
  state::State readable = state;
  auto keys = export_provider_keys(readable, service);
  if (!keys) return std::unexpected(std::move(keys.error()));
  NomadArchive out;
  // No Raft configuration is written, because the servers that restore the archive keep their own.
  auto bytes = server::pack_files(state.index(), term,
                                  StateWriter(readable, now, std::move(*keys)).run(out.left_behind), {}, now);
  if (!bytes) return std::unexpected(std::move(bytes.error()));
  out.bytes = std::move(*bytes);
  return out;
}

}  // namespace core::migration

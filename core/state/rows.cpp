// Writes and deletes the rows that are stored verbatim: namespaces, ACL objects and root keys.
#include <concepts>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/state/apply.hpp"
#include "core/state/rows.hpp"
#include "core/state/watch.hpp"

namespace core::state {
namespace {

/// Calls use(table, value) for the record's row if its table is in WholeTables.
template <class Use>
bool for_whole_row(const Record& record, Use&& use) {
  return !WholeTables::for_each([&]<class Of>(Of table) {
    const auto* const held = base::get_if<typename Of::Record>(&record);
    if (held == nullptr) return true;
    const auto& [value] = *held;
    if (value != nullptr) use(table, *value);
    return value == nullptr;
  });
}

model::RootKey with_wrapping_of(const model::RootKey& source, model::RootKey key) {
  key.provider = source.provider;
  key.provider_id = source.provider_id;
  key.wrapping_key = source.wrapping_key;
  key.encrypted_wrapping_key = source.encrypted_wrapping_key;
  key.public_signer = source.public_signer;
  key.public_rsa = source.public_rsa;
  key.rewraps = source.rewraps;
  return key;
}

/// Merges concurrent writes to a root key: the leader may add an RSA key to it or rewrap it while an operator rotates
/// or deletes the root key. Neither write undoes the other. Returns nullopt if the root key was deleted.
std::optional<model::RootKey> merged_root_key(const model::RootKey* stored, model::RootKey written) {
  if (stored == nullptr && written.create_index != 0) return std::nullopt;
  if (stored == nullptr) return written;
  if (written.rewraps > stored->rewraps) return with_wrapping_of(written, *stored);
  if (written.rewraps < stored->rewraps) written = with_wrapping_of(*stored, std::move(written));
  if (written.wrapped_rsa.data.empty()) {
    written.wrapped_rsa = stored->wrapped_rsa;
    written.public_rsa = stored->public_rsa;
  } else if (stored->wrapped_rsa.data.empty()) {
    written.state = stored->state;
  }
  return written;
}

}  // namespace

Apply::Error Apply::on(const PutRows& command) {
  for (const SnapshotEntry& entry : command.rows) {
    Error error;
    const auto check = [&]<class Of>(Of, const typename Of::Value& value) { error = check_id("row", Of::key(value)); };
    if (!for_whole_row(entry.record, check)) return "this table does not support PutRows";
    if (!error.empty()) return error;
  }
  record_rows(command.rows, /*are_deleted=*/false);
  for (const SnapshotEntry& entry : command.rows)
    for_whole_row(entry.record, [&]<class Of>(Of, const typename Of::Value& value) {
      if constexpr (std::same_as<Of, RootKeys>) {
        const auto* const stored = tables_.rows<Of>().find(value.key_id);
        if (auto key = merged_root_key(stored != nullptr ? stored->value.get() : nullptr, value))
          put_row<Of>(std::move(*key));
      } else {
        put_row<Of>(value);
      }
    });
  return {};
}

Apply::Error Apply::on(const DeleteRows& command) {
  for (const SnapshotEntry& entry : command.rows) {
    Error error;
    const auto check = [&]<class Of>(Of, const typename Of::Value& value) {
      if constexpr (std::same_as<Of, RootKeys>) error = check_is_unused(value.key_id);
    };
    if (!for_whole_row(entry.record, check)) return "this table does not support DeleteRows";
    if (!error.empty()) return error;
  }
  record_rows(command.rows, /*are_deleted=*/true);
  for (const SnapshotEntry& entry : command.rows)
    for_whole_row(entry.record, [&]<class Of>(Of, const typename Of::Value& value) {
      const std::string key = Of::key(value);
      if (tables_.rows<Of>().contains(key)) erase_row<Of>(key);
    });
  return {};
}

Apply::Error Apply::on(const BootstrapAcl& command) {
  if (auto error = check_id("token", command.token.accessor_id); !error.empty()) return error;
  const std::uint64_t done = tables_.index_of(Table::acl_bootstrap);
  if (done != 0 && command.reset_index != done)
    return fmt::format("ACL bootstrap already done (reset index: {})", done);
  put_row<AclTokens>(command.token);
  touch_table(Table::acl_bootstrap);
  return {};
}

std::pair<Table, std::string> row_of(const Record& record) {
  std::pair<Table, std::string> out{Table::nodes, ""};
  for_whole_row(record, [&]<class Of>(Of, const typename Of::Value& value) { out = {Of::id, Of::key(value)}; });
  return out;
}

}  // namespace core::state

// The table of Nomad's snapshot record types, with their names, our equivalent records and the conversions between
// them.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/object.hpp>

#include "core/state/record.hpp"

namespace core::migration {

/// The Nomad record types that need special handling.
enum NomadRecord : std::uint8_t {
  index_record = 2,
  alloc_record = 4,
  cluster_record = 14,
  scaling_policy_record = 16,
  service_record = 21,
  root_key_meta_record = 24,
  root_key_record = 30,
  last_open_record = 64,  // higher types belong to Nomad Enterprise
};

struct RecordKind {
  std::uint8_t type;
  std::string_view name;      // as Nomad's `operator snapshot inspect` prints it
  std::string_view table{};   // the Nomad table whose index an export sets
  std::string_view record{};  // the name of our record type; empty if the data is derived or not needed
  bool is_history = false;    // if true, an unknown field is reported only once for all such records
  void (*to_ours)(boost::json::object&){};
  void (*to_nomad)(boost::json::object&){};
  std::string_view loss{};  // the consequence of dropping such records
};

std::span<const RecordKind> record_kinds();
/// Returns null if Nomad's community edition has no such record.
const RecordKind* kind_of_type(std::uint64_t type);
/// Returns null if Nomad has no such record.
const RecordKind* kind_of_record(const state::Record& record);

/// Returns a title such as "Job billing/ledger", or only the kind if the record has no ID.
std::string title_of(const RecordKind& kind, const boost::json::value& tree);

/// The type and address of the row that a record contains.
struct RowAt {
  const describe::Type& type;
  const void* at;
};
RowAt row_in(const state::Record& record);
/// Sets `entry` to an empty record of this kind, and returns the member that holds the row.
std::pair<const describe::Type&, void*> make_record(const RecordKind& kind, state::SnapshotEntry& entry);

}  // namespace core::migration

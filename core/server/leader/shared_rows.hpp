// The objects shared by all regions: namespaces, node pools and ACLs, except local tokens. The authoritative region
// serves them as snapshot records, and the other regions' leaders replicate them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/state/state.hpp"

namespace core::server {

/// The replication route. GET takes `seen` in the format of text_of(), and `index` to block until a change.
inline constexpr std::string_view shared_rows_route = "/v1/acl/replication";

/// Tables in write order: referenced rows come first.
using SharedTables = std::tuple<state::Namespaces, state::NodePools, state::AclPolicies, state::AclRoles,
                                state::AuthMethods, state::BindingRules, state::AclTokens>;
/// The last-modified index of each shared table in the authoritative region.
using SharedIndexes = std::array<std::uint64_t, std::tuple_size_v<SharedTables>>;

SharedIndexes shared_indexes(const state::State& state);
/// Formats the indexes as a query value: "12,0,7,...".
std::string text_of(const SharedIndexes& indexes);
std::optional<SharedIndexes> shared_indexes_in(std::string_view text);

/// Encodes all shared rows of the tables that changed since `seen`, or of all tables if `seen` is unset.
std::string write_shared(const state::State& state, const std::optional<SharedIndexes>& seen);

struct SharedRows {
  SharedIndexes indexes{};
  struct Row {
    state::SnapshotEntry entry;
    std::size_t bytes = 0;
  };
  std::vector<Row> rows;
};
/// Decodes the response on a server at level `known`.
std::expected<SharedRows, std::string> read_shared(std::string_view bytes, std::uint32_t known);

struct SharedChanges {
  std::vector<state::Command> commands;  // to be applied one after the other
  std::size_t rows = 0;                  // number of rows changed
  std::vector<std::string> in_use;       // namespaces deleted upstream, but kept until their local jobs end
};
/// Returns the commands that make `own` match `wanted`, for the tables that changed since `seen`.
SharedChanges changes_to(const state::State& own, const SharedRows& wanted, const std::optional<SharedIndexes>& seen,
                         WallTime now);

}  // namespace core::server

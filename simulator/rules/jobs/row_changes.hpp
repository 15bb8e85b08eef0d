// Compares rows before and after a write: which rows of a table differ, and which fields of a row.
#pragma once

#include <initializer_list>
#include <map>
#include <span>
#include <string_view>

#include "core/describe/type.hpp"
#include "simulator/rules/jobs/promise.hpp"

namespace simulator::promises {

using FieldNames = std::initializer_list<std::string_view>;

/// Returns the first field in which two values of a described struct differ, or an empty string. If `among` is true,
/// only the named fields are compared, and otherwise all others.
std::string_view first_difference(const core::describe::Type& type, const void* one, const void* other,
                                  FieldNames names, bool among);
template <class Row>
std::string_view difference_among(const Row& one, const Row& other, FieldNames names) {
  return first_difference(core::describe::type_of<Row>(), &one, &other, names, true);
}
template <class Row>
std::string_view difference_besides(const Row& one, const Row& other, FieldNames names) {
  return first_difference(core::describe::type_of<Row>(), &one, &other, names, false);
}
/// The first difference in what a job file says.
std::string_view difference_in_file(const model::Job& one, const model::Job& other);

inline bool writes_to(const Change& change, core::state::Table table) {
  return change.after.table_index(table) == change.after.index();
}

/// Returns the rows of a table that the write has changed. It visits all rows, so it returns nullopt for a large table.
template <class Of>
std::optional<std::vector<Edit<typename Of::Value>>> edits_of(const Change& change) {
  constexpr std::size_t max_rows = 64;
  using Rows = std::vector<Ref<typename Of::Value>>;
  std::vector<Edit<typename Of::Value>> out;
  if (!writes_to(change, Of::id)) return out;
  const auto rows_in = [](const State& state) {
    Rows rows;
    state.rows<Of>("", [&](const auto& row) { return rows.push_back(row), rows.size() <= max_rows; });
    return rows;
  };
  const Rows before = rows_in(change.before);
  if (excused("the table is large", before.size() > max_rows)) return std::nullopt;
  const Rows after = rows_in(change.after);
  if (excused("the table is large", after.size() > max_rows)) return std::nullopt;
  for (const auto& row : after)
    if (std::ranges::find(before, row) == before.end()) out.push_back({change.before.row<Of>(Of::key(*row)), row});
  for (const auto& row : before)
    if (std::ranges::find(after, row) == after.end() && change.after.row<Of>(Of::key(*row)) == nullptr)
      out.push_back({row, nullptr});
  return out;
}
/// The same, but a large table has no edits.
template <class Of>
std::vector<Edit<typename Of::Value>> known_edits_of(const Change& change) {
  return edits_of<Of>(change).value_or(std::vector<Edit<typename Of::Value>>{});
}

/// Returns the scaling event that the write has added to the job, or null.
const model::ScalingEvent* new_scaling_event(const Change& change, const model::Job& job);
/// Whether the write changes the job's wait for its dependencies, which may store or start a version.
bool changes_wait_of(const Change& change, std::string_view namespace_, std::string_view job_id);

/// The part of ROWS that needs the sorted watch keys of the write: each changed row wakes its blocking queries.
Wrong judge_watch_keys(const Change& change, std::span<const core::state::Touched> touched);

}  // namespace simulator::promises

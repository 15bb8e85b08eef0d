// Lists which job fields the agent implements and which it ignores.
//
// A test checks that every described field reachable from Job is in exactly one of the two tables. When you implement a
// field, move it from `ignored_fields` to `used_fields`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job.hpp"

namespace core::jobspec {

/// The implemented fields of one model type, separated by spaces.
struct UsedFields {
  std::string_view type;
  std::string_view fields;
};

/// A field that is parsed and stored but has no effect. Its nested fields need no rows.
struct IgnoredField {
  std::string_view type;
  std::string_view field;
  std::string_view warning;  // Shown if a job sets the field, followed by the groups and tasks that set it.
};

std::span<const UsedFields> used_fields();
std::span<const IgnoredField> ignored_fields();

/// Returns the reason why the job is unsupported, or "" if it is supported.
std::string refused_here(const model::Job& job);

/// Returns a warning if the group's `count` has no effect, or "" otherwise.
std::string count_warning(const model::Job& job, const model::TaskGroup& group);

/// Returns a warning for each ignored field that the job sets to a non-default value. The job must be canonicalized.
std::vector<std::string> ignored_warnings(const model::Job& job);

/// Whether the field is a job key that HashiCorp's Nomad does not have.
bool is_extension(const describe::Type& type, const describe::Field& field);

/// Returns each such key that the job sets, with the groups and tasks that set it.
std::vector<std::string> extensions_used(const model::Job& job);

}  // namespace core::jobspec

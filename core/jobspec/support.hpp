// What the agent does with each field of a job: it acts upon it, or there is a row here that says that it does not yet.
//
// Every described field that a Job leads to is in exactly one of the two tables; a test holds them to it. Who builds a
// feature moves its field from `ignored_fields` to `used_fields`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/job.hpp"

namespace core::jobspec {

/// Fields of one type of the model that something acts upon, with spaces between them.
struct UsedFields {
  std::string_view type;
  std::string_view fields;
};

/// A field that is read and kept, and has no effect. What is inside it needs no rows of its own.
struct IgnoredField {
  std::string_view type;
  std::string_view field;
  std::string_view warning;  // of a job that uses it; the places follow
};

std::span<const UsedFields> used_fields();
std::span<const IgnoredField> ignored_fields();

/// Why this version takes no such job at all; "" when it does.
std::string refused_here(const model::Job& job);

/// The warning for a group whose `count` has no effect; "" for any other.
std::string count_warning(const model::Job& job, const model::TaskGroup& group);

/// One warning for each row whose field the job uses: sets to something other than what it would have anyway. The job
/// has been canonicalized.
std::vector<std::string> ignored_warnings(const model::Job& job);

}  // namespace core::jobspec

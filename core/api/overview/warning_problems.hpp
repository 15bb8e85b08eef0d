// The problems that machines report about themselves (core/model/machine_warnings.hpp).
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "core/api/overview/problem.hpp"

namespace core::api {

/// In `cause` and `advice`, {0} is the machine's name and {1} is the warning's value.
struct WarningKind {
  const char* key;
  std::string_view kind;
  std::string_view title;
  bool is_critical;
  std::string_view cause;
  std::string_view advice;
};

/// All warnings except those whose value is an expiry time.
std::span<const WarningKind> warning_kinds();

Problem warning_problem(const std::string& machine, const WarningKind& kind, const std::string& value);

}  // namespace core::api

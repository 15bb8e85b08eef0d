// Flags for paginated lists.
#pragma once

#include <cstdint>
#include <string>

#include "agent/cli/call.hpp"

namespace agent::cli {

struct ListFlags {
  std::string filter, token;
  std::int64_t per_page = 0;

  void add_to(Call& call) {
    call.flags.add("filter", filter, "Filter the results with an expression.");
    call.flags.add("per-page", per_page, "Maximum number of results per page.");
    call.flags.add("page-token", token, "Token of the next page.");
    call.formats();
  }
  /// Adds the filter and pagination parameters to `out`.
  Query query(Query out = {}) const {
    if (!filter.empty()) out["filter"] = filter;
    if (!token.empty()) out["next_token"] = token;
    if (per_page > 0) out["per_page"] = std::to_string(per_page);
    return out;
  }
};

}  // namespace agent::cli

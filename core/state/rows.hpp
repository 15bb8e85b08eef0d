#pragma once

#include <string>
#include <utility>

#include "core/state/record.hpp"
#include "core/state/schema.hpp"

namespace core::state {

/// Returns the table and key of a record's row. The key is empty if the table is not in WholeTables.
std::pair<Table, std::string> row_of(const Record& record);

}  // namespace core::state

// Lists of UID and GID ranges that tasks may not use, such as "0,1000-1999".
#pragma once

#include <string>
#include <string_view>

namespace core::drivers::exec {

/// Returns an error that refers to the list as `name`, or "" if the list is valid.
std::string check_id_ranges(std::string_view name, std::string_view list);

}  // namespace core::drivers::exec

// Rewords an engine's error for people. Nothing is decided by the result.
#pragma once

#include <string>
#include <string_view>

namespace core::drivers::engine {

/// The engine, its shim and its runtime each put a prefix before an error. Returns "CAUSE (PREFIXES)", so that the
/// cause is read first and a search for any of the words still succeeds. Other errors are returned unchanged.
std::string cause_first(std::string_view error);

}  // namespace core::drivers::engine

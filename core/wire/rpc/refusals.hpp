// The messages of those failures with the code `refused` that a client tells apart. Released agents send and expect
// them, so they must not change.
#pragma once

#include "core/base/phrase.hpp"

namespace core::wire::rpc::refusal {

/// Of a node's registration. The gap is the reason.
inline constexpr base::Phrase not_introduced{"Permission denied: {}"};
/// Of a claim. The gap is the volume's ID.
inline constexpr base::Phrase unknown_volume{"volume not found: {}"};
inline constexpr const char* alloc_stopped = "the allocation has been stopped";

}  // namespace core::wire::rpc::refusal

// What a capture from an archive of HashiCorp's Nomad needs beyond the state that core/migration reads.
#pragma once

#include <string>
#include <vector>

#include "core/migration/read.hpp"
#include "simulator/tools/rehearse/capture.hpp"

namespace simulator::rehearse {

/// Returns the addresses of the Raft voters, or nothing if the archive does not list them. Verify the archive first.
std::vector<std::string> voters_in_nomad_archive(const core::server::PackedBytes& bytes);

/// Undoes what the reader changes for an import, and adds a doubt for whatever it left out that could matter.
/// `capture` must have been taken from `read.state`.
void complete_nomad_capture(Capture& capture, const core::migration::NomadState& read);

}  // namespace simulator::rehearse

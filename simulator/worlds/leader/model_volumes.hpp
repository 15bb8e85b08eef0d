// Creates and deletes dynamic host volumes. The real routes need calls to the client, which a lone leader cannot make.
#pragma once

#include <deque>

#include "simulator/drive/generated/steps.hpp"
#include "simulator/worlds/leader/model_client.hpp"

namespace simulator::quick {

/// Carries out the request and returns true if it creates or deletes a host volume.
bool serve_volume_request(const generated::Request& request, LoneLeader& leader, std::deque<ModelClient>& clients,
                          core::WallTime now, core::Rng& rng);

}  // namespace simulator::quick

// The devices and the external driver of a model client, as its node reports them during their faults.
#pragma once

#include <string>

#include "core/base/rng.hpp"
#include "core/model/node.hpp"
#include "simulator/drive/generated/steps.hpp"
#include "simulator/worlds/leader/agenda.hpp"
#include "simulator/worlds/leader/model_client.hpp"

namespace simulator::quick {

inline constexpr const char* external_driver = "external";

/// Gives most nodes the external driver and a few devices. Returns a description of them.
std::string add_plugins(core::model::Node& node, core::Rng& rng);

/// Changes the client's node now, and changes it back after the outage.
void play_outage(const generated::DeviceOutage& outage, ModelClient& client, Agenda& agenda);
void play_outage(const generated::PluginOutage& outage, ModelClient& client, Agenda& agenda);

}  // namespace simulator::quick

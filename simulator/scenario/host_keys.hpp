// Declares the scenario keys for machines, tasks and external services, and for the actions on them.
#pragma once

#include "simulator/scenario/describe.hpp"
#include "simulator/scenario/scenario.hpp"

namespace simulator {

void describe(Keys<MachinePlan>& keys);
void describe(Keys<TaskPlan>& keys);
void describe(Keys<CallPlan>& keys);
void describe(Keys<OutsidePlan>& keys);
void describe(Keys<ImagePlan>& keys);
void describe(Keys<ArtifactPlan>& keys);
void describe(Keys<SiteOutage>& keys);
void describe(Keys<SitePlan>& keys);

void describe(Keys<Reboot>& keys);
void describe(Keys<EngineRestart>& keys);
void describe(Keys<EngineHang>& keys);
void describe(Keys<OutOfMemory>& keys);
void describe(Keys<FailChecks>& keys);
void describe(Keys<LookUpService>& keys);
void describe(Keys<ServiceTrouble>& keys);

// plugin_keys.cpp
void describe(Keys<DevicePlan>& keys);
void describe(Keys<PluginFault>& keys);
void describe(Keys<DeviceFault>& keys);
void check_plugins(const MachinePlan& machine, const yaml::Value& value, Reading& reading);
/// Fails if a workload or a fault names a driver, plugin or device that no machine has.
void check_plugin_names(const Scenario& scenario, const yaml::Value& root, Reading& reading);

}  // namespace simulator

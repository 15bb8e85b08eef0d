// Declares the keys of the scenario language's actions, except for the actions in host_keys.hpp.
#pragma once

#include "simulator/scenario/actions.hpp"
#include "simulator/scenario/describe.hpp"

namespace simulator {

void describe(Keys<RunJob>& keys);
void describe(Keys<StopJob>& keys);
void describe(Keys<Drain>& keys);
void describe(Keys<RebalanceJobs>& keys);
void describe(Keys<OperatorCommand>& keys);
void describe(Keys<Crash>& keys);
void describe(Keys<PowerLoss>& keys);
void describe(Keys<Start>& keys);
void describe(Keys<Restart>& keys);
void describe(Keys<StopAgent>& keys);
void describe(Keys<Reformat>& keys);
void describe(Keys<Clone>& keys);
void describe(Keys<RemoveData>& keys);
void describe(Keys<Backup>& keys);
void describe(Keys<ConsulAway>& keys);
void describe(Keys<ConsulKey>& keys);
void describe(Keys<VaultTrouble>& keys);
void describe(Keys<Replace>& keys);
void describe(Keys<Pause>& keys);
void describe(Keys<Resume>& keys);
void describe(Keys<Slow>& keys);
void describe(Keys<Upgrade>& keys);
void describe(Keys<Reload>& keys);
void describe(Keys<Leave>& keys);
void describe(Keys<ForceLeave>& keys);
void describe(Keys<Join>& keys);
void describe(Keys<Partition>& keys);
void describe(Keys<Heal>& keys);
void describe(Keys<Loss>& keys);
void describe(Keys<Flaky>& keys);
void describe(Keys<ClockChange>& keys);
void describe(Keys<DiskFull>& keys);
void describe(Keys<DiskReadOnly>& keys);
void describe(Keys<DiskHang>& keys);
void describe(Keys<NoDescriptors>& keys);
void describe(Keys<ForgetConnections>& keys);
void describe(Keys<NewAddress>& keys);
void describe(Keys<ClusterLeave>& keys);
void describe(Keys<ClusterRecover>& keys);
void describe(Keys<ClusterRestore>& keys);
void describe(Keys<DiskSlow>& keys);
void describe(Keys<DiskCorrupt>& keys);
void describe(Keys<DiskTorn>& keys);
void describe(Keys<SyncError>& keys);
void describe(Keys<ReadError>& keys);
void describe(Keys<Intrude>& keys);
void describe(Keys<ExpensiveRequest>& keys);

}  // namespace simulator

#include "tests/support/wire_types.hpp"

#include "core/base/address.hpp"
#include "core/client/devices/known_devices.hpp"
#include "core/client/stored.hpp"
#include "core/drivers/external/run_record.hpp"
#include "core/model/acl.hpp"
#include "core/model/allocation.hpp"
#include "core/model/autopilot.hpp"
#include "core/model/deployment.hpp"
#include "core/model/evaluation.hpp"
#include "core/model/job.hpp"
#include "core/model/job_source.hpp"
#include "core/model/namespace.hpp"
#include "core/model/node.hpp"
#include "core/model/node_pool.hpp"
#include "core/model/plan.hpp"
#include "core/model/resources.hpp"
#include "core/model/scheduler_config.hpp"
#include "core/model/service.hpp"
#include "core/model/variable.hpp"
#include "core/state/command.hpp"
#include "core/state/record.hpp"
#include "core/wire/csi/messages.hpp"
#include "core/wire/plugin/base.hpp"
#include "core/wire/plugin/device.hpp"
#include "core/wire/plugin/driver.hpp"
#include "core/wire/plugin/hclspec.hpp"
#include "core/wire/protobuf/recording.hpp"
#include "core/wire/rpc/messages.hpp"
#include "core/wire/rpc/volume_call.hpp"
#include "core/world/world.hpp"

namespace tests {
namespace {

template <class... T>
void add(std::vector<ValueType>& out) {
  (out.push_back(value_type<T>()), ...);
}

void add_time(std::vector<ValueType>& out) { add<core::base::Instant, core::base::Now>(out); }
void add_address(std::vector<ValueType>& out) { add<core::base::Address>(out); }
void add_model_resources(std::vector<ValueType>& out) {
  using namespace core::model;
  add<Constraint, Affinity, SpreadTarget, Spread, Port, DnsConfig, CniConfig, NetworkResource, RequestedDevice,
      NumaResource, Resources, AllocatedCpu, AllocatedMemory, AllocatedDevice, AllocatedTaskResources, AllocatedPort,
      AllocatedSharedResources, TaskLifecycle, AllocatedResources>(out);
}
void add_model_service(std::vector<ValueType>& out) {
  using namespace core::model;
  add<WorkloadIdentity, CheckRestart, ServiceCheck, ServiceWeights, Service, ServiceInstance>(out);
}
void add_model_job(std::vector<ValueType>& out) {
  using namespace core::model;
  add<RestartPolicy, ReschedulePolicy, MigrateStrategy, UpdateStrategy, EphemeralDisk, LogConfig, DispatchPayload,
      Artifact, ChangeScript, WaitConfig, Template, Vault, VolumeMountOptions, VolumeRequest, VolumeMount,
      ScalingPolicy, CsiPluginConfig, Action, Secret, TaskScheduleCron, TaskSchedule, Task, Consul, DisconnectStrategy,
      TaskGroup, MultiregionStrategy, MultiregionRegion, Multiregion, PeriodicConfig, ParameterizedJobConfig,
      JobDependency, JobDependencies, DependencyRun, JobAdmission, JobGate, JobUiLink, JobUiConfig, JobVersionTag, Job,
      TaskGroupSummary, JobChildrenSummary, JobSummary, PeriodicLaunch, JobSource, ScalingEvent, JobScalingEvents>(out);
}
void add_model_allocation(std::vector<ValueType>& out) {
  using namespace core::model;
  add<TaskEvent, TaskState, RestartTurn, DesiredTransition, RescheduleEvent, RescheduleTracker, AllocDeploymentStatus,
      NodeScore, AllocMetric, AllocNetworkStatus, AllocStateChange, UnhealthyCheck, Handover, Allocation>(out);
}
void add_client(std::vector<ValueType>& out) {
  using namespace core::client;
  add<StoredTask, StoredNetwork, StoredTasks, StoredAlloc, StoredMetadata, StoredPluginDevices, StoredDevices>(out);
}
void add_model_node_pool(std::vector<ValueType>& out) {
  add<core::model::NodePoolSchedulerConfig, core::model::FifoQueue, core::model::TenantFairshare, core::model::QueueAge,
      core::model::QueueJobSize, core::model::DynamicPriority, core::model::BatchQueueConfig, core::model::NodePool>(
      out);
}
void add_model_acl(std::vector<ValueType>& out) {
  using namespace core::model;
  add<ClientAssertionKey, ClientAssertion>(out);
  add<JobAcl, AclPolicy, AclRole, AclToken, OneTimeToken, AuthMethodConfig, AuthMethod, BindingRule>(out);
}
void add_model_namespace(std::vector<ValueType>& out) {
  using namespace core::model;
  add<NamespaceCapabilities, NamespaceNodePools, Namespace>(out);
}
void add_model_variable(std::vector<ValueType>& out) {
  using namespace core::model;
  add<VariableLock, Variable, RootKey>(out);
}
void add_model_scheduler_config(std::vector<ValueType>& out) {
  add<core::model::PreemptionConfig, core::model::SchedulerConfig>(out);
}
void add_model_autopilot(std::vector<ValueType>& out) { add<core::model::AutopilotConfig>(out); }
void add_model_deployment(std::vector<ValueType>& out) {
  using namespace core::model;
  add<DeploymentState, Deployment, DeploymentChange, DeploymentSize>(out);
}
void add_model_evaluation(std::vector<ValueType>& out) {
  using namespace core::model;
  add<Evaluation>(out);
}
void add_model_node(std::vector<ValueType>& out) {
  using namespace core::model;
  add<DeviceAttribute, DeviceLocality, NodeDevice, NodeDeviceGroup>(out);
  add<NodeCpu, NodeMemory, NodeDisk, NodeNetworkAddress, NodeNetwork, NodeResources, NodeReservedCpu,
      NodeReservedNetworks, NodeReservedResources, DriverInfo, HostVolume, NodeEvent, DrainSpec, DrainStrategy,
      DrainMetadata, Node>(out);
}
void add_model_plan(std::vector<ValueType>& out) {
  using namespace core::model;
  add<DesiredUpdates, AllocStop, Plan, PlanResult, AnnouncedProblem, JobRun, RunHistory, Author, HistoryEntry,
      RebalanceMove, Rebalance>(out);
  add<CertificateAuthority, RevokedKey, ClusterGeneration, ClusterTrust, ClusterMember, JoinToken>(out);
}
void add_state_command(std::vector<ValueType>& out) {
  using namespace core::state;
  add<ClientReport, RegisterNode, DeregisterNodes, UpdateNodeStatus, UpdateNodeEligibility, RegisterJob, DeregisterJob,
      UpdateEvals, JobName, DeleteEvals, ApplyPlanResult, UpdateAllocsFromClient, UpdateDesiredTransition,
      SetClusterMetadata, SetAutopilotConfig, RestoreSnapshot, UpdateDeployment, PromoteDeployment, SetJobStability,
      DrainNode, LaunchJob, SetSchedulerConfig, TagJobVersion, PutNodePool, DeleteNodePool, PutRows, DeleteRows,
      SetClusterTrust, AddMember, RenewCertificates, RemoveMember, BootstrapAcl, ChangeVariable, HoldJob, GateChange,
      ChangeGates, DeleteServiceRegistration, StartRebalance, MoveChange, UpdateRebalance, LogEntry, NewerEntry>(out);
}
void add_state_snapshot(std::vector<ValueType>& out) {
  using namespace core::state;
  add<SnapshotHead, NodeRecord, JobRecord, JobVersionRecord, JobSummaryRecord, EvalRecord, DeploymentRecord,
      EmbeddedJob, AllocRecord, AutopilotRecord, RestorePartRecord, SnapshotLevel, PeriodicLaunchRecord,
      SchedulerConfigRecord, ScalingEventsRecord, NodePoolRecord, NamespaceRecord, AclPolicyRecord, AclRoleRecord,
      AclTokenRecord, OneTimeTokenRecord, AuthMethodRecord, BindingRuleRecord, VariableRecord, RootKeyRecord,
      JobSourceRecord, RebalanceRecord, JobGateRecord, HistoryEntryRecord, RunHistoryRecord, AnnouncedProblemRecord,
      JoinTokenRecord, ClusterMemberRecord, ClusterTrustRecord, SnapshotEntry>(out);
}
void add_world_disk(std::vector<ValueType>& out) {
  using namespace core::world;
  add<DiskBatchDone, FileContents, DirectoryRead>(out);
}
void add_world_host(std::vector<ValueType>& out) {
  using namespace core::world;
  add<NetworkInterface, ProbeResult, HostFingerprinted, TaskKey, TaskHandle, AllocDirMade, TaskStarted, TaskStartFailed,
      TaskLost, TaskExited, TaskAdjusted, AllocFileRead, AllocFile, AllocDirListed>(out);
}
void add_world_work(std::vector<ValueType>& out) {
  using namespace core::world;
  add<ArtifactFetched, TaskFileWritten, TaskFileRead, ProgramRan, EngineAnswered, HttpAnswered, ClientTls, TcpConnected,
      NetworkNamespaceMade, NetworkNamespaceRemoved, SessionOutput, SessionEnded, CpuTime, DiskUse, HostMeasured,
      TaskMeasured, TaskSocketFailed, ProcessInspected, MetricsDumpRequested, DnsListening, DnsQueried, DnsForwarded>(
      out);
  add<PluginStarted, PluginEnded, PluginLogged, PluginAnswered, PluginTaskPrepared, PluginTaskReleased>(out);
  add<NetworkChanged>(out);
}
void add_world_net(std::vector<ValueType>& out) {
  using namespace core::world;
  add<DatagramReceived, StreamAccepted, StreamConnected, StreamReceived, StreamClosed, NameResolved, ConnectionRefused,
      StreamSecured, RpcTls>(out);
}
void add_world_process(std::vector<ValueType>& out) {
  using namespace core::world;
  add<Woken, ApiRequested, ApiReceived, ApiCancelled, Signalled, Reloaded, ReloadedSettings, ReloadEnded, Computed,
      LoopWasSlow, FoundTask, TasksFound>(out);
}
void add_raft(std::vector<ValueType>& out) {
  using namespace core::raft;
  add<Entry, RequestPreVote, RequestPreVoteReply, RequestVote, RequestVoteReply, AppendEntries, AppendEntriesReply,
      Heartbeat, HeartbeatReply, TimeoutNow, InstallSnapshot, InstallSnapshotReply>(out);
}
void add_rpc(std::vector<ValueType>& out) {
  using namespace core::wire::rpc;
  add<Hello, NodeRegister, NodeHeartbeat, NodeHeard, NodeLeave, NodeAllocsWanted, NodeAllocs, AllocsWanted, Allocs,
      AllocsUpdate, Done, TokenWanted, TokenFound, ApiForward, ApiReply, ApiMore, Cancel, RaftPeersWanted, RaftPeers,
      RaftCarried, NewConnectionWanted, Piece, Receipt, GossipKeysWanted, GossipKeysFound, Failure, Envelope>(out);
}
void add_volumes(std::vector<ValueType>& out) {
  using namespace core::model;
  using namespace core::state;
  using namespace core::client;
  using namespace core::wire::rpc;
  add<CsiTopology, CsiNodeInfo, CsiControllerInfo, CsiInfo, VolumeCapability, DynamicHostVolume, HostVolumeClaim,
      CsiClaim, CsiTopologyRequest, CsiVolume, PutHostVolume, DeleteHostVolume, DeleteHostVolumeClaim, PutCsiVolume,
      DeleteCsiVolume, ChangeCsiClaim, HostVolumeRecord, HostVolumeClaimRecord, CsiVolumeRecord, CsiClaimWanted,
      CsiClaimGranted, VolumeCall, StoredMount, StoredVolumes>(out);
}

void add_plugin_device(std::vector<ValueType>& out) {
  using namespace core::wire::plugin;
  add<DetectedLocality, DetectedDevice, DetectedGroup, DeviceFingerprint, ReserveRequest, ReservedMount,
      ReservedDeviceNode, DeviceReservation, ReserveResponse, DeviceStatsRequest, StatFloat, StatInt, StatString,
      StatBool, StatValue, StatObject, MeasuredDevice, MeasuredGroup, DeviceStatsResponse>(out);
}

void add_csi(std::vector<ValueType>& out) {
  using namespace core::wire::csi;
  add<Empty, BoolValue, Timestamp, Feature, Capability, Capabilities, PluginInfo, ProbeResponse, NodeInfo, AccessMode,
      Access, CapacityRange, SourceId, ContentSource, Volume, CreateVolumeRequest, CreateVolumeResponse, DeleteRequest,
      ControllerPublishRequest, ControllerPublishResponse, ControllerUnpublishRequest, ValidateRequest,
      ValidateResponse, ListRequest, VolumeCondition, VolumeStatus, ListedVolume, ListVolumesResponse,
      CreateSnapshotRequest, VolumeSnapshot, SnapshotResponse, ListSnapshotsResponse, ControllerExpandRequest,
      ControllerExpandResponse, NodeStageRequest, NodePublishRequest, NodeUnmountRequest, NodeExpandRequest>(out);
}

void add_plugin_base(std::vector<ValueType>& out) {
  using namespace core::wire::plugin;
  add<PluginInfoResponse, SchemaResponse, TopologyDistances, TopologyCore, ClientTopology, NomadDriverConfig,
      NomadConfig, SetConfigRequest, PluginAttribute, PluginTime, SpecObject, SpecArray, SpecAttribute, SpecBlock,
      SpecBlockList, SpecBlockMap, SpecDefault, SpecLiteral, HclSpec>(out);
}

void add_plugin_driver(std::vector<ValueType>& out) {
  using namespace core::wire::plugin;
  add<DriverCapabilities, CapabilitiesResponse, DriverFingerprint, DriverHosts, NetworkIsolationSpec, DriverDns,
      DriverCpu, DriverMemory, DriverPort, DriverNetwork, DriverAllocatedResources, DriverLinuxResources,
      DriverResources, DriverMount, DriverDevice, DriverTaskConfig, DriverTaskHandle, NetworkOverride, StartTaskRequest,
      StartTaskResponse, RpcStatusDetail, RpcStatus, RecoverableError, RecoverTaskRequest, WaitTaskRequest,
      DriverExitResult, WaitTaskResponse, StopTaskRequest, DestroyTaskRequest, SignalTaskRequest, TaskStatsRequest,
      DriverCpuUsage, DriverMemoryUsage, DriverUsage, DriverTaskStats, TaskStatsResponse, DriverTaskEvent,
      ExecTaskRequest, ExecTaskResponse, ExecStreamSetup, ExecStreamSize, ExecStreamData, ExecStreamRequest,
      ExecStreamResponse, CreateNetworkRequest, CreateNetworkResponse, DestroyNetworkRequest>(out);
  add<core::drivers::external::ExternalRunRecord>(out);
}

void add_recording(std::vector<ValueType>& out) {
  add<core::wire::RecordingHeader, core::wire::RecordedEvent, core::wire::Observed, core::wire::Checkpoint>(out);
}

}  // namespace

std::vector<ValueType> wire_types() {
  std::vector<ValueType> out;
  add_time(out);
  add_address(out);
  add_model_resources(out);
  add_model_service(out);
  add_model_job(out);
  add_model_allocation(out);
  add_client(out);
  add_model_autopilot(out);
  add_model_node_pool(out);
  add_model_acl(out);
  add_model_namespace(out);
  add_model_variable(out);
  add_model_scheduler_config(out);
  add_model_deployment(out);
  add_model_evaluation(out);
  add_model_node(out);
  add_model_plan(out);
  add_state_command(out);
  add_state_snapshot(out);
  add_world_disk(out);
  add_world_host(out);
  add_world_work(out);
  add_world_net(out);
  add_world_process(out);
  add_raft(out);
  add_rpc(out);
  add_volumes(out);
  add_plugin_device(out);
  add_csi(out);
  add_plugin_base(out);
  add_plugin_driver(out);
  add_recording(out);
  return out;
}

}  // namespace tests

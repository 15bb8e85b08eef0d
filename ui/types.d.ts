// The fields of the HTTP API that the UI reads. An empty list or map may be null there.
type Dict<T> = Record<string, T>;
type Query = Dict<string | number | boolean | string[] | undefined>;
type Child = import('./lib/dom.js').VNode | string | number | boolean | null | undefined | Child[];
/** A page is a function of the named parts of its path. */
type Page = (params: Dict<string>) => Child;

interface Settings {
  Region: string; ACLEnabled: boolean; Label?: { Text: string; BackgroundColor: string; TextColor: string };
  Consul?: { BaseUIURL: string }; Vault?: { BaseUIURL: string };
}
interface Capabilities {
  Management: boolean; MayWriteVariables: boolean; Namespaces: Dict<string[]>;
  Node: string[]; NodePool: string[]; Agent: string[]; Plugin: string[]; Operator: string[]; Variable: string[];
}
interface Problem {
  Kind: string; Title: string; Severity: string; Cause: string; Time?: number; Count?: number; Namespace?: string;
  JobID?: string; Group?: string; Task?: string; AllocID?: string; NodeID?: string; NodeName?: string;
  CauseID?: string; Reason?: string; Advice?: string; Variable?: string; VariableNamespace?: string; NodePool?: string;
  DeploymentID?: string; AllocIDs?: string[]; Runs?: number; Failures?: number; LogTask?: string;
}
interface RootCause {
  ID: string; Kind: string; Title: string; Severity: string; Cause: string; Advice: string; Time: number; Problems: Problem[];
  JobCount: number; AllocCount: number; NodeCount: number; NodePool?: string; Nodes: { ID: string; Name: string }[];
  Jobs: { ID: string; Namespace: string; Health: string; Label: string; AllocCount: number }[];
}
interface Activity {
  Time: number; Level: string; Text: string; JobID?: string; Namespace?: string; NodeID?: string; NodeName?: string;
  NodeCount?: number; Author?: { Name: string; AccessorID: string } | null;
}
interface Overview {
  Jobs: Dict<number>; Allocations: Dict<number>; Nodes: Dict<number> | null;
  RootCauseCount: number; RootCauses: RootCause[]; Activity: Activity[];
}
interface JobHealth {
  ID: string; Namespace: string; Name: string; Type: string; Periodic: boolean; Parameterized: boolean; Version: number;
  SubmitTime: number; Health: string; Desired: number; Running: number; Starting: number; Failing: number;
  Complete: number; Unplaced: number; Problems: Problem[]; NodePool: string; Label?: string; NextLaunch?: number | null;
  LastRunResult?: string; LastRunTime?: number | null;
}

interface Service { Name: string; Provider: string; Tags: string[] | null; PortLabel: string; Checks: unknown[] | null }
interface Task {
  Lifecycle: { Hook: string; Sidecar: boolean } | null; Leader: boolean;
  VolumeMounts: { Volume: string; Destination: string; ReadOnly: boolean }[] | null;
  Name: string; Driver: string; Config: Dict<unknown> | null; Resources: { CPU: number; MemoryMB: number };
  Services: Service[] | null; Actions: { Name: string; Command: string; Args: string[] | null }[] | null;
}
interface Group {
  Volumes: Dict<VolumeRequest> | null;
  Name: string; Count: number; Tasks: Task[]; Services: Service[] | null; Scaling: { Min: number; Max: number } | null;
  ReschedulePolicy: { Attempts: number; Unlimited: boolean } | null;
}
interface Job {
  Status: string;
  ID: string; Name: string; Namespace: string; ParentID: string; Type: string; Priority: number; NodePool: string;
  Datacenters: string[] | null; Version: number; Stable: boolean; Stop: boolean; SubmitTime: number; Dispatched: boolean;
  TaskGroups: Group[]; Meta: Dict<string> | null; VersionTag: { Name: string; Description: string } | null; JobModifyIndex: number;
  Periodic: { Spec: string; Specs: string[] | null; TimeZone: string } | null;
  ParameterizedJob: { Payload: string; MetaRequired: string[] | null; MetaOptional: string[] | null } | null;
  Payload: string | null;
  Admission?: { Unmet: boolean; IsUpdate: boolean }; Wait?: 'waiting' | 'never started';
  UI: { Description: string; Links: { Label: string; Url: string }[] | null } | null;
}
interface Submission { Source: string; Format: string; Variables: string; VariableFlags: Dict<string> | null }
interface Diff {
  Type: string; Name?: string; ID?: string; Annotations?: string[] | null;
  Fields: { Type: string; Name: string; Old: string; New: string; Annotations: string[] | null }[] | null;
  Objects: Diff[] | null; TaskGroups?: Diff[] | null; Tasks?: Diff[] | null;
}
interface Metric {
  NodesEvaluated: number; CoalescedFailures: number; VolumeWaits?: string[];
  ConstraintFiltered: Dict<number> | null; DimensionExhausted: Dict<number> | null;
}
interface Plan {
  JobModifyIndex: number; Diff: Diff | null; Warnings: string; FailedTGAllocs: Dict<Metric> | null;
  Annotations: { DesiredTGUpdates: Dict<Dict<number>> | null; PreemptedAllocs?: { JobID: string; Namespace: string }[] | null;
    PreemptedCount?: number } | null;
  /** Only the plan of a whole deployment has the following. */
  Causes?: Dict<string>; Rollout?: Dict<{ Canaries: number; AutoPromote: boolean; MaxParallel: number }>;
  Changes?: { Update: string; AllocID: string; Name: string; NodeName: string; ToNodeName: string }[]; ChangeCount?: number;
}
interface DeploymentGroup {
  Promoted: boolean; DesiredCanaries: number; DesiredTotal: number; PlacedAllocs: number; HealthyAllocs: number;
  UnhealthyAllocs: number; RequireProgressBy: string | null; AutoRevert: boolean;
}
interface Deployment {
  ID: string; Namespace: string; JobID: string; JobVersion: number; Status: string; StatusDescription: string;
  TaskGroups: Dict<DeploymentGroup> | null; CreateIndex: number; ModifyTime: number;
}
interface Evaluation {
  ID: string; Namespace: string; JobID: string; Status: string; StatusDescription?: string; TriggeredBy: string;
  Priority: number; CreateTime: number; CreateIndex: number; NodeID?: string; PreviousEval?: string; NextEval?: string;
  WaitUntil?: string; BlockedEval?: string; FailedTGAllocs?: Dict<Metric> | null;
}
interface ScalingEvent { Time: number; Count: number | null; PreviousCount: number; Message: string; Error: boolean }
interface Registration { ID: string; ServiceName: string; Address: string; Port: number; Tags: string[] | null; AllocID: string }

interface TaskEvent { Type: string; Time: number; DisplayMessage: string; FailsTask: boolean; ExitCode: number }
interface TaskState { State: string; Failed: boolean; Restarts: number; StartedAt: string | null; Events: TaskEvent[] | null }
/** Lists have JobVersion; a whole allocation has Job and AllocatedResources. */
interface Alloc {
  ID: string; Name: string; Namespace: string; JobID: string; TaskGroup: string; NodeID: string; NodeName: string;
  EvalID: string; ClientStatus: string; ClientDescription: string; DesiredStatus: string; DesiredDescription?: string;
  CreateIndex: number; CreateTime: number; TaskStates: Dict<TaskState> | null; JobVersion?: number; Job?: Job;
  DeploymentStatus?: { Healthy: boolean | null; Canary: boolean } | null; PreviousAllocation?: string; NextAllocation?: string;
  Serving?: string; UnhealthyChecks?: { Service: string; Check: string }[] | null;
  FollowupEvalID?: string; RescheduleTracker?: { Events: { PrevAllocID: string }[] | null } | null;
  PreemptedAllocations?: string[] | null; PreemptedByAllocation?: string;
  AllocatedResources?: {
    Tasks: Dict<{ Cpu: { CpuShares: number }; Memory: { MemoryMB: number; MemoryMaxMB?: number };
      Devices?: (DeviceKind & { DeviceIDs: string[] | null })[] | null }>;
    Shared: { DiskMB: number; Ports: { Label: string; Value: number; To: number; HostIP: string }[] | null };
  };
}
interface Check { Check: string; Service: string; Status: string; Output: string; StatusCode?: number }
interface AllocStats {
  Tasks: Dict<{ ResourceUsage: Usage }> | null;
}
interface AllocFile { Name: string; IsDir: boolean; Size: number; ModTime: string }

interface NodeState { ID: string; Name: string; Status: string; Drain: boolean; SchedulingEligibility: string }
interface NodeUsage extends NodeState {
  Datacenter: string; NodePool: string; NodeClass: string; CPU: number; MemoryMB: number; AllocatedCPU: number;
  AllocatedMemoryMB: number; CPUShare: number; MemoryShare: number; Allocations: number; Version: string; Address: string;
  StatusUpdatedAt: number; Meta?: Dict<string>; Highlighted?: number; Devices?: number; FreeDevices?: number;
  JobCount: number; Jobs: { ID: string; Namespace: string; Allocations: number; CPU: number; MemoryMB: number; Devices?: number }[];
}
interface ClientNode extends NodeState {
  Datacenter: string; NodePool: string; NodeClass: string; HTTPAddr: string; Attributes: Dict<string> | null;
  Meta: Dict<string> | null; DrainStrategy: DrainStrategy | null;
  Events: { Message: string; Subsystem: string; Timestamp: string }[] | null;
  Drivers: Dict<{ Detected: boolean; Healthy: boolean; HealthDescription: string }> | null;
  HostVolumes: Dict<{ Path: string; ReadOnly: boolean }> | null;
  NodeResources: { Cpu: { CpuShares: number }; Memory: { MemoryMB: number }; Devices?: DeviceGroup[] | null };
}
interface DeviceKind { Vendor: string; Type: string; Name: string }
interface DeviceGroup extends DeviceKind {
  Instances: { ID: string; Healthy: boolean; HealthDescription: string; Locality: { PciBusID: string } | null }[] | null;
  Attributes: Dict<{ Float: number | null; Int: number | null; String: string | null; Bool: boolean | null; Unit: string }> | null;
}
interface DeviceGroupStats extends DeviceKind {
  InstanceStats: Dict<{ Summary: { FloatNumeratorVal?: number; FloatDenominatorVal?: number; IntNumeratorVal?: number;
    IntDenominatorVal?: number; StringVal?: string; BoolVal?: boolean; Unit?: string; Desc?: string } | null }> | null;
}
interface Member { Name: string; Addr: string; Port: number; Status: string; Tags: Dict<string> }
interface ServerHealth {
  ID: string; Name: string; Healthy: boolean; Leader: boolean; Voter: boolean; SerfStatus: string; LastContact: string;
  LastIndex: number; LastTerm: number;
}
interface Autopilot { Healthy: boolean; FailureTolerance: number; Servers: ServerHealth[] | null }
interface Volume {
  ID: string; Name: string; Namespace: string; PluginID: string; NodeID?: string; State?: string; Schedulable?: boolean;
  CapacityBytes?: number; Capacity?: number; HostPath?: string; ExternalID?: string; AccessMode?: string;
  Allocations?: Alloc[] | null;
}
interface CsiPlugin {
  ID: string; Provider: string; ControllersHealthy: number; ControllersExpected: number; NodesHealthy: number;
  NodesExpected: number; Allocations?: Alloc[] | null;
}
interface Variable { Path: string; Namespace: string; ModifyIndex: number; ModifyTime: number; Items?: Dict<string> }
interface JobAcl { Namespace: string; JobID: string; Group: string; Task: string }
interface Token {
  AccessorID: string; SecretID: string; Name: string; Type: string; Global: boolean; Policies: string[] | null;
  Roles: { ID: string; Name: string }[] | null; ExpirationTime?: string | null;
}
/** A policy, a role, a namespace or a node pool. */
interface Named { ID?: string; Name: string; Description: string; Rules?: string; Policies?: { Name: string }[] | null }
declare module 'codemirror/lib/codemirror.js' { import CodeMirror = require('codemirror'); export = CodeMirror; }

/** An allocation's ID, its index, the position of its node in `Nodes`, and its job if that is a child. */
type InstanceRow = [string, number, number, string?];
interface InstanceSet { Group: string; Version: number; State: string; Canary: boolean; Count: number; Allocations: InstanceRow[] }
interface Instances { Sets: InstanceSet[]; Nodes: string[] }
interface VolumeRequest { Type: string; Source: string; ReadOnly: boolean; PerAlloc: boolean; Sticky: boolean; AccessMode: string }
interface Usage { CpuStats: { TotalTicks: number }; MemoryStats: { RSS: number; Usage: number } }

// Plans and the actions that follow them.
interface ChangePlan extends Plan {
  Namespace: string; JobID: string; Error: string; Version: number; RestoredVersion: number | null; Stop: boolean;
  ReplacedVersions: number[]; Children: string[]; ChildCount: number; WaitingChildCount: number;
}
interface DrainEffect {
  Namespace: string; JobID: string; TaskGroup: string; Action: string; Waits: boolean; Text: string; Notes: string[]; Count: number;
  Allocations: { ID: string; Name: string; NodeName: string; ToNodeName: string }[];
}
interface DrainPlan {
  Effects: DrainEffect[]; PreemptedAllocs: { JobID: string; Namespace: string }[]; PreemptedCount: number; HiddenCount: number;
  HiddenUnplacedCount: number;
}
interface RebalanceMove {
  Namespace: string; AllocName: string; FromNodeName: string; ToNodeName: string; Improves: string; Status: string;
  StatusDescription: string;
}
interface RebalancePlan {
  PlanID: string; Moves: RebalanceMove[]; Stays: { JobID: string; TaskGroup: string; Reason: string }[]; Partial: boolean;
}
interface DrainStrategy { Deadline: number; ForceDeadline: string | null; IgnoreSystemJobs: boolean; StartedAt: string }
interface ClientNode { LastDrain: { Status: string; UpdatedAt: string; Meta: Dict<string> | null } | null }
interface Preferences { Affinities?: unknown[] | null; Spreads?: unknown[] | null }
interface Job extends Preferences {}
interface Task extends Preferences {}
interface Update {
  MaxParallel: number; Canary: number; AutoPromote: boolean; AutoRevert: boolean; HealthCheck: string; MinHealthyTime: number;
  HealthyDeadline: number; ProgressDeadline: number; StartBeforeStop?: boolean;
}
interface Group extends Preferences { Update: Update | null }
interface TaskState { FinishedAt: string | null }
interface Alloc { JobType?: string; ModifyTime: number; DesiredTransition?: { Migrate?: boolean | null } }

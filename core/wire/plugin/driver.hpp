// The messages of a task driver's service (proto/wire/plugin_driver.proto). A method whose request or response is not
// here has an empty one, except TaskConfigSchema, which returns a SchemaResponse.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/wire/plugin/base.hpp"

namespace core::wire::plugin {

/// A method's full name is this prefix followed by its own, such as "StartTask".
inline constexpr std::string_view driver_service = "/hashicorp.nomad.plugins.drivers.proto.Driver/";
inline constexpr std::string_view recoverable_error_type =
    "type.googleapis.com/hashicorp.nomad.plugins.shared.structs.RecoverableError";
/// The error of a call about a task that the plugin does not know.
inline constexpr std::string_view task_not_found = "task not found for given id";

namespace fs_isolation {
inline constexpr std::int32_t none = 0;
inline constexpr std::int32_t chroot = 1;
inline constexpr std::int32_t image = 2;
inline constexpr std::int32_t unveil = 3;
}  // namespace fs_isolation

namespace network_mode {
inline constexpr std::int32_t host = 0;
inline constexpr std::int32_t group = 1;
}  // namespace network_mode

namespace driver_health {
inline constexpr std::int32_t undetected = 0;
inline constexpr std::int32_t unhealthy = 1;
inline constexpr std::int32_t healthy = 2;
}  // namespace driver_health

struct DriverCapabilities {
  bool send_signals = false;
  bool exec = false;
  std::int32_t fs_isolation = 0;                        // a value of fs_isolation
  std::vector<std::int32_t> network_isolation_modes{};  // values of network_mode
  bool must_create_network = false;
  std::int32_t mount_configs = 0;  // 1 if the driver cannot mount volumes
  bool disable_log_collection = false;
  bool dynamic_workload_users = false;
};
BOOST_DESCRIBE_STRUCT(DriverCapabilities, (),
                      (send_signals, exec, fs_isolation, network_isolation_modes, must_create_network, mount_configs,
                       disable_log_collection, dynamic_workload_users))

struct CapabilitiesResponse {
  DriverCapabilities capabilities{};
};
BOOST_DESCRIBE_STRUCT(CapabilitiesResponse, (), (capabilities))

/// A message of the Fingerprint stream.
struct DriverFingerprint {
  std::map<std::string, PluginAttribute> attributes{};
  std::int32_t health = 0;  // a value of driver_health
  std::string health_description{};
  std::string error{};
};
BOOST_DESCRIBE_STRUCT(DriverFingerprint, (), (attributes, health, health_description, error))

struct DriverHosts {
  std::string hostname{};
  std::string address{};
};
BOOST_DESCRIBE_STRUCT(DriverHosts, (), (hostname, address))

struct NetworkIsolationSpec {
  std::int32_t mode = 0;  // a value of network_mode
  std::string path{};
  std::map<std::string, std::string> labels{};
  std::optional<DriverHosts> hosts{};
};
BOOST_DESCRIBE_STRUCT(NetworkIsolationSpec, (), (mode, path, labels, hosts))

struct DriverDns {
  std::vector<std::string> servers{};
  std::vector<std::string> searches{};
  std::vector<std::string> options{};
};
BOOST_DESCRIBE_STRUCT(DriverDns, (), (servers, searches, options))

struct DriverCpu {
  std::int64_t cpu_shares = 0;
};
BOOST_DESCRIBE_STRUCT(DriverCpu, (), (cpu_shares))

struct DriverMemory {
  std::int64_t memory_mb = 0;
  std::int64_t memory_max_mb = 0;
};
BOOST_DESCRIBE_STRUCT(DriverMemory, (), (memory_mb, memory_max_mb))

/// The ports of a DriverNetwork have only the first two fields.
struct DriverPort {
  std::string label{};
  std::int32_t value = 0;
  std::int32_t to = 0;
  std::string host_ip{};
};
BOOST_DESCRIBE_STRUCT(DriverPort, (), (label, value, to, host_ip))

struct DriverNetwork {
  std::string device{};
  std::string cidr{};
  std::string ip{};
  std::int32_t mbits = 0;
  std::vector<DriverPort> reserved_ports{};
  std::vector<DriverPort> dynamic_ports{};
};
BOOST_DESCRIBE_STRUCT(DriverNetwork, (), (device, cidr, ip, mbits, reserved_ports, dynamic_ports))

struct DriverAllocatedResources {
  DriverCpu cpu{};
  DriverMemory memory{};
  std::vector<DriverNetwork> networks{};
};
BOOST_DESCRIBE_STRUCT(DriverAllocatedResources, (), (cpu, memory, networks))

struct DriverLinuxResources {
  std::int64_t cpu_shares = 0;
  std::int64_t memory_limit_bytes = 0;
  std::string cpuset_cpus{};
  double percent_ticks = 0;  // the task's share of the node's CPU, from 0 to 1
  std::string cpuset_cgroup{};
};
BOOST_DESCRIBE_STRUCT(DriverLinuxResources, (),
                      (cpu_shares, memory_limit_bytes, cpuset_cpus, percent_ticks, cpuset_cgroup))

struct DriverResources {
  std::optional<DriverAllocatedResources> allocated_resources{};
  std::optional<DriverLinuxResources> linux_resources{};
  std::vector<DriverPort> ports{};
};
BOOST_DESCRIBE_STRUCT(DriverResources, (), (allocated_resources, linux_resources, ports))

struct DriverMount {
  std::string task_path{};
  std::string host_path{};
  bool readonly = false;
  std::string propagation_mode{};
  std::string selinux_label{};
  std::string request_name{};
};
BOOST_DESCRIBE_STRUCT(DriverMount, (), (task_path, host_path, readonly, propagation_mode, selinux_label, request_name))

struct DriverDevice {
  std::string task_path{};
  std::string host_path{};
  std::string cgroup_permissions{};
};
BOOST_DESCRIBE_STRUCT(DriverDevice, (), (task_path, host_path, cgroup_permissions))

struct DriverTaskConfig {
  std::string id{};  // "ALLOC/TASK/" and eight hex digits
  std::string name{};
  std::string msgpack_driver_config{};
  std::map<std::string, std::string> env{};
  std::map<std::string, std::string> device_env{};
  DriverResources resources{};
  std::vector<DriverMount> mounts{};
  std::vector<DriverDevice> devices{};
  std::string user{};
  std::string alloc_dir{};
  std::string stdout_path{};
  std::string stderr_path{};
  std::string task_group_name{};
  std::string job_name{};
  std::string alloc_id{};
  std::optional<NetworkIsolationSpec> network_isolation_spec{};
  std::optional<DriverDns> dns{};
  std::string job_id{};
  std::string namespace_{};
  std::string node_name{};
  std::string node_id{};
  std::string parent_job_id{};
};
BOOST_DESCRIBE_STRUCT(DriverTaskConfig, (),
                      (id, name, msgpack_driver_config, env, device_env, resources, mounts, devices, user, alloc_dir,
                       stdout_path, stderr_path, task_group_name, job_name, alloc_id, network_isolation_spec, dns,
                       job_id, namespace_, node_name, node_id, parent_job_id))

/// The agent does not read it, and returns it to the plugin byte for byte.
struct DriverTaskHandle {
  std::int32_t version = 0;
  DriverTaskConfig config{};
  std::int32_t state = 0;
  std::string driver_state{};
};
BOOST_DESCRIBE_STRUCT(DriverTaskHandle, (), (version, config, state, driver_state))

struct NetworkOverride {
  std::map<std::string, std::int32_t> port_map{};
  std::string address{};
  bool auto_advertise = false;
};
BOOST_DESCRIBE_STRUCT(NetworkOverride, (), (port_map, address, auto_advertise))

struct StartTaskRequest {
  DriverTaskConfig task{};
};
BOOST_DESCRIBE_STRUCT(StartTaskRequest, (), (task))

/// A failed start is a gRPC status instead.
struct StartTaskResponse {
  std::string handle{};  // an encoded DriverTaskHandle
  NetworkOverride network_override{};
};
BOOST_DESCRIBE_STRUCT(StartTaskResponse, (), (handle, network_override))

/// google.protobuf.Any.
struct RpcStatusDetail {
  std::string type_url{};
  std::string value{};
};
BOOST_DESCRIBE_STRUCT(RpcStatusDetail, (), (type_url, value))

/// google.rpc.Status, the details of a failed call.
struct RpcStatus {
  std::int32_t code = 0;
  std::string message{};
  std::vector<RpcStatusDetail> details{};
};
BOOST_DESCRIBE_STRUCT(RpcStatus, (), (code, message, details))

/// The value of a detail whose type is `recoverable_error_type`.
struct RecoverableError {
  bool recoverable = false;
};
BOOST_DESCRIBE_STRUCT(RecoverableError, (), (recoverable))

struct RecoverTaskRequest {
  std::string task_id{};
  std::string handle{};
};
BOOST_DESCRIBE_STRUCT(RecoverTaskRequest, (), (task_id, handle))

struct WaitTaskRequest {
  std::string task_id{};
};
BOOST_DESCRIBE_STRUCT(WaitTaskRequest, (), (task_id))

struct DriverExitResult {
  std::int32_t exit_code = 0;
  std::int32_t signal = 0;
  bool oom_killed = false;
};
BOOST_DESCRIBE_STRUCT(DriverExitResult, (), (exit_code, signal, oom_killed))

struct WaitTaskResponse {
  std::optional<DriverExitResult> result{};
  std::string error{};
};
BOOST_DESCRIBE_STRUCT(WaitTaskResponse, (), (result, error))

struct StopTaskRequest {
  std::string task_id{};
  std::optional<PluginTime> timeout{};
  std::string signal{};
};
BOOST_DESCRIBE_STRUCT(StopTaskRequest, (), (task_id, timeout, signal))

struct DestroyTaskRequest {
  std::string task_id{};
  bool force = false;
};
BOOST_DESCRIBE_STRUCT(DestroyTaskRequest, (), (task_id, force))

struct SignalTaskRequest {
  std::string task_id{};
  std::string signal{};
};
BOOST_DESCRIBE_STRUCT(SignalTaskRequest, (), (task_id, signal))

struct TaskStatsRequest {
  std::string task_id{};
  PluginTime collection_interval{};
};
BOOST_DESCRIBE_STRUCT(TaskStatsRequest, (), (task_id, collection_interval))

/// The modes and `percent` are percentages of one processor.
struct DriverCpuUsage {
  double system_mode = 0;
  double user_mode = 0;
  std::uint64_t throttled_periods = 0;
  std::uint64_t throttled_time = 0;
  double percent = 0;
};
BOOST_DESCRIBE_STRUCT(DriverCpuUsage, (), (system_mode, user_mode, throttled_periods, throttled_time, percent))

struct DriverMemoryUsage {
  std::uint64_t rss = 0;
  std::uint64_t cache = 0;
  std::uint64_t max_usage = 0;
  std::uint64_t kernel_usage = 0;
  std::uint64_t kernel_max_usage = 0;
  std::vector<std::int32_t> measured_fields{};  // from 0: rss, cache, max, kernel, kernel max, usage, swap
  std::uint64_t usage = 0;
  std::uint64_t swap = 0;
};
BOOST_DESCRIBE_STRUCT(DriverMemoryUsage, (),
                      (rss, cache, max_usage, kernel_usage, kernel_max_usage, measured_fields, usage, swap))

struct DriverUsage {
  DriverCpuUsage cpu{};
  DriverMemoryUsage memory{};
};
BOOST_DESCRIBE_STRUCT(DriverUsage, (), (cpu, memory))

struct DriverTaskStats {
  std::string id{};
  DriverUsage usage{};
};
BOOST_DESCRIBE_STRUCT(DriverTaskStats, (), (id, usage))

struct TaskStatsResponse {
  DriverTaskStats stats{};
};
BOOST_DESCRIBE_STRUCT(TaskStatsResponse, (), (stats))

/// A message of the TaskEvents stream.
struct DriverTaskEvent {
  std::string task_id{};
  std::string alloc_id{};
  std::string task_name{};
  std::string message{};
  std::map<std::string, std::string> annotations{};
};
BOOST_DESCRIBE_STRUCT(DriverTaskEvent, (), (task_id, alloc_id, task_name, message, annotations))

struct ExecTaskRequest {
  std::string task_id{};
  std::vector<std::string> command{};
  std::optional<PluginTime> timeout{};
};
BOOST_DESCRIBE_STRUCT(ExecTaskRequest, (), (task_id, command, timeout))

struct ExecTaskResponse {
  std::string output{};
  std::string errors{};
  DriverExitResult result{};
};
BOOST_DESCRIBE_STRUCT(ExecTaskResponse, (), (output, errors, result))

struct ExecStreamSetup {
  std::string task_id{};
  std::vector<std::string> command{};
  bool tty = false;
};
BOOST_DESCRIBE_STRUCT(ExecStreamSetup, (), (task_id, command, tty))

struct ExecStreamSize {
  std::int32_t height = 0;
  std::int32_t width = 0;
};
BOOST_DESCRIBE_STRUCT(ExecStreamSize, (), (height, width))

struct ExecStreamData {
  std::string data{};
  bool close = false;
};
BOOST_DESCRIBE_STRUCT(ExecStreamData, (), (data, close))

/// A request of ExecTaskStreaming. The first has `setup`, and later ones have one of the other fields.
struct ExecStreamRequest {
  std::optional<ExecStreamSetup> setup{};
  std::optional<ExecStreamSize> tty_size{};
  std::optional<ExecStreamData> input{};
};
BOOST_DESCRIBE_STRUCT(ExecStreamRequest, (), (setup, tty_size, input))

struct ExecStreamResponse {
  ExecStreamData output{};
  ExecStreamData errors{};
  bool exited = false;
  DriverExitResult result{};
};
BOOST_DESCRIBE_STRUCT(ExecStreamResponse, (), (output, errors, exited, result))

struct CreateNetworkRequest {
  std::string alloc_id{};
  std::string hostname{};
};
BOOST_DESCRIBE_STRUCT(CreateNetworkRequest, (), (alloc_id, hostname))

struct CreateNetworkResponse {
  NetworkIsolationSpec isolation_spec{};
  bool created = false;
};
BOOST_DESCRIBE_STRUCT(CreateNetworkResponse, (), (isolation_spec, created))

struct DestroyNetworkRequest {
  std::string alloc_id{};
  NetworkIsolationSpec isolation_spec{};
};
BOOST_DESCRIBE_STRUCT(DestroyNetworkRequest, (), (alloc_id, isolation_spec))

}  // namespace core::wire::plugin

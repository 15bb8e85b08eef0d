#include "simulator/tools/rehearse/field_table.hpp"

namespace simulator::rehearse {
namespace {

// Whether an update is destructive is decided on the real jobs, so a field can be harmless although a change of it
// replaces allocations. What a task needs in order to start is harmless too: its measured start time includes it.
constexpr FieldRow rows_of_fields[] = {
    {.type = "Job",
     .copied = "region namespace_ id parent_id name type priority all_at_once datacenters node_pool constraints "
               "affinities spreads task_groups update periodic parameterized_job dispatched stop status "
               "status_description stable version submit_time create_index modify_index job_modify_index version_tag "
               "redeploy_version dependencies admission",
     .replaced = "meta",
     .harmless = "dispatch_idempotency_token payload consul_token consul_namespace vault_token vault_namespace "
                 "nomad_token_id ui"},
    {.type = "JobDependencies", .copied = "timeout jobs"},
    {.type = "JobDependency", .copied = "name status match"},
    {.type = "JobAdmission", .copied = "unmet is_update met_by skipped_versions"},
    {.type = "DependencyRun", .copied = "job_id version end_time"},
    {.type = "JobVersionTag", .copied = "name description tagged_time kept"},
    {.type = "PeriodicConfig", .copied = "enabled spec specs spec_type prohibit_overlap time_zone max_concurrent"},
    {.type = "ParameterizedJobConfig", .copied = "payload meta_required meta_optional max_concurrent"},
    {.type = "Constraint", .copied = "l_target r_target operand"},
    {.type = "Affinity", .copied = "l_target r_target operand weight"},
    {.type = "Spread", .copied = "attribute weight spread_target"},
    {.type = "SpreadTarget", .copied = "value percent"},
    {.type = "UpdateStrategy",
     .copied = "stagger max_parallel health_check min_healthy_time healthy_deadline progress_deadline auto_revert "
               "auto_promote canary start_before_stop"},
    {.type = "TaskGroup",
     .copied = "name count update migrate constraints scaling restart_policy tasks ephemeral_disk reschedule_policy "
               "affinities spreads networks shutdown_delay stop_after_client_disconnect max_client_disconnect "
               "disconnect max_run_duration prevent_reschedule_on_lost",
     .replaced = "services volumes meta",
     .harmless = "consul"},
    {.type = "MigrateStrategy",
     .copied = "max_parallel health_check min_healthy_time healthy_deadline start_before_stop"},
    {.type = "ScalingPolicy",
     .copied = "id namespace_ type target min max enabled create_index modify_index",
     .harmless = "policy"},
    {.type = "RestartPolicy", .copied = "attempts interval delay mode render_templates"},
    {.type = "ReschedulePolicy", .copied = "attempts interval delay delay_function max_delay unlimited"},
    {.type = "DisconnectStrategy", .copied = "lost_after stop_on_client_after replace reconcile"},
    {.type = "EphemeralDisk", .copied = "sticky size_mb migrate"},
    {.type = "VolumeRequest",
     .copied = "name type source read_only access_mode attachment_mode per_alloc sticky",
     .harmless = "mount_options"},
    {.type = "NetworkResource",
     .copied = "device cidr ip mbits reserved_ports dynamic_ports",
     .replaced = "mode",
     .harmless = "hostname dns cni"},
    {.type = "Port", .copied = "label value to host_network ignore_collision"},
    {.type = "Task",
     .copied = "name constraints affinities resources restart_policy lifecycle kill_timeout log_config leader "
               "shutdown_delay",
     .replaced = "driver config env services templates meta",
     .harmless = "user vault dispatch_payload artifacts volume_mounts scaling_policies kill_signal kind identity "
                 "identities consul secrets actions"},
    {.type = "TaskLifecycle", .copied = "hook sidecar"},
    {.type = "LogConfig", .copied = "max_files max_file_size_mb disabled"},
    {.type = "Resources",
     .copied = "cpu cores memory_mb memory_max_mb disk_mb iops networks devices secrets_mb",
     .replaced = "numa"},
    {.type = "RequestedDevice", .copied = "name count constraints affinities"},
    {.type = "NumaResource", .copied = "affinity", .harmless = "devices"},
    {.type = "Service",
     .copied = "only_serving",
     .replaced = "name provider tags canary_tags enable_tag_override checks connect",
     .harmless = "port_label address_mode address check_restart meta canary_meta tagged_addresses task_name on_update "
                 "identity weights cluster kind"},
    // A check becomes a part of the start time, and a check that fails now keeps failing.
    {.type = "ServiceCheck",
     .copied = "",
     .replaced = "on_update",
     .harmless = "name type command args path protocol port_label expose address_mode advertise interval timeout "
                 "initial_status tls_server_name tls_skip_verify method header check_restart grpc_service grpc_use_tls "
                 "task_name success_before_passing failures_before_critical body notes failures_before_warning"},
    {.type = "Template",
     .copied = "change_mode splay wait max_parallel",
     .replaced = "source_path dest_path embedded_tmpl left_delim right_delim once",
     .harmless = "change_script change_signal perms uid gid envvars vault_grace err_missing_key"},
    {.type = "WaitConfig", .copied = "min max"},

    {.type = "Node",
     .copied = "id datacenter name http_addr tls_enabled attributes node_resources reserved_resources meta node_class "
               "node_pool drain_strategy scheduling_eligibility status status_description status_updated_at "
               "host_volumes last_missed_heartbeat_index last_alloc_update_index create_index modify_index report_life "
               "report_number last_drain gc_volumes_on_node_gc node_max_allocs",
     .replaced = "secret_id computed_class drivers impairment",
     // A group that uses CSI is a doubt.
     .harmless = "links events csi_controller_plugins csi_node_plugins"},
    {.type = "NodeResources",
     .copied = "cpu memory disk networks node_networks min_dynamic_port max_dynamic_port devices"},
    {.type = "NodeDeviceGroup", .copied = "vendor type name instances attributes"},
    {.type = "NodeDevice", .copied = "id healthy health_description locality"},
    {.type = "DeviceLocality", .copied = "pci_bus_id"},
    {.type = "DeviceAttribute", .copied = "float_value int_value string_value bool_value unit"},
    {.type = "NodeCpu", .copied = "cpu_shares total_cpu_cores reservable_cpu_cores"},
    {.type = "NodeMemory", .copied = "memory_mb"},
    {.type = "NodeDisk", .copied = "disk_mb"},
    {.type = "NodeNetwork", .copied = "mode device mac_address speed addresses"},
    {.type = "NodeNetworkAddress", .copied = "family alias address reserved_ports gateway"},
    {.type = "NodeReservedResources", .copied = "cpu memory disk networks"},
    {.type = "NodeReservedCpu", .copied = "cpu_shares reserved_cpu_cores"},
    {.type = "NodeReservedNetworks", .copied = "reserved_host_ports"},
    {.type = "DriverInfo", .copied = "attributes detected healthy health_description update_time"},
    {.type = "HostVolume", .copied = "name path read_only id"},
    {.type = "DrainStrategy", .copied = "deadline ignore_system_jobs force_deadline started_at"},
    {.type = "DrainMetadata", .copied = "started_at updated_at status", .harmless = "accessor_id meta"},

    {.type = "Namespace",
     .copied = "name node_pool_configuration create_index modify_index",
     .replaced = "capabilities",
     .harmless = "description meta required_extra_claims optional_extra_claims"},
    {.type = "NamespaceCapabilities",
     .copied = "enabled_task_drivers disabled_task_drivers enabled_network_modes disabled_network_modes"},
    {.type = "NamespaceNodePools", .copied = "default_ allowed denied"},

    // These are restored as they are.
    {.type = "NodePool",
     .copied = "name description meta scheduler_configuration node_identity_ttl create_index modify_index "
               "batch_queue_config"},
    {.type = "BatchQueueConfig", .copied = "constraint_timeout fifo dynamic_priority"},
    {.type = "DynamicPriority", .copied = "calc_interval tenant_fairshare age job_size"},
    {.type = "TenantFairshare", .copied = "tenant_type metadata_key cpu_weight memory_weight exclude_alloc_statuses"},
    {.type = "QueueAge", .copied = "weight max"},
    {.type = "QueueJobSize", .copied = "cpu_weight cpu_max memory_weight memory_max"},
    {.type = "NodePoolSchedulerConfig", .copied = "scheduler_algorithm memory_oversubscription_enabled"},
    {.type = "SchedulerConfig",
     .copied = "scheduler_algorithm preemption_config memory_oversubscription_enabled reject_job_registration "
               "pause_eval_broker node_limit_for_feasibility_checks create_index modify_index"},
    {.type = "PreemptionConfig",
     .copied = "system_scheduler_enabled sysbatch_scheduler_enabled batch_scheduler_enabled service_scheduler_enabled"},
    {.type = "AutopilotConfig",
     .copied = "cleanup_dead_servers last_contact_threshold max_trailing_logs min_quorum server_stabilization_time "
               "enable_redundancy_zones disable_upgrade_migration enable_custom_upgrades create_index modify_index"},

    {.type = "ServerConfig",
     .copied = "raft_multiplier node_gc_threshold job_gc_interval job_gc_threshold eval_gc_threshold "
               "batch_eval_gc_threshold deployment_gc_threshold heartbeat_grace min_heartbeat_ttl "
               "failover_heartbeat_ttl max_heartbeats_per_second job_default_priority job_max_priority job_max_count "
               "job_tracked_versions unlist_after",
     .replaced = "num_schedulers",
     // The list of voters and the stored scheduler configuration already show the effect of some of these.
     .harmless = "enabled authoritative_region bootstrap_expect data_dir encrypt raft_protocol raft_snapshot_threshold "
                 "raft_snapshot_interval raft_trailing_logs csi_volume_claim_gc_interval csi_volume_claim_gc_threshold "
                 "csi_plugin_gc_threshold acl_token_gc_threshold root_key_gc_interval root_key_gc_threshold "
                 "root_key_rotation_threshold oidc_issuer start_join retry_join retry_max retry_interval "
                 "rejoin_after_leave server_join enable_event_broker event_buffer_size job_max_source_size "
                 "deploy_query_rate_limit non_voting_server upgrade_version license_path default_scheduler_config "
                 "plan_rejection_tracker client_introduction backup"},
};

constexpr DoubtfulField rows_of_doubts[] = {
    {"Job", "multiregion", "several regions"},
    {"Task", "csi_plugin_config", "a CSI plugin"},
    {"Task", "schedule", schedule_feature},
    {"Namespace", "quota", "a quota"},
    {"ServerConfig", "enabled_schedulers", "enabled_schedulers"},
    {"ServerConfig", "redundancy_zone", "redundancy zones"},
};

constexpr ExtraKeys rows_of_extra_keys[] = {
    {"Job", "Wait"},
    {"Node", "Drain"},
    {"Namespace", "VaultConfiguration ConsulConfiguration"},
};

}  // namespace

std::span<const FieldRow> field_rows() { return rows_of_fields; }
std::span<const DoubtfulField> doubtful_fields() { return rows_of_doubts; }
std::span<const ExtraKeys> extra_keys() { return rows_of_extra_keys; }

}  // namespace simulator::rehearse

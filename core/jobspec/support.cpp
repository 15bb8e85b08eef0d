#include "core/jobspec/support.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/describe/scalar.hpp"
#include "core/jobspec/policies.hpp"

namespace core::jobspec {
namespace {

using describe::Field;
using describe::Kind;
using describe::Type;

constexpr UsedFields used_rows[] = {
    {"Job",
     "region namespace_ id parent_id name type priority all_at_once datacenters node_pool constraints affinities "
     "spreads "
     "task_groups update periodic parameterized_job dispatched dispatch_idempotency_token payload meta nomad_token_id "
     "stop status "
     "status_description stable version submit_time create_index modify_index job_modify_index ui version_tag "
     "dependencies redeploy_version admission"},
    {"PeriodicConfig", "enabled spec specs spec_type prohibit_overlap time_zone max_concurrent"},
    {"ParameterizedJobConfig", "payload meta_required meta_optional max_concurrent"},
    {"JobDependencies", "timeout jobs"},
    {"JobDependency", "name status match"},
    {"JobAdmission", "unmet is_update met_by skipped_versions"},
    {"DependencyRun", "job_id version end_time"},
    {"DispatchPayload", "file"},
    {"JobUiConfig", "description links"},
    {"JobUiLink", "label url"},
    {"JobVersionTag", "name description tagged_time kept"},
    {"Constraint", "l_target r_target operand"},
    {"Affinity", "l_target r_target operand weight"},
    {"Spread", "attribute weight spread_target"},
    {"SpreadTarget", "value percent"},
    {"UpdateStrategy",
     "max_parallel health_check min_healthy_time healthy_deadline progress_deadline auto_revert auto_promote "
     "canary start_before_stop"},
    {"TaskGroup",
     "name count constraints restart_policy tasks ephemeral_disk meta reschedule_policy affinities spreads networks "
     "volumes shutdown_delay stop_after_client_disconnect disconnect max_client_disconnect services update migrate "
     "max_run_duration scaling"},
    {"ScalingPolicy", "id namespace_ type target min max policy enabled create_index modify_index"},
    {"MigrateStrategy", "max_parallel health_check min_healthy_time healthy_deadline start_before_stop"},
    {"DisconnectStrategy", "lost_after stop_on_client_after replace reconcile"},
    {"RestartPolicy", "attempts interval delay mode render_templates"},
    {"ReschedulePolicy", "attempts interval delay delay_function max_delay unlimited"},
    {"EphemeralDisk", "size_mb sticky migrate"},
    {"VolumeRequest", "name type source read_only access_mode attachment_mode mount_options per_alloc sticky"},
    {"VolumeMountOptions", "fs_type mount_flags"},
    {"NetworkResource", "mode hostname dns reserved_ports dynamic_ports cni"},
    {"DnsConfig", "servers searches options"},
    {"CniConfig", "args"},
    {"Port", "label value to host_network ignore_collision"},
    {"Task",
     "name driver user config env constraints affinities resources restart_policy lifecycle meta kill_timeout "
     "log_config leader shutdown_delay kill_signal dispatch_payload artifacts templates volume_mounts services "
     "identity identities vault actions secrets csi_plugin_config"},
    {"CsiPluginConfig", "id type mount_dir stage_publish_base_dir health_timeout"},
    {"Action", "name command args"},
    {"Secret", "name provider path config env"},
    {"Vault", "namespace_ env disable_file change_mode change_signal role cluster allow_token_expiration"},
    {"WorkloadIdentity", "name env file audience change_mode change_signal filepath ttl extra_claims"},
    {"Service",
     "name port_label address_mode address tags canary_tags task_name provider checks check_restart on_update "
     "enable_tag_override meta canary_meta tagged_addresses weights only_serving"},
    {"ServiceCheck",
     "name type command args path protocol port_label address_mode interval timeout initial_status tls_server_name "
     "tls_skip_verify method header check_restart grpc_service grpc_use_tls task_name success_before_passing "
     "failures_before_critical body on_update notes failures_before_warning"},
    {"TaskGroup", "consul"},
    {"Task", "kind consul"},
    {"Consul", "partition"},
    {"Service", "connect identity kind"},
    {"ServiceCheck", "expose"},
    {"WorkloadIdentity", "service_name"},
    {"CheckRestart", "limit grace ignore_warnings"},
    {"ServiceWeights", "passing warning"},
    {"Artifact", "getter_source getter_options getter_headers getter_mode relative_dest getter_insecure chown"},
    {"Template",
     "source_path dest_path embedded_tmpl change_mode change_script change_signal splay perms uid gid left_delim "
     "right_delim envvars wait err_missing_key once max_parallel"},
    {"ChangeScript", "command args timeout fail_on_error run_on_first_render"},
    {"WaitConfig", "min max"},
    {"VolumeMount", "volume destination read_only propagation_mode selinux_label"},
    {"Resources", "cpu cores memory_mb memory_max_mb networks devices secrets_mb"},
    {"RequestedDevice", "name count constraints affinities"},
    {"TaskLifecycle", "hook sidecar"},
    {"LogConfig", "max_files max_file_size_mb disabled"},
};

constexpr IgnoredField ignored_rows[] = {
    {"Job", "multiregion", "multiregion jobs are not supported"},
    {"Job", "consul_token", "consul_token has no effect"},
    {"Job", "consul_namespace", "the Consul namespace has no effect"},
    {"Job", "vault_token", "vault_token has no effect"},
    {"Job", "vault_namespace", "the Vault namespace has no effect"},
    {"Consul", "namespace_", "the Consul namespace has no effect"},
    {"Consul", "cluster", "cluster has no effect: only one Consul cluster is supported"},
    {"TaskGroup", "prevent_reschedule_on_lost", "prevent_reschedule_on_lost has no effect"},
    {"UpdateStrategy", "stagger", "stagger has no effect: min_healthy_time sets the pace of an update"},
    {"NetworkResource", "mbits",
     "mbits has been deprecated as of Nomad 0.12.0. Please remove mbits from the network block"},
    {"NetworkResource", "device", "device in a network block has no effect: set host_network on the port instead"},
    {"NetworkResource", "cidr", "cidr in a network block has no effect: set host_network on the port instead"},
    {"NetworkResource", "ip", "ip in a network block has no effect: set host_network on the port instead"},
    {"Service", "cluster", "cluster has no effect: only one Consul cluster is supported"},
    {"ServiceCheck", "advertise", "the advertised address of a check has no effect"},
    {"Vault", "policies", "policies have no effect: a task's Vault token gets its policies from the Vault role"},
    {"Task", "scaling_policies", "scaling policies of tasks have no effect"},
    {"Task", "schedule", "the schedule block has no effect: the task runs continuously"},
    {"Resources", "disk_mb",
     "disk in a task's resources block has no effect: set the size of the group's ephemeral_disk instead"},
    {"Resources", "iops", "IOPS has been deprecated as of Nomad 0.9.0. Please remove IOPS from resource block."},
    {"Template", "vault_grace",
     "VaultGrace has been deprecated as of Nomad 0.11 and ignored since Vault 0.5. Please remove VaultGrace / "
     "vault_grace from template block."},
    {"Resources", "numa", "numa blocks have no effect"},
};

// What HashiCorp's Nomad does not support in a stored job.
constexpr IgnoredField extension_rows[] = {
    {"Job", "dependencies", "the dependency block"},
    {"PeriodicConfig", "max_concurrent", "periodic.max_concurrent"},
    {"ParameterizedJobConfig", "max_concurrent", "parameterized.max_concurrent"},
    {"Service", "only_serving", "service.only_serving"},
    {"ServiceCheck", "type", "script checks with the nomad provider"},
    {"ServiceCheck", "failures_before_critical", "check.failures_before_critical with the nomad provider"},
    {"ServiceCheck", "success_before_passing", "check.success_before_passing with the nomad provider"},
    {"UpdateStrategy", "start_before_stop", "update.start_before_stop"},
    {"MigrateStrategy", "start_before_stop", "migrate.start_before_stop"},
    {"Template", "max_parallel", "template.max_parallel"},
    {"Template", "embedded_tmpl", "the template filter |serving"},
};

const IgnoredField* row_in(std::span<const IgnoredField> rows, const Type& type, const Field& field) {
  const auto found = std::ranges::find_if(
      rows, [&](const IgnoredField& row) { return row.type == type.name && row.field == field.name; });
  return found == rows.end() ? nullptr : &*found;
}

// A field that is ignored or that contains an ignored field. IgnoredFinder visits only these fields.
struct IgnoredWithin {
  const Field* field = nullptr;
  const IgnoredField* row = nullptr;   // null if only nested fields are ignored
  std::vector<IgnoredWithin> below{};  // fields of the nested struct
};

std::vector<IgnoredWithin> ignored_within(std::span<const IgnoredField> rows, const Type& type) {
  if (type.element != nullptr) return ignored_within(rows, type.element());
  std::vector<IgnoredWithin> out;
  for (const Field& field : type.fields) {
    IgnoredWithin one{&field, row_in(rows, type, field)};
    if (one.row == nullptr) one.below = ignored_within(rows, field.type());
    if (one.row != nullptr || !one.below.empty()) out.push_back(std::move(one));
  }
  return out;
}

// Walks a job and records which groups and tasks set each ignored field.
class IgnoredFinder {
  using Wanted = std::vector<IgnoredWithin>;

 public:
  std::vector<std::string> find(const model::Job& job, const Wanted& of_jobs) {
    visit(describe::type_of<model::Job>(), &job, of_jobs);
    // Several ignored fields can share one warning. Each warning is reported once, with the groups and tasks that
    // caused it.
    std::vector<std::string> out;
    for (const auto& [words, places] : found_) {
      std::vector<std::string> shown(places.begin(), places.begin() + std::min(max_shown, std::ssize(places)));
      if (std::ssize(places) > max_shown) shown.push_back(fmt::format("{} more", std::ssize(places) - max_shown));
      const std::string where = fmt::format("{}", fmt::join(shown, ", "));
      out.push_back(where.empty() ? std::string(words) : fmt::format("{} ({})", words, where));
    }
    return out;
  }

 private:
  static constexpr std::ptrdiff_t max_shown = 3;

  void visit(const Type& type, const void* at, const Wanted& wanted) {
    switch (type.kind) {
      case Kind::optional:
      case Kind::shared:
        if (const void* held = type.get(at)) visit(type.element(), held, wanted);
        return;
      case Kind::list:
        for (std::size_t i = 0; i < type.list_size(at); ++i) visit(type.element(), type.list_at(at, i), wanted);
        return;
      case Kind::map: {
        struct Context {
          IgnoredFinder& finder;
          const Type& element;
          const Wanted& below;
        } context{*this, type.element(), wanted};
        type.map_each(at, &context, [](void* raw, const void*, const void* value) {
          const auto& of = *static_cast<Context*>(raw);
          of.finder.visit(of.element, value, of.below);
        });
        return;
      }
      case Kind::structure:
        return visit_fields(type, at, wanted);
      default:
        return;
    }
  }

  void visit_fields(const Type& type, const void* at, const Wanted& wanted) {
    const auto before = std::pair(group_, task_);
    if (type.name == "TaskGroup") group_ = static_cast<const model::TaskGroup*>(at);
    if (type.name == "Task") task_ = static_cast<const model::Task*>(at);
    if (type.name == "Service") service_ = static_cast<const model::Service*>(at);
    for (const IgnoredWithin& one : wanted) {
      if (one.row == nullptr)
        visit(one.field->type(), one.field->in(at), one.below);
      else if (says_something(*one.field, at))
        note(one.row->warning);
    }
    std::tie(group_, task_) = before;
  }

  void note(std::string_view words) {
    const auto known = std::ranges::find(found_, words, &Found::words);
    Found& found = known == found_.end() ? found_.emplace_back(Found{words, {}}) : *known;
    if (group_ == nullptr) return;
    std::string place = fmt::format("group \"{}\"", group_->name);
    if (task_ != nullptr) place += fmt::format(" task \"{}\"", task_->name);
    if (found.places.empty() || found.places.back() != place) found.places.push_back(std::move(place));
  }

  bool says_something(const Field& field, const void* at) const {
    if (describe::is_zero(field.type(), field.in(at))) return false;
    if (field.name == "stagger")
      return static_cast<const model::UpdateStrategy*>(at)->stagger != default_update().stagger;
    if (field.name == "embedded_tmpl") return static_cast<const std::string*>(field.in(at))->contains("|serving");
    if (field.name == "failures_before_critical" || field.name == "success_before_passing")
      return service_->provider == "nomad";
    if (field.name == "type")
      return service_->provider == "nomad" && static_cast<const model::ServiceCheck*>(at)->type == "script";
    if (field.name == "cluster") return *static_cast<const std::string*>(field.in(at)) != "default";
    return true;
  }

  struct Found {
    std::string_view words;
    std::vector<std::string> places;
  };

  const model::TaskGroup* group_ = nullptr;
  const model::Task* task_ = nullptr;
  const model::Service* service_ = nullptr;
  std::vector<Found> found_;
};

}  // namespace

std::span<const UsedFields> used_fields() { return used_rows; }
std::span<const IgnoredField> ignored_fields() { return ignored_rows; }

std::string refused_here(const model::Job& job) {
  if (job.multiregion) return "multiregion jobs are not supported by this agent";
  return {};
}

std::string count_warning(const model::Job& job, const model::TaskGroup& group) {
  if (!job.is_sysbatch() || group.count.value_or(1) <= 1) return {};
  return fmt::format("count = {} has no effect: a sysbatch group runs once on each node (group \"{}\")", *group.count,
                     group.name);
}

std::vector<std::string> ignored_warnings(const model::Job& job) {
  static const auto& fields = *new auto(ignored_within(ignored_rows, describe::type_of<model::Job>()));
  return IgnoredFinder().find(job, fields);
}

bool is_extension(const Type& type, const Field& field) {
  return field.omit_empty && (field.name == "redeploy_version" || field.name == "admission" ||
                              row_in(extension_rows, type, field) != nullptr);
}

std::vector<std::string> extensions_used(const model::Job& job) {
  static const auto& fields = *new auto(ignored_within(extension_rows, describe::type_of<model::Job>()));
  return IgnoredFinder().find(job, fields);
}

}  // namespace core::jobspec

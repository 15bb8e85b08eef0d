#include "core/client/volumes/csi_mounts.hpp"

#include <fmt/format.h>
#include <algorithm>
#include "core/base/backoff.hpp"
#include "core/wire/csi/csi.hpp"

namespace core::client {
namespace {

constexpr Duration first_mount_backoff = 50ms;
constexpr Duration longest_claim_wait = 5s;
constexpr Duration longest_unmount_wait = 1min;
constexpr Duration claim_timeout = 30s;
constexpr std::int32_t quiet_failures = 5;         // failures tolerated before one is reported (about 3 s)
constexpr std::int32_t failures_after_stop = 12;   // failure limit for a stopped allocation (about 30 s)
constexpr std::int32_t max_counted_failures = 20;  // failure limit while the plugin is busy (over a minute)

std::string staging_path(const std::string& root, const StoredMount& mount) {
  return fmt::format("{}/staging/{}/{}/{}", root, path_segment(mount.namespace_), path_segment(mount.volume_id),
                     mount.usage);
}

// Returns the parent of the target path. The plugin creates the target itself.
std::string target_folder(const std::string& root, const StoredMount& mount) {
  return fmt::format("{}/per-alloc/{}-{}", root, mount.alloc_id, path_segment(mount.volume_id));
}

std::string target_path(const std::string& root, const StoredMount& mount) {
  return target_folder(root, mount) + "/" + mount.usage;
}

std::string staged_at(const RunningPlugin& plugin, const StoredMount& mount) {
  return plugin.info.node_info->requires_node_stage_volume ? staging_path(plugin.mount_root, mount) : "";
}

// The job's mount options override the volume's.
wire::csi::Access access_for(const model::CsiVolume& volume, const model::VolumeRequest& request) {
  auto options = volume.mount_options.value_or(model::VolumeMountOptions{});
  if (const auto& own = request.mount_options) {
    if (!own->fs_type.empty()) options.fs_type = own->fs_type;
    if (!own->mount_flags.empty()) options.mount_flags = own->mount_flags;
  }
  return wire::csi::access_of({request.attachment_mode, request.access_mode}, options);
}

}  // namespace

void CsiMounts::restore(const std::vector<StoredMount>& stored) {
  for (const StoredMount& one : stored) mounts_[{one.alloc_id, one.volume_id}].stored = one;
}

CsiMounts::Status CsiMounts::want(const model::Allocation& alloc, const std::string& volume_id,
                                  const model::VolumeRequest& request) {
  Mount& mount = mounts_[{alloc.id, volume_id}];
  mount.is_for_stopped = alloc.terminal();
  // A mount restored after an agent restart is claimed and mounted again, because the machine may have rebooted and the
  // claim may have been reassigned.
  if (mount.phase == Phase::restored) {
    mount.stored.alloc_id = alloc.id;
    mount.stored.namespace_ = alloc.namespace_;
    mount.stored.volume_id = volume_id;
    mount.stored.usage = path_segment(
        fmt::format("{}-{}-{}", request.read_only ? "ro" : "rw", request.attachment_mode, request.access_mode));
    mount.request = request;
    enter(mount, Phase::claim);
  }
  if (mount.phase != Phase::mounted) return {"", mount.problem, mount.phase > Phase::mounted};
  return {target_path(csi_mount_root(settings_.csi_dir, mount.stored.plugin_id), mount.stored), "", false};
}

void CsiMounts::enter(Mount& mount, Phase phase) {
  mount.phase = phase;
  mount.failures = 0;
  mount.problem.clear();
  calls_.cancel(mount.claim);
  mount.retry_at.reset();
  changed_.insert(mount.stored.alloc_id);
}

void CsiMounts::note_failure(Turn& turn, Mount& mount, const std::string& why) {
  mount.failures = std::min(mount.failures + 1, max_counted_failures);
  const Duration longest = mount.phase < Phase::mounted ? longest_claim_wait : longest_unmount_wait;
  mount.retry_at = turn.now.instant + base::Backoff{first_mount_backoff, longest}.after(mount.failures);
  if (mount.failures <= quiet_failures || why == mount.problem) return;
  mount.problem = why;
  changed_.insert(mount.stored.alloc_id);
  warn_of_volume(turn, mount.phase < Phase::mounted ? "could not mount CSI volume" : "could not unmount CSI volume",
                 {{"alloc_id", mount.stored.alloc_id}, {"volume_id", mount.stored.volume_id}, {"error", why}});
}

void CsiMounts::release(base::FunctionRef<bool(const std::string&)> has_ended) {
  for (auto& [key, mount] : mounts_) {
    if (mount.is_released || !has_ended(key.first)) continue;
    mount.is_released = true;
    changed_.insert(key.first);
  }
}

void CsiMounts::confirm_claims(const std::string& alloc_id) {
  for (auto one = mounts_.lower_bound({alloc_id, ""}); one != mounts_.end() && one->first.first == alloc_id; ++one) {
    Mount& mount = one->second;
    mount.is_claim_unconfirmed = true;
    if (!mount.retry_at) mount.retry_at = at_once;
  }
}

void CsiMounts::advance(Turn& turn, const CsiPlugins& plugins) {
  for (auto& [key, mount] : mounts_)
    if (mount.is_released && mount.phase < Phase::unpublish && !mount.has_work)
      enter(mount, mount.stored.plugin_id.empty() ? Phase::gone : Phase::unpublish);
  if (std::erase_if(mounts_, [](const auto& entry) { return entry.second.phase == Phase::gone; }) > 0)
    ++records_.changed;
  for (auto& [key, mount] : mounts_) {
    if (mount.retry_at && *mount.retry_at <= turn.now.instant) mount.retry_at.reset();
    const bool rests = mount.phase == Phase::restored || mount.phase == Phase::mounted || mount.phase == Phase::failed;
    if (mount.has_work || calls_.is_open(mount.claim) || mount.retry_at || mount.record > records_.saved) continue;
    if (mount.phase == Phase::claim || (rests && mount.phase != Phase::failed && mount.is_claim_unconfirmed))
      ask_for_claim(turn, mount);
    else if (!rests && !any_other(mount, [](const Mount& other) { return other.has_work; }))
      start_work(turn, mount, plugins.find(mount.stored.plugin_id, CsiPlugins::Service::node));
  }
}

void CsiMounts::ask_for_claim(Turn& turn, Mount& mount) {
  if (!link_.can_call()) return note_failure(turn, mount, "no servers are known");
  mount.claim = link_.send(
      turn, calls_,
      wire::rpc::CsiClaimWanted{link_.node_id(), link_.credential(), mount.stored.alloc_id, mount.stored.volume_id},
      {"a server to grant the claim on volume " + mount.stored.volume_id, claim_timeout},
      [this, &mount](Turn& next, const wire::rpc::Body& body) { claim_answered(next, mount, body); });
}

void CsiMounts::run(Turn& turn, Mount& mount, world::RunProgram program) {
  mount.has_work = true;
  send<world::ProgramRan>(turn, calls_, std::move(program),
                          fmt::format("the CSI plugin {} to {} volume {}", mount.stored.plugin_id,
                                      mount.phase < Phase::mounted ? "mount" : "unmount", mount.stored.volume_id),
                          [this, &mount](Turn& next, const world::ProgramRan& answer) { ran(next, mount, answer); });
}

bool CsiMounts::any_other(const Mount& mount, const std::function<bool(const Mount&)>& is) const {
  return std::ranges::any_of(mounts_, [&](const auto& entry) {
    const Mount& other = entry.second;
    return &other != &mount && other.stored.volume_id == mount.stored.volume_id &&
           other.stored.namespace_ == mount.stored.namespace_ && other.stored.plugin_id == mount.stored.plugin_id &&
           is(other);
  });
}

void CsiMounts::start_work(Turn& turn, Mount& mount, const RunningPlugin* plugin) {
  if (plugin == nullptr) {
    note_failure(turn, mount, fmt::format("CSI plugin {} is not running on this node", mount.stored.plugin_id));
    // A drain stops the plugin too, so a poststop task would wait for ever.
    if (mount.is_for_stopped && mount.phase < Phase::mounted && mount.failures >= failures_after_stop) {
      mount.phase = Phase::failed;
      changed_.insert(mount.stored.alloc_id);
    }
    return;
  }
  const bool stages = plugin->info.node_info->requires_node_stage_volume;
  const bool is_shared = any_other(mount, [&](const Mount& other) {
    return other.stored.usage == mount.stored.usage && other.phase <= Phase::unstage;
  });
  if (mount.phase == Phase::stage && !stages) enter(mount, Phase::publish);
  if (mount.phase == Phase::unstage && (!stages || is_shared)) enter(mount, Phase::remove_folders);
  if (mount.phase != Phase::make_folders && mount.phase != Phase::remove_folders)
    return run(turn, mount, program_of(mount, *plugin));
  const std::string root = csi_mount_root(settings_.csi_dir, mount.stored.plugin_id);
  std::vector<std::string> arguments{"folders", settings_.csi_dir, target_folder(root, mount.stored)};
  if (mount.phase == Phase::remove_folders) arguments = {"prune", root, target_path(root, mount.stored)};
  if (mount.phase == Phase::make_folders || !is_shared) arguments.push_back(staging_path(root, mount.stored));
  run(turn, mount, volume_helper(std::move(arguments)));
}

world::RunProgram CsiMounts::program_of(const Mount& mount, const RunningPlugin& plugin) {
  const auto call = [&](std::string_view method, const auto& request) {
    return csi_call(plugin.socket, method, wire::protobuf::encode(request));
  };
  const std::string& id = mount.stored.remote_id;
  const std::string staging = staged_at(plugin, mount.stored);
  const std::string target = target_path(plugin.mount_root, mount.stored);
  if (mount.phase == Phase::unpublish)
    return call("Node/NodeUnpublishVolume", wire::csi::NodeUnmountRequest{id, target});
  if (mount.phase == Phase::unstage) return call("Node/NodeUnstageVolume", wire::csi::NodeUnmountRequest{id, staging});

  const model::CsiVolume& volume = *mount.volume;
  const auto& context = volume.claims.at(mount.stored.alloc_id).publish_context;
  const wire::csi::Access access = access_for(volume, mount.request);
  if (mount.phase == Phase::stage)
    return call("Node/NodeStageVolume",
                wire::csi::NodeStageRequest{id, context, staging, access, volume.secrets, volume.context});
  return call("Node/NodePublishVolume",
              wire::csi::NodePublishRequest{id, context, staging, target, access, mount.request.read_only,
                                            volume.secrets, volume.context});
}

void CsiMounts::claim_answered(Turn& turn, Mount& mount, const wire::rpc::Body& body) {
  check(mount.phase == Phase::claim || mount.is_claim_unconfirmed, "only a missing or unconfirmed claim is requested");
  const auto* const granted = base::get_if<wire::rpc::CsiClaimGranted>(&body);
  const bool is_granted =
      granted != nullptr && granted->volume != nullptr && granted->volume->claims.contains(mount.stored.alloc_id);
  if (is_granted) mount.is_claim_unconfirmed = false;
  // The mount itself works, so a failure to confirm its claim is no problem of its tasks.
  if (mount.phase != Phase::claim) {
    if (!is_granted) mount.retry_at = turn.now.instant + longest_claim_wait;
    return;
  }
  if (!is_granted) {
    const auto* const failure = base::get_if<wire::rpc::Failure>(&body);
    return note_failure(turn, mount, failure != nullptr ? failure->message : "rpc error: unexpected response");
  }
  mount.volume = granted->volume;
  mount.stored.remote_id = mount.volume->remote_id();
  mount.stored.plugin_id = mount.volume->plugin_id;
  mount.record = ++records_.changed;
  enter(mount, Phase::make_folders);
}

void CsiMounts::ran(Turn& turn, Mount& mount, const world::ProgramRan& answer) {
  mount.has_work = false;
  const wire::rpc::VolumeResult result = helper_result(answer);
  const bool is_mounting = mount.phase < Phase::mounted;
  if (is_mounting ? result.has_value() : wire::csi::is_undone(result))
    return enter(mount, static_cast<Phase>(std::to_underlying(mount.phase) + 1));
  note_failure(turn, mount, result.error());
  // ABORTED means that another operation on the volume is pending and the caller should retry (CSI, "Error Scheme").
  const bool is_busy = result.error().starts_with("rpc error: code = Aborted ");
  if (is_mounting && mount.failures >= (is_busy ? max_counted_failures : quiet_failures + 1))
    mount.phase = Phase::failed;
}

Instant CsiMounts::deadline() const {
  Instant earliest = changed_.empty() ? Instant::never() : at_once;
  for (const auto& [key, mount] : mounts_) earliest = std::min(earliest, mount.retry_at.value_or(Instant::never()));
  return earliest;
}

std::string CsiMounts::still_mounted(const std::string& alloc_id) const {
  for (const auto& [key, mount] : mounts_)
    if (key.first == alloc_id && mount.phase < Phase::remove_folders)
      return fmt::format("volume {} is still mounted{}{}", key.second, mount.problem.empty() ? "" : ": ",
                         mount.problem);
  return {};
}

std::vector<std::string> CsiMounts::users_of(const std::string& plugin_id) const {
  std::vector<std::string> out;
  for (const auto& [key, mount] : mounts_)
    if (mount.stored.plugin_id == plugin_id && mount.problem.empty()) out.push_back(key.first);
  return out;
}

std::optional<std::string> CsiMounts::expand_request(const std::string& alloc_id, const model::CsiVolume& volume,
                                                     const RunningPlugin& plugin) const {
  const auto found = mounts_.find({alloc_id, volume.id});
  const auto claim = volume.claims.find(alloc_id);
  if (found == mounts_.end() || claim == volume.claims.end()) return std::nullopt;
  const Mount& mount = found->second;
  if (mount.phase != Phase::mounted && mount.phase != Phase::restored) return std::nullopt;
  return wire::protobuf::encode(
      wire::csi::NodeExpandRequest{.volume_id = mount.stored.remote_id,
                                   .volume_path = target_path(plugin.mount_root, mount.stored),
                                   .capacity_range = {volume.requested_capacity_min, volume.requested_capacity_max},
                                   .staging_target_path = staged_at(plugin, mount.stored),
                                   .volume_capability = wire::csi::access_of(claim->second.mode, volume.mount_options),
                                   .secrets = volume.secrets});
}

std::vector<StoredMount> CsiMounts::stored() const {
  std::vector<StoredMount> out;
  for (const auto& [key, mount] : mounts_)
    if (!mount.stored.plugin_id.empty()) out.push_back(mount.stored);
  return out;
}

}  // namespace core::client

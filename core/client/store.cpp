#include "core/client/store.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>

#include <fmt/format.h>

#include "core/wire/protobuf/protobuf.hpp"

namespace core::client {
namespace {

constexpr std::size_t max_id_length = 64;
constexpr std::string_view alloc_prefix = "alloc-";
constexpr std::string_view tasks_prefix = "tasks-";
constexpr const char* metadata_file = "node-meta";
constexpr const char* volumes_file = "volumes";
constexpr const char* consul_tokens_file = "consul-tokens";
constexpr const char* service_attributes_file = "service-attributes";
constexpr const char* dns_services_file = "dns-services";
constexpr const char* cloud_attributes_file = "cloud-attributes";
constexpr const char* devices_file = "devices";
constexpr const char* origins_file = "cluster-id";
constexpr const char* heartbeat_file = "heartbeat-due";  // Unix nanoseconds, in decimal
constexpr std::string_view unfinished = ".new";

template <class T>
void load_file(T& into, const world::FileContents& file, std::vector<std::string>& refused) {
  auto value = wire::protobuf::decode<T>(file.bytes);
  if (value)
    into = std::move(*value);
  else
    refused.push_back(fmt::format("{}: {}", file.name, value.error().text()));
}

template <class T>
void load_into(std::map<std::string, T>& into, std::string_view prefix, const world::FileContents& file,
               std::vector<std::string>& refused) {
  auto value = wire::protobuf::decode<T>(file.bytes);
  if (value)
    into.emplace(file.name.substr(prefix.size()), std::move(*value));
  else
    refused.push_back(fmt::format("{}: {}", file.name, value.error().text()));
}

}  // namespace

bool is_file_safe(std::string_view id) {
  return !id.empty() && id.size() <= max_id_length && std::all_of(id.begin(), id.end(), [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-';
  });
}

StoredState load_state(const world::DirectoryRead& read) {
  StoredState out;
  for (const world::FileContents& file : read.files) {
    if (file.name.ends_with(unfinished)) continue;
    if (file.name == "client-id")
      out.node_id = file.bytes;
    else if (file.name == "secret-id")
      out.secret_id = file.bytes;
    else if (file.name == "identity")
      out.identity = file.bytes;
    else if (file.name == consul_tokens_file)
      out.consul_tokens = file.bytes;
    else if (file.name == service_attributes_file)
      out.service_attributes = file.bytes;
    else if (file.name == dns_services_file)
      out.dns_services = file.bytes;
    else if (file.name == cloud_attributes_file)
      out.cloud_attributes = file.bytes;
    else if (file.name == devices_file)
      out.devices = file.bytes;
    else if (file.name == origins_file)
      out.origins = file.bytes;
    else if (file.name == heartbeat_file)
      std::from_chars(file.bytes.data(), file.bytes.data() + file.bytes.size(), out.heartbeat_due.unix_ns);
    else if (file.name == metadata_file)
      load_file(out.metadata, file, out.refused);
    else if (file.name == volumes_file)
      load_file(out.volumes, file, out.refused);
    else if (file.name.starts_with(alloc_prefix))
      load_into(out.allocs, alloc_prefix, file, out.refused);
    else if (file.name.starts_with(tasks_prefix))
      load_into(out.tasks, tasks_prefix, file, out.refused);
  }
  // Earlier releases started on such a folder. One that they have used since is ours.
  const auto has = [&](std::string_view name) {
    return std::ranges::find(read.files, name, &world::FileContents::name) != read.files.end();
  };
  out.is_foreign =
      has("state.db") && out.identity.empty() && out.allocs.empty() && !has(metadata_file) && !has(volumes_file);
  std::erase_if(out.allocs, [](const auto& entry) { return entry.first != entry.second.alloc.id; });
  std::erase_if(out.tasks, [&](const auto& entry) { return !out.allocs.contains(entry.first); });
  return out;
}

void Store::replace(std::vector<world::DiskOp>& ops, const std::string& name, std::string bytes) const {
  const std::string path = directory_ + '/' + name;
  const std::string beside = path + std::string(unfinished);
  const std::uint64_t size = bytes.size();
  ops.push_back(world::WriteAt{beside, 0, std::move(bytes)});
  ops.push_back(world::Truncate{beside, size});  // one that a crash left behind may be longer
  ops.push_back(world::Sync{beside});
  ops.push_back(world::Rename{beside, path});
}

void Store::write(Turn& turn, Calls::Owner& owner, StoreChange change, Then then) const {
  check(keeps(), "a write requires a state directory");
  change.ops.emplace_back(world::SyncDirectory{directory_});
  if (progress_.sent++ == progress_.done) progress_.moved_at = turn.now.instant;
  send<world::DiskBatchDone>(
      turn, owner, world::DiskBatch{{}, std::move(change.ops)}, "the disk to store " + change.what,
      [this, number = progress_.sent, then = std::move(then)](Turn& next, const world::DiskBatchDone& done) {
        progress_.done = std::max(progress_.done, number);
        progress_.failed += done.error.empty() ? 0 : 1;
        progress_.moved_at = next.now.instant;
        then(next, done.error);
      });
}

void Store::sync_parents(std::vector<world::DiskOp>& ops) const {
  for (auto slash = directory_.rfind('/'); slash != std::string::npos && slash > 0;
       slash = directory_.rfind('/', slash - 1))
    ops.push_back(world::SyncDirectory{directory_.substr(0, slash)});
  ops.push_back(world::SyncDirectory{""});  // which names the first of them
}

StoreChange Store::settle() const {
  std::vector<world::DiskOp> ops;
  sync_parents(ops);
  return {"the client state directory", std::move(ops)};
}

StoreChange Store::put_ids(const std::string& node_id, const std::string& secret_id) const {
  std::vector<world::DiskOp> ops;
  ops.push_back(world::MakeDirectory{directory_});
  sync_parents(ops);
  // The secret first: an id without one would be taken for a node whose secret was lost.
  replace(ops, "secret-id", secret_id);
  replace(ops, "client-id", node_id);
  return {"the node's IDs", std::move(ops)};
}

StoreChange Store::put_identity(const std::string& identity) const {
  std::vector<world::DiskOp> ops;
  replace(ops, "identity", identity);
  return {"the node's identity", std::move(ops)};
}

StoreChange Store::put_metadata(const StoredMetadata& metadata) const {
  std::vector<world::DiskOp> ops;
  replace(ops, metadata_file, wire::protobuf::encode(metadata));
  return {"the node's metadata", std::move(ops)};
}

StoreChange Store::put_volumes(const StoredVolumes& volumes) const {
  std::vector<world::DiskOp> ops;
  replace(ops, volumes_file, wire::protobuf::encode(volumes));
  return {"the state of volumes", std::move(ops)};
}

StoreChange Store::put_consul_tokens(std::string tokens) const {
  std::vector<world::DiskOp> ops;
  replace(ops, consul_tokens_file, std::move(tokens));
  return {"the Consul tokens", std::move(ops)};
}

StoreChange Store::put_dns_services(std::string services) const {
  std::vector<world::DiskOp> ops;
  replace(ops, dns_services_file, std::move(services));
  return {"the services for DNS", std::move(ops)};
}

StoreChange Store::put_cloud_attributes(std::string attributes) const {
  std::vector<world::DiskOp> ops;
  replace(ops, cloud_attributes_file, std::move(attributes));
  return {"the cloud attributes", std::move(ops)};
}

StoreChange Store::put_service_attributes(std::string attributes) const {
  std::vector<world::DiskOp> ops;
  replace(ops, service_attributes_file, std::move(attributes));
  return {"the Consul and Vault attributes", std::move(ops)};
}

StoreChange Store::put_devices(std::string devices) const {
  std::vector<world::DiskOp> ops;
  replace(ops, devices_file, std::move(devices));
  return {"the list of devices", std::move(ops)};
}

StoreChange Store::put_origins(std::string origins) const {
  std::vector<world::DiskOp> ops;
  replace(ops, origins_file, std::move(origins));
  return {"the ID of the cluster", std::move(ops)};
}

// The file is larger than the records of most allocations, so that a few free blocks do not count as a working disk.
StoreChange Store::probe() const {
  const std::string path = directory_ + "/probe" + std::string(unfinished);
  return {"a test file",
          {world::Remove{path}, world::WriteAt{path, 0, std::string(256 << 10, 'p')}, world::Sync{path},
           world::Remove{path}}};
}

StoreChange Store::put_heartbeat_due(WallTime due) const {
  std::vector<world::DiskOp> ops;
  replace(ops, heartbeat_file, std::to_string(due.unix_ns));
  return {"the time of the next heartbeat", std::move(ops)};
}

StoreChange Store::put(const std::string& alloc_id, const model::Allocation* alloc, const StoredTasks& tasks) const {
  std::vector<world::DiskOp> ops;
  if (alloc != nullptr) replace(ops, std::string(alloc_prefix) + alloc_id, wire::protobuf::encode(StoredAlloc{*alloc}));
  replace(ops, std::string(tasks_prefix) + alloc_id, wire::protobuf::encode(tasks));
  return {"the state of allocation " + alloc_id, std::move(ops)};
}

StoreChange Store::forget_alloc(const std::string& alloc_id) const {
  std::vector<world::DiskOp> ops;
  // The allocation first: tasks without it are left out, but it without its tasks would be started again.
  ops.push_back(world::Remove{directory_ + '/' + std::string(alloc_prefix) + alloc_id});
  ops.push_back(world::Remove{directory_ + '/' + std::string(tasks_prefix) + alloc_id});
  return {"the removal of allocation " + alloc_id, std::move(ops)};
}

}  // namespace core::client

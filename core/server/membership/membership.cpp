#include "core/server/membership/membership.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>
#include <boost/json/parse.hpp>

#include "core/base/utf8.hpp"
#include "core/describe/json.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/server/consensus/entries.hpp"
#include "core/server/world_effects.hpp"
#include "core/wire/serf/keyring.hpp"

namespace core::server {
namespace {

std::optional<std::uint32_t> number(const std::string& text) {
  std::uint32_t out = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc{} && end == text.data() + text.size() && !text.empty() ? std::optional(out) : std::nullopt;
}

std::map<std::string, std::string> tags_of(const Config& config, const std::string& server_id) {
  std::map<std::string, std::string> tags{{"role", "nomad"},
                                          {"region", config.region},
                                          {"dc", config.datacenter},
                                          {"build", config.version},
                                          {"revision", config.revision},
                                          {"vsn", "1"},
                                          {"raft_vsn", "3"},
                                          {"id", server_id},
                                          {"rpc_addr", config.rpc_advertise.ip_text()},
                                          {"port", std::to_string(config.rpc_advertise.port)}};
  if (const std::uint32_t level = known_level(config.level); level > 1) tags["level"] = std::to_string(level);
  if (const HeartbeatConfig& own = config.heartbeats;
      own.min_ttl != HeartbeatConfig{}.min_ttl || own.max_per_second != HeartbeatConfig{}.max_per_second)
    tags["heartbeats"] = fmt::format("{}ms,{}", own.min_ttl / 1ms, own.max_per_second);
  if (config.heartbeats.unlist_after != HeartbeatConfig{}.unlist_after)
    tags["heartbeats"] += fmt::format(",{}ms", config.heartbeats.unlist_after / 1ms);
  if (config.bootstrap_expect == 1) tags["bootstrap"] = "1";
  if (config.bootstrap_expect != 0) tags["expect"] = std::to_string(config.bootstrap_expect);
  return tags;
}

std::map<std::string, std::string> with_cluster(std::map<std::string, std::string> tags, const std::string& cluster) {
  constexpr std::size_t longest_warning = 160;
  constexpr std::size_t shortest_warning = 12;  // which holds a time
  if (!cluster.empty()) tags["cluster"] = cluster;
  // All tags share 512 bytes, so the warnings are shortened until they fit.
  for (std::size_t limit = longest_warning; limit >= shortest_warning && !gossip::Gossip::tags_fit(tags); limit -= 4)
    for (const char* const key : model::machine_warning::all)
      if (const auto tag = tags.find(key); tag != tags.end() && tag->second.size() > limit)
        tag->second = base::valid_utf8(tag->second.substr(0, limit - 3)) + "...";
  return tags;
}

// During a migration, HashiCorp's servers may share the gossip pool with ours, but they speak another RPC protocol.
// Every release of ours has a revision that begins with "cpp-".
bool is_other_implementation(const gossip::Member& member, const std::string& own_revision) {
  const auto revision = member.tags().find("revision");
  return own_revision.starts_with("cpp-") && revision != member.tags().end() && !revision->second.starts_with("cpp-");
}

gossip::Config gossip_config(const Config& config, std::map<std::string, std::string> tags, const GossipFiles& files) {
  gossip::Config out;
  out.name = config.node_name + "." + config.region;
  out.advertise = config.serf_advertise;
  out.tags = std::move(tags);
  out.profile = config.lan_gossip ? gossip::Profile::lan() : gossip::Profile::wan();
  // A managed cluster gives each name to one machine, so a server that was emptied and has moved need not wait for it.
  if (config.is_managed) out.profile.dead_node_reclaim = std::chrono::seconds(1);
  if (files.keyring)
    out.keys = Membership::read_keyring(*files.keyring).value_or(std::vector<std::string>{});
  else if (!config.gossip_key.empty())
    out.keys = {config.gossip_key};
  out.keyring_file = !config.dev;
  out.keep_snapshot = !config.dev;
  out.snapshot = files.snapshot;
  out.rejoin_after_leave = config.rejoin_after_leave;
  return out;
}

}  // namespace

std::optional<ServerMember> server_of(const gossip::Member& member) {
  const auto tag = [&](const char* key) {
    const auto found = member.tags().find(key);
    return found == member.tags().end() ? std::string() : found->second;
  };
  const auto port = number(tag("port"));
  if (tag("role") != "nomad" || !port || *port > 65535 || tag("id").empty()) return std::nullopt;
  ServerMember out;
  out.id = tag("id");
  out.name = member.name();
  out.region = tag("region");
  out.datacenter = tag("dc");
  // Servers talk to each other at the gossip address; rpc_addr is what clients are told.
  out.rpc = Address{member.address().ip, static_cast<std::uint16_t>(*port)};
  if (const auto address = Address::parse(tag("rpc_addr"), out.rpc.port); address && !address->is_unspecified())
    out.rpc = *address;
  out.status = member.status;
  out.expect = number(tag("expect")).value_or(0);
  out.build = tag("build");
  out.cluster = tag("cluster");
  out.impairment = tag(impairment_tag);
  out.heartbeats = tag("heartbeats");
  out.level = std::max(number(tag("level")).value_or(1), std::uint32_t{1});
  return out;
}

std::expected<std::vector<std::string>, std::string> Membership::read_keyring(const std::string& text) {
  boost::system::error_code error;
  const boost::json::value parsed = boost::json::parse(text, error);
  if (error || !parsed.is_array()) return std::unexpected(std::string("expected a JSON list of keys"));
  wire::serf::Keyring ring;
  for (const boost::json::value& entry : parsed.get_array()) {
    const auto key = entry.is_string() ? describe::from_base64(entry.get_string()) : std::nullopt;
    if (!key) return std::unexpected(std::string("illegal base64 data"));
    if (const auto added = ring.add(*key); !added) return std::unexpected(added.error());
  }
  if (ring.empty()) return std::unexpected(std::string("the keyring contains no keys"));
  return ring.keys();
}

// As Serf writes it.
std::string Membership::keyring_text(const std::vector<std::string>& keys) {
  std::string text = "[";
  for (const std::string& key : keys)
    text += (text.size() > 1 ? ",\n  \"" : "\n  \"") + describe::to_base64(key) + "\"";
  return text + "\n]";
}

Membership::News::Write Membership::keyring_write(News::Write::Of of, const std::vector<std::string>& keys) const {
  News::Write write{of, {}};
  replace_file(write.ops, directory_, keyring_file, keyring_text(keys));
  return write;
}

std::optional<Membership::News::Write> Membership::first_write() const {
  return first_keys_.empty() ? std::nullopt : std::optional(keyring_write(News::Write::Of::first_keyring, first_keys_));
}

Membership::News::Write Membership::snapshot_write(gossip::SnapshotAppended& appended) {
  const std::string path = snapshot_directory_ + "/" + snapshot_file;
  News::Write write;
  if (snapshot_bytes_ == 0) write.ops.emplace_back(world::MakeDirectory{snapshot_directory_});
  const std::uint64_t offset = snapshot_bytes_;
  snapshot_bytes_ += appended.bytes.size();
  write.ops.emplace_back(world::WriteAt{path, offset, std::move(appended.bytes)});
  if (appended.sync) write.ops.emplace_back(world::Sync{path});
  return write;
}

Membership::News::Write Membership::snapshot_write(gossip::SnapshotReplaced& replaced) {
  snapshot_bytes_ = replaced.bytes.size();
  News::Write write{.ops = {world::MakeDirectory{snapshot_directory_}}};
  replace_file(write.ops, snapshot_directory_, snapshot_file, std::move(replaced.bytes), ".compact");
  return write;
}

Membership::Membership(const Config& config, const std::string& server_id, std::string cluster,
                       const GossipFiles& files, Rng rng)
    : tags_(tags_of(config, server_id)),
      cluster_(std::move(cluster)),
      keeps_files_(!config.dev),
      directory_(config.directory),
      snapshot_directory_(snapshot_directory(config)),
      snapshot_bytes_(files.snapshot.size()),
      region_name_(config.region),
      gossip_(gossip_config(config, with_cluster(tags_, cluster_), files), rng) {
  if (!files.keyring && !config.gossip_key.empty() && !config.dev) first_keys_ = {config.gossip_key};
  world::Effects none;
  for (const gossip::Member& member : gossip_.members()) update(member, none);
}

void Membership::update(const gossip::Member& member, world::Effects& effects) {
  const auto server = server_of(member);
  if (!server || server->region != region_name_) return;
  if (is_other_implementation(member, tags_.at("revision"))) {
    // It may have replaced one of ours on the same machine.
    for (auto& [id, known] : region_)
      if (known.name == server->name) known.status = gossip::MemberStatus::failed;
    return;
  }
  // Under its old name with another id: it has lost its disk, and who it was is nobody now.
  if (const auto before = id_of_.find(server->name); before != id_of_.end() && before->second != server->id)
    if (const ServerMember* old = find(before->second); old != nullptr && old->name == server->name)
      region_.erase(before->second);
  bears(server->name, server->id);
  const ServerMember* known = find(server->id);
  if (known != nullptr && known->name != server->name && known->alive()) {
    if (!server->alive()) return;  // the end of another one by that id
    ++duplicate_ids_;
    log(effects, world::LogLevel::error, "nomad",
        "two servers have the same node ID because a data directory was copied. Keeping "
        "the server that joined first; restart the other with an empty data directory",
        {{"id", server->id},
         {"stays", fmt::format("{} at {}", known->name, known->rpc.text())},
         {"ignored", fmt::format("{} at {}", server->name, server->rpc.text())}});
    return;
  }
  if (known != nullptr && known->impairment != server->impairment && !server->impairment.empty() &&
      server->id != tags_.at("id"))
    log(effects, world::LogLevel::warn, "nomad", "another server is impaired",
        {{"server", server->name}, {"reason", server->impairment}});
  region_.insert_or_assign(server->id, *server);
  if (server->alive()) return;
  // Renamed, and its old name has ended; or the other one that had this id is alive still.
  for (const std::string& name : bearers_[server->id])
    if (const gossip::Member* other = gossip_.members().find(name))
      if (const auto heir = server_of(*other);
          heir && heir->id == server->id && heir->region == region_name_ && heir->alive())
        region_.insert_or_assign(heir->id, *heir);
}

void Membership::bears(const std::string& name, const std::string& id) {
  if (const auto before = id_of_.find(name); before != id_of_.end() && before->second == id) return;
  bears_none(name);
  id_of_[name] = id;
  bearers_[id].insert(name);
}

void Membership::bears_none(const std::string& name) {
  const auto before = id_of_.find(name);
  if (before == id_of_.end()) return;
  const auto bearers = bearers_.find(before->second);
  bearers->second.erase(name);
  if (bearers->second.empty()) bearers_.erase(bearers);
  id_of_.erase(before);
}

gossip::TagsChanged Membership::with_tag(const std::string& key, const std::string& value) {
  tags_.erase(key);
  if (!value.empty()) tags_[key] = value;
  return {with_cluster(tags_, cluster_)};
}

void Membership::belong_to(Now now, std::string cluster, world::Effects& effects, News& news) {
  cluster_ = std::move(cluster);
  handle(now, gossip::TagsChanged{with_cluster(tags_, cluster_)}, effects, news);
}

void Membership::handle(Now now, const gossip::Event& event, world::Effects& effects, News& news) {
  std::vector<gossip::Effect> said;
  gossip_.handle(now.instant, event, said);
  for (auto& effect : said) {
    base::visit(
        [&]<class T>(T& what) {
          if constexpr (std::same_as<T, gossip::SendDatagram>) {
            effects.push_back(world::SendDatagram{what.to, std::move(what.bytes)});
          } else if constexpr (std::same_as<T, gossip::OpenStream>) {
            effects.push_back(world::OpenStream{{what.stream.value}, what.to});
          } else if constexpr (std::same_as<T, gossip::SendStream>) {
            effects.push_back(world::SendStream{{what.stream.value}, std::move(what.bytes)});
          } else if constexpr (std::same_as<T, gossip::CloseStream>) {
            effects.push_back(world::CloseStream{{what.stream.value}});
          } else if constexpr (std::same_as<T, gossip::MemberReaped>) {
            bears_none(what.member.name());
            // The end of another one by that id is none of its own.
            if (const auto server = server_of(what.member); server && server->region == region_name_)
              if (const ServerMember* known = find(server->id); known != nullptr && known->name == server->name) {
                region_.erase(server->id);
                news.reaped_ids.push_back(server->id);
                if (what.member.status == gossip::MemberStatus::failed) news.expired_ids.insert(server->id);
              }
            news.members_changed = true;
          } else if constexpr (std::same_as<T, gossip::JoinFinished>) {
            news.joins.push_back(std::move(what));
          } else if constexpr (std::same_as<T, gossip::KeysFinished>) {
            news.keys.push_back(std::move(what));
          } else if constexpr (std::same_as<T, gossip::KeyringChanged>) {
            if (keeps_files_) news.writes.push_back(keyring_write(News::Write::Of::keyring, what.keys));
          } else if constexpr (std::same_as<T, gossip::SnapshotAppended> || std::same_as<T, gossip::SnapshotReplaced>) {
            news.writes.push_back(snapshot_write(what));
          } else if constexpr (std::same_as<T, gossip::UserEventReceived> || std::same_as<T, gossip::QueryReceived> ||
                               std::same_as<T, gossip::QueryAcked> || std::same_as<T, gossip::QueryAnswered> ||
                               std::same_as<T, gossip::QueryFinished> || std::same_as<T, gossip::NameConflictLost>) {
            // Nomad's servers ask and answer nothing of their own, and do not fight over names.
          } else if constexpr (std::same_as<T, gossip::Left>) {
            news.left = true;
          } else if constexpr (std::same_as<T, gossip::Note>) {
            log(effects, log_level(what.level), "nomad", std::move(what.text));
          } else {
            update(what.member, effects);
            news.members_changed = true;
          }
        },
        effect);
  }
}

const ServerMember* Membership::find(const std::string& server_id) const {
  const auto found = region_.find(server_id);
  return found == region_.end() ? nullptr : &found->second;
}

const ServerMember* Membership::find_by_rpc(const Address& rpc) const {
  for (const auto& [id, server] : region_)
    if (server.rpc == rpc) return &server;
  return nullptr;
}

}  // namespace core::server

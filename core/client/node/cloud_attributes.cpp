#include "core/client/node/cloud_attributes.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "core/base/backoff.hpp"
#include "core/client/options.hpp"
#include "core/cloud/metadata.hpp"
#include "core/cloud/requests.hpp"

namespace core::client {
namespace {

constexpr Duration longest_wait_for_metadata = 5s;
constexpr base::Backoff metadata_backoff{500ms, 30s};
constexpr Duration unread_metadata_retry = 1min;
constexpr Duration cloud_write_retry = 15s;

boost::json::object facts_as_json(const std::map<std::string, std::string>& facts) {
  boost::json::object out;
  for (const auto& [name, value] : facts) out[name] = value;
  return out;
}

std::map<std::string, std::string> facts_from_json(const boost::json::object& saved) {
  std::map<std::string, std::string> out;
  for (const auto& entry : saved) out.emplace(entry.key(), cloud::text_at(entry.value(), ""));
  return out;
}

}  // namespace

void CloudAttributes::on(Turn& turn, const HostKnown& known) {
  const std::string& name = config_.instance.cloud;
  is_enabled_ = cloud::find_cloud(name) != nullptr && may_fingerprint(config_.options, "env_" + name);
  if (!is_enabled_) return;
  boot_id_ = known.host->boot_id;
  saved_ = known.stored->cloud_attributes;
  if (!restore(turn)) {
    startup_.hold();
    holds_start_until_ = turn.now.instant + longest_wait_for_metadata;
  }
  begin(turn);
}

void CloudAttributes::on(Turn& turn, const LookAtHostAgain&) {
  if (is_enabled_) begin(turn);
}

bool CloudAttributes::restore(Turn& turn) {
  const boost::json::value saved = cloud::json_of(saved_).value_or(nullptr);
  if (cloud::text_at(saved, "/cloud") != config_.instance.cloud) return false;
  apply(turn,
        {facts_from_json(cloud::object_at(saved, "/attributes")), facts_from_json(cloud::object_at(saved, "/links"))});
  return cloud::text_at(saved, "/boot_id") == boot_id_;
}

void CloudAttributes::begin(Turn& turn) {
  requests_.cancel_all();
  fingerprint_ = std::make_unique<cloud::Fingerprint>(config_.instance);
  pause_ = {};
  ask(turn);
}

void CloudAttributes::ask(Turn& turn) {
  check(fingerprint_ != nullptr, "metadata is requested only during a fingerprint");
  retry_at_ = Instant::never();
  if (auto call = fingerprint_->next()) {
    send<world::HttpAnswered>(turn, requests_, std::move(*call), "the cloud's metadata service",
                              [this](Turn& next, const world::HttpAnswered& answer) { answered(next, answer); });
    return;
  }
  cloud::InstanceFacts found = fingerprint_->result();
  fingerprint_.reset();
  if (!found.unread.empty()) {
    // What an earlier read found stays, because jobs may be constrained by it.
    found.attributes.insert(facts_.attributes.begin(), facts_.attributes.end());
    if (!facts_.links.empty()) found.links = facts_.links;
    fingerprint_ = std::make_unique<cloud::Fingerprint>(config_.instance);
    retry_at_ = turn.now.instant + unread_metadata_retry;
  }
  if (found.unread != facts_.unread)
    for (const std::string& error : found.unread)
      turn.log(world::LogLevel::warn, "skipped a cloud attribute, retrying later", {{"error", error}});
  apply(turn, std::move(found));
  if (facts_.unread.empty())
    turn.log(world::LogLevel::info, "read the cloud attributes", {{"cloud", config_.instance.cloud}});
  if (facts_.omitted > 0)
    turn.log(world::LogLevel::warn, "omitted cloud attributes that are too long, too many or not text",
             {{"count", std::to_string(facts_.omitted)}});
  if (store_.keeps()) save_at_ = turn.now.instant;
  release_start();
}

void CloudAttributes::answered(Turn& turn, const world::HttpAnswered& answer) {
  check(fingerprint_ != nullptr, "metadata arrives only during a fingerprint");
  const std::string error = fingerprint_->on(answer);
  if (error.empty()) return ask(turn);
  turn.log(pause_ == Duration{} ? world::LogLevel::warn : world::LogLevel::debug,
           "failed to read the cloud's metadata service, retrying",
           {{"cloud", config_.instance.cloud}, {"error", error}});
  pause_ = metadata_backoff.next(pause_);
  retry_at_ = turn.now.instant + pause_;
}

void CloudAttributes::apply(Turn& turn, cloud::InstanceFacts facts) {
  node_.change(turn, [&](model::Node& node) {
    for (const auto& [name, value] : facts_.attributes) node.attributes.erase(name);
    for (const auto& [name, value] : facts_.links) node.links.erase(name);
    for (const auto& [name, value] : facts.attributes) node.attributes[name] = value;
    for (const auto& [name, value] : facts.links) node.links[name] = value;
  });
  facts_ = std::move(facts);
}

void CloudAttributes::save(Turn& turn) {
  save_at_ = Instant::never();
  const std::string current =
      boost::json::serialize(boost::json::object{{"cloud", config_.instance.cloud},
                                                 {"boot_id", boot_id_},
                                                 {"attributes", facts_as_json(facts_.attributes)},
                                                 {"links", facts_as_json(facts_.links)}});
  if (current == saved_) return;
  store_.write(turn, writes_, store_.put_cloud_attributes(current),
               [this, current](Turn& next, const std::string& error) {
                 if (error.empty()) {
                   saved_ = current;
                   return;
                 }
                 next.log(world::LogLevel::warn, "failed to write the cloud attributes, retrying", {{"error", error}});
                 save_at_ = next.now.instant + cloud_write_retry;
               });
}

void CloudAttributes::release_start() {
  if (std::exchange(holds_start_until_, Instant::never()) != Instant::never()) startup_.release();
}

void CloudAttributes::wake(Turn& turn) {
  const Instant now = turn.now.instant;
  if (holds_start_until_ <= now) {
    turn.log(world::LogLevel::warn, "starting before the cloud's metadata service has responded");
    release_start();
  }
  if (retry_at_ <= now) ask(turn);
  if (save_deadline() <= now) save(turn);
}

// The state directory exists once startup is done.
Instant CloudAttributes::save_deadline() const {
  return startup_.is_done() && !writes_.has_open() ? save_at_ : Instant::never();
}

Instant CloudAttributes::deadline() const { return std::min({holds_start_until_, retry_at_, save_deadline()}); }

}  // namespace core::client

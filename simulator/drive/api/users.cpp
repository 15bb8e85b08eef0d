#include "simulator/drive/api/users.hpp"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "simulator/drive/api/documents.hpp"
#include "simulator/drive/api/features.hpp"
#include "simulator/drive/generated/dice.hpp"
#include "simulator/rules/api/values.hpp"

namespace simulator::api_users {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration retry_pause = 250ms;

// These are repeated until they succeed, and are not part of the history.
constexpr Template preparations[] = {
    {"", 1, "PUT /v1/acl/bootstrap {'BootstrapSecret':'$root'}"},
    {"", 1, "GET /.well-known/jwks.json"},
    {"operations", 1, "PUT /v1/namespace {'Name':'prod'}"},
    {"operations", 1,
     "PUT /v1/acl/policy/viewer {'Name':'viewer','Rules':'namespace `prod` { policy = `read` }\\nnode { policy = "
     "`read` }'}"},
    {"operations", 1, "PUT /v1/acl/token {'Type':'client','Policies':['viewer']}"},
    {"csi-volumes operations", 1,
     "PUT /v1/jobs "
     "{'Job':{'ID':'sim-api-csi','Type':'system','TaskGroups':[{'Name':'plugin','Tasks':[{'Name':'work','Driver':'"
     "raw_exec','Config':{'command':'/usr/local/bin/"
     "storage-plugin'},'CSIPluginConfig':{'ID':'sim-api','Type':'monolith'}}]}]}}"},
};

struct Lesson {
  const char* name;
  std::string_view target;  // a prefix
  std::string_view field;   // of the response to a PUT
};

constexpr Lesson lessons[] = {
    {"token", "/v1/acl/token", "AccessorID"}, {"secret", "/v1/acl/token", "SecretID"},
    {"secret", "/v1/acl/login", "SecretID"},  {"one_time", "/v1/acl/token", "OneTimeToken.OneTimeSecretID"},
    {"role", "/v1/acl/role", "ID"},           {"binding", "/v1/acl/binding-rule", "ID"},
    {"lock", "/v1/var/", "Lock.ID"},          {"key", "/v1/operator/keyring", "Key.KeyID"},
    {"child", "/v1/job/", "DispatchedJobID"}, {"volume", "/v1/volume/host", "Volume.ID"},
};

std::string with_parameter(const std::string& target, const std::string& parameter) {
  return target + (target.contains('?') ? "&" : "?") + parameter;
}

api_model::Exchange read_of(std::string user, std::string target, std::string secret) {
  api_model::Exchange out;
  out.user = std::move(user);
  out.method = "GET";
  out.target = std::move(target);
  out.secret = std::move(secret);
  return out;
}

std::map<std::string, std::string> headers_for(const std::string& secret, io_sim::Stream& chance) {
  if (secret.empty()) return {};
  if (chance.chance(0.1)) return {{"authorization", "Bearer " + secret}};
  return {{"x-nomad-token", secret}};
}

void record_stream(const io_sim::World& world, api_model::Exchange& exchange, io_sim::ApiCaller& caller) {
  caller.on_head = [&world, &exchange](std::uint16_t status) {
    exchange.status = status;
    exchange.opened = world.now();
  };
  caller.on_part = [&world, &exchange](const std::string& part) {
    for (const std::string_view line : api_model::split(part, '\n'))
      exchange.lines.push_back({world.now(), std::string(line)});
  };
}

}  // namespace

Users::Users(Transport transport, Plan plan, api_model::History history, io_sim::Choices& choices)
    : transport_(std::move(transport)),
      plan_(std::move(plan)),
      history_(std::move(history)),
      setup_(choices.stream("api", "setup")),
      unread_(final_reads().begin(), final_reads().end()) {
  if (plan_.features.empty()) draw_features();
}

void Users::draw_features() {
  std::vector<std::string>& features = plan_.features;
  if (history_.has_one_agent && setup_.chance(0.15)) return features.push_back("operations");
  // The model does not know what a restore does to the timers of locks, or to volumes on the client.
  const std::string_view excluded =
      history_.has_one_agent && setup_.chance(0.3) ? "locks host-volumes csi-volumes" : "snapshots";
  std::string_view last;
  for (const Template& one : templates()) {
    if (std::exchange(last, one.feature) == one.feature || api_model::has_word(excluded, one.feature)) continue;
    if (!history_.has_one_agent && std::ranges::count(cluster_features, one.feature) == 0) continue;
    const bool is_common = api_model::has_word("variables policies tokens jobs streams snapshots", one.feature);
    if (setup_.chance(is_common ? 0.55 : 0.25)) features.emplace_back(one.feature);
  }
  if (features.empty()) features.emplace_back("variables");
}

bool Users::uses(std::string_view features) const {
  return features.empty() || std::ranges::any_of(plan_.features, [&](const std::string& one) {
           return api_model::has_word(features, one);
         });
}

void Users::after(core::Duration time, std::function<void()> action) {
  transport_.world.at(transport_.world.now() + time, std::move(action));
}

void Users::begin() {
  if (!history_.has_one_agent) observe_regularly();
  prepare(0);
}

void Users::observe_world() {
  const io_sim::World& world = transport_.world;
  calm_since_ = transport_.has_faults() ? core::Instant::never() : std::min(calm_since_, world.now());
  for (io_sim::NodeId node = 0; node < world.node_count(); ++node) {
    clock_offsets_.insert(world.clock_reading(node).wall.unix_ns - world.now().ns);
    if (clock_offsets_.size() > 2) clock_offsets_.erase(std::next(clock_offsets_.begin()));
  }
  history_.clock_error = core::Duration{*clock_offsets_.rbegin() - *clock_offsets_.begin()};
}

void Users::observe_regularly() {
  observe_world();
  if (!is_finished()) after(retry_pause, [this] { observe_regularly(); });
}

void Users::prepare(std::size_t stage) {
  bindings_.clear();
  if (stage < std::size(preparations)) {
    const Template& one = preparations[stage];
    if (!uses(one.feature)) return prepare(stage + 1);
    return send(draw_request(one.text, setup_), setup_, [this, stage](const Exchange& done) {
      const bool succeeded = done.status == 200 || done.response.contains("already done");
      history_.exchanges.clear();
      after(retry_pause, [this, stage, succeeded] { prepare(succeeded ? stage + 1 : stage); });
    });
  }
  if (const std::size_t first = stage - std::size(preparations); first < first_requests().size()) {
    const Template& one = first_requests()[first];
    if (uses("operations") || !uses(one.feature)) return prepare(stage + 1);
    return send(draw_request(one.text, setup_), setup_, [this, stage](const Exchange&) { prepare(stage + 1); });
  }
  is_prepared_ = true;
  if (uses("operations")) return begin_operations();
  for (std::size_t user = 1; user <= plan_.users; ++user) take_step(fmt::format("user-{}", user));
}

void Users::take_step(const std::string& user) {
  if (has_ended_ || next_step_ == plan_.steps.size()) return;
  io_sim::Stream& chance = plan_.steps[next_step_++];
  core::Duration pause = chance.between({}, 3ms);
  // A long pause ends at a whole second, so that users often come back together and their requests race.
  if (chance.chance(0.25)) {
    const core::Duration now = transport_.world.now() - core::Instant{};
    pause += std::chrono::ceil<std::chrono::seconds>(now + chance.between({}, plan_.max_pause)) - now;
  }
  after(pause, [this, user, &chance] { start_request(user, chance); });
}

void Users::start_request(const std::string& user, io_sim::Stream& chance) {
  if (has_ended_) return;
  ++steps_started_;
  const Template& chosen = draw_template(chance);
  Exchange request = draw_request(chosen.text, chance);
  request.user = user;
  request.is_invalid = chosen.is_invalid;
  const bool is_probe = chosen.feature == "permissions";
  if (!chosen.is_invalid && chance.chance(is_probe ? 0.9 : request.method == "GET" ? 0.6 : 0.3))
    request.secret = draw_secret(chance);
  if (chosen.feature == "streams") {
    const core::Duration length = chance.between(2s, 40s);
    send(std::move(request), chance, [](const Exchange&) {}, length);
    return take_step(user);
  }
  // No write overlaps a save or a restore, so that the model knows what a snapshot contains.
  const bool is_snapshot = chosen.feature == "snapshots";
  const bool restores = is_snapshot && request.method == "PUT";
  const bool overlaps =
      is_snapshot ? has_open_snapshot_ || open_writes_ > 0 : has_open_snapshot_ && request.method != "GET";
  if (overlaps || (restores && !learned_.contains("snapshot"))) return take_step(user);
  if (restores) request.body = draw_learned("snapshot", chance);
  has_open_snapshot_ = has_open_snapshot_ || is_snapshot;
  const bool is_query = request.method == "GET" && !chosen.is_invalid && !is_probe && !is_snapshot;
  if (is_query && chance.chance(0.2)) {
    // A follower may take a token from the leader and the data from its own state, which no single state explains.
    const bool is_stale = history_.has_one_agent || request.secret == history_.root_secret;
    request.target = with_parameter(request.target, is_stale ? "stale" : "consistent");
  }
  send(std::move(request), chance, [this, is_snapshot, is_query, &chance](const Exchange& done) {
    if (is_snapshot) has_open_snapshot_ = false;
    if (is_query) follow_up(done, chance);
    take_step(done.user);
  });
}

// Half of the requests stay with the feature and the objects of the last one, whichever user sent it.
const Template& Users::draw_template(io_sim::Stream& chance) {
  const bool stays = chance.chance(0.5) && !last_feature_.empty() && last_feature_ != "streams";
  std::erase_if(bindings_,
                [&](const auto& one) { return !stays || api_model::has_word("unique index lock probe", one.first); });
  const auto below = [&](std::uint64_t bound) { return chance.below(bound); };
  generated::Dice dice(below);
  const std::span<const Template> all = templates();
  const Template& chosen = dice.by_weight(all, [&](const Template& one) {
    return stays ? one.feature == last_feature_ : std::ranges::count(plan_.features, one.feature) > 0;
  });
  last_feature_ = chosen.feature;
  return chosen;
}

Users::Exchange Users::draw_request(std::string_view text, io_sim::Stream& chance) {
  const std::string line =
      expand(text, chance, bindings_, [&](std::string_view name) { return draw_learned(name, chance); });
  const auto words = api_model::split(line, ' ');
  Exchange out = read_of("admin", std::string(words[1]), history_.root_secret);
  out.method = words[0];
  if (words.size() > 2 && out.method != "GET") out.body = line.substr(words[0].size() + words[1].size() + 2);
  return out;
}

std::string Users::draw_learned(std::string_view name, io_sim::Stream& chance) {
  if (name == "root") return history_.root_secret;
  if (name == "unique") return fmt::format("v{}", history_.exchanges.size());
  if (name == "public_key") return trusted_public_key();
  if (name == "hcl_rules") return policy_in_hcl(expand("@rules", chance, bindings_, nullptr));
  if (name == "signed_claims") {
    const std::string claims = expand("@claims", chance, bindings_, nullptr);
    return signed_jwt(claims, transport_.world.clock_reading(0).wall, !chance.chance(0.1));
  }
  if (name == "probe") {
    static const std::vector<std::string> probes = api_model::permission_probes();
    return with_parameter(probes[chance.below(probes.size())], "");
  }
  const auto found = learned_.find(name);
  if (found == learned_.end()) return name == "index" ? "1" : "00000000-0000-4000-8000-000000000000";
  const std::vector<std::string>& values = found->second;
  const bool is_older = name == "secret" || chance.chance(0.5);
  return values[values.size() - 1 - (is_older ? chance.below(std::min<std::size_t>(values.size(), 5)) : 0)];
}

std::string Users::draw_secret(io_sim::Stream& chance) {
  return chance.chance(0.07) ? "" : draw_learned("secret", chance);
}

void Users::follow_up(const Exchange& read, io_sim::Stream& chance) {
  const std::string index = read.header("X-Nomad-Index");
  if (has_ended_ || index.empty()) return;
  const Then again = [this, &chance](const Exchange& done) { follow_up(done, chance); };
  const std::string target =
      read.target.substr(0, std::min(read.target.find("next_token=") - 1, read.target.find("index=") - 1));
  if (const std::string token = read.header("X-Nomad-NextToken"); !token.empty() && chance.chance(0.8))
    return send(read_of(read.user, with_parameter(target, "next_token=" + token), read.secret), chance, again);
  if (!chance.chance(0.35)) return;
  const std::string watched = with_parameter(target, fmt::format("index={}&wait={}s", index, 3 + chance.below(12)));
  send(read_of(read.user, watched, read.secret), chance, again);
  // Servers share work between equal queries, which must not mix up their callers.
  if (target.contains("stale") || target.contains("/self") || !chance.chance(0.3)) return;
  const std::string secret = draw_secret(chance);
  send(read_of(read.user, watched, secret), chance, [](const Exchange&) {});
}

void Users::send(Exchange request, io_sim::Stream& chance, const Then& then, core::Duration timeout) {
  io_sim::World& world = transport_.world;
  Exchange& exchange = history_.exchanges.emplace_back(std::move(request));
  exchange.sent = world.now();
  const std::size_t writes = exchange.method == "GET" ? 0 : 1;
  ++open_requests_;
  open_writes_ += writes;
  const auto is_open = std::make_shared<bool>(true);
  const auto finish = [this, &exchange, then, is_open, writes](std::optional<core::world::ApiAnswered> answer) {
    if (!std::exchange(*is_open, false)) return;
    observe_world();
    exchange.answered = transport_.world.now();
    exchange.calm_since = calm_since_;
    if (answer) {
      exchange.status = answer->status;
      exchange.headers = std::move(answer->headers);
      exchange.response = std::move(answer->body);
      learn(exchange);
    }
    if (on_answer) on_answer(exchange);
    after(exchange.is_unavailable() ? retry_pause : 1us, [this, &exchange, then, writes] {
      --open_requests_;
      open_writes_ -= writes;
      then(exchange);
    });
  };
  const std::vector<io_sim::NodeId> agents = transport_.agents();
  if (agents.empty()) return finish(core::world::ApiAnswered{.status = 500, .body = "No known servers"});
  // A user mostly stays with one agent for a while. Otherwise all users would soon wait for the one that is cut off.
  const auto usual = static_cast<std::size_t>(exchange.user.back() + (world.now() - core::Instant{}) / 10s);
  const std::size_t shift = chance.chance(0.1) ? chance.below(agents.size()) : 0;
  const io_sim::NodeId agent = agents[(usual + shift) % agents.size()];
  exchange.agent = world.name(agent);
  io_sim::ApiCaller caller{finish};
  if (exchange.target.starts_with("/v1/event/stream")) record_stream(world, exchange, caller);
  const auto id =
      world.open(agent, {{}, exchange.method, exchange.target, headers_for(exchange.secret, chance), exchange.body},
                 std::move(caller));
  after(timeout, [&world, &exchange, agent, id, is_open, finish] {
    if (!*is_open) return;
    exchange.hung_up = true;
    world.hang_up(agent, id);
    finish(std::nullopt);
  });
}

void Users::learn(const Exchange& exchange) {
  if (exchange.status != 200) return;
  if (std::string index = exchange.header("X-Nomad-Index"); !index.empty())
    learned_["index"].push_back(std::move(index));
  if (exchange.method == "GET" && exchange.target == "/v1/operator/snapshot")
    learned_["snapshot"].push_back(exchange.response);
  if (exchange.method != "PUT") return;
  const boost::json::value response = api_model::parsed(exchange.response);
  for (const Lesson& lesson : lessons)
    if (std::string value = api_model::text_at(response, lesson.field);
        !value.empty() && exchange.target.starts_with(lesson.target))
      learned_[lesson.name].push_back(std::move(value));
}

void Users::end() {
  has_ended_ = true;
  read_next_final();
}

void Users::read_next_final() {
  if (!is_prepared_ || open_writes_ > 0) return after(retry_pause, [this] { read_next_final(); });
  if (unread_.empty()) return;
  Exchange read = read_of("auditor", *unread_.begin(), history_.root_secret);
  read.is_final = true;
  send(std::move(read), setup_, [this](const Exchange& done) {
    using api_model::text_at;
    if (!done.is_unavailable()) unread_.erase(done.target);
    const boost::json::value list = api_model::parsed(done.response);
    for (const boost::json::value& row : api_model::items_at(list, "")) {
      const std::string in = "?namespace=" + text_at(row, "Namespace");
      if (done.target.starts_with("/v1/vars")) unread_.insert("/v1/var/" + text_at(row, "Path") + in);
      if (done.target.starts_with("/v1/jobs")) unread_.insert("/v1/job/" + text_at(row, "ID") + "/versions" + in);
    }
    read_next_final();
  });
}

std::map<std::string, std::uint64_t> situations_in(const api_model::History& history) {
  std::map<std::string, std::uint64_t> out;
  for (const api_model::Exchange& one : history.exchanges) {
    const auto count = [&](const char* situation, bool is_reached) {
      if (is_reached) ++out[situation];
    };
    const bool succeeded = one.status == 200;
    const core::Duration took = one.answered - one.sent;
    count("an API write had an unknown outcome",
          one.method != "GET" && (one.status == 0 || one.response.contains("leadership")));
    count("a check-and-set succeeded", succeeded && one.target.contains("cas=") && one.target.contains("/var/"));
    count("a check-and-set met a conflict", one.status == 409 && one.target.contains("cas="));
    count("a lock was renewed", succeeded && one.target.contains("lock-renew"));
    count("an expired token was refused", one.status == 403 && one.response.contains("expired"));
    count("a further page was read", succeeded && one.target.contains("next_token="));
    count("a blocking query was woken", succeeded && one.target.contains("wait=") && took > 500ms && took < 2500ms);
    count("a blocking query lost its permission", one.status == 403 && one.target.contains("wait=") && took > 500ms);
    count("an event stream delivered events", one.lines.size() > 1);
    count("a server closed an event stream", succeeded && one.response.starts_with("subscription closed"));
  }
  return out;
}

}  // namespace simulator::api_users

#include "core/agent/upkeep/renewal.hpp"

#include <fmt/format.h>
#include "core/agent/requests/replies.hpp"
#include "core/agent/rpc/certificate.hpp"
#include "core/agent/world_calls.hpp"
#include "core/base/backoff.hpp"
#include "core/describe/text.hpp"
#include "core/model/machine_warnings.hpp"
#include "core/server/world_effects.hpp"

namespace core::agent {
namespace {

constexpr Duration direct_interval = 1s;

}  // namespace

void Renewal::on(Turn& turn, const Started& /*started*/) {
  if (admissions_.own()) ask_at_ = turn.now.instant;
  on(turn, world::Reloaded{});
}

// The shell has read the files, which may be older.
void Renewal::on(Turn& turn, const world::Reloaded& /*event*/) {
  if (admissions_.own()) turn.out.emplace_back(world::UseCertificate{admissions_.own()->certificate});
}

void Renewal::wake(Turn& turn) {
  if (store_at_ <= turn.now.instant) store(turn);
  if (ask_at_ <= turn.now.instant) ask_servers(turn);
}

bool Renewal::settle(Turn& turn) {
  if (admissions_.take_news()) store(turn);
  return false;
}

std::optional<Address> Renewal::next_other_server() {
  if (server_ == nullptr || !*server_ || (*server_)->has_caught_up()) return std::nullopt;
  const trust::Credentials& own = *admissions_.own();
  // If all those have moved, only the client can know one, from the leader's hint. It is asked every other time.
  if (!std::exchange(asked_clients_server_, false) && *client_)
    if (const std::vector<std::string> known = (*client_)->status().servers;
        !known.empty() && std::ranges::count(own.servers, known.front(), &trust::TrustedServer::rpc_address) == 0) {
      asked_clients_server_ = true;
      return Address::parse(known.front());
    }
  for (std::size_t left = own.servers.size(); left > 0; --left)
    if (const auto& server = own.servers[servers_asked_++ % own.servers.size()]; server.key_id != own.key_id)
      return Address::parse(server.rpc_address);
  return std::nullopt;
}

void Renewal::ask_servers(Turn& turn) {
  const trust::Credentials& own = *admissions_.own();
  const auto other = next_other_server();
  api::Request request{.method = "GET", .target = "/v1/cluster/credentials/" + own.key_id};
  if (question_ != Question::leaders) request.target += "?stale";
  // The wait limits how long a server that is cut off from the others is relied on.
  if (question_ == Question::next && !other)
    request.target += fmt::format("&index={}&wait={}s", std::max<std::uint64_t>(own.index, 1),
                                  std::clamp<Duration>(own.certificate_ttl / 10, 5s, 5min) / 1s);
  if (question_ == Question::readmission)
    request = {.method = "PUT", .target = "/v1/cluster/readmit", .body = own.certificate};
  ask_at_ = Instant::never();
  if (other) {
    const auto then = [this](Turn& later, RpcAnswer& answer) {
      const auto* const reply = base::get_if<wire::rpc::ApiReply>(&answer.body);
      answered(later, reply != nullptr ? *reply : wire::rpc::ApiReply{.status = 500});
      ask_at_ = later.now.instant + direct_interval;
    };
    rpc_->call(
        turn, *other,
        {"this machine's credentials", wire::rpc::ApiForward{request.method, request.target, {}, request.body, "", 1}},
        then);
    return;
  }
  turn.route({.caller = local_caller(turn, calls_, "this machine's next certificate",
                                     [this](Turn& later, LocalAnswer& answer) { answered(later, answer.reply); }),
              .request = std::move(request),
              .asked = turn.now.instant});
}

void Renewal::answered(Turn& turn, const wire::rpc::ApiReply& reply) {
  // With a certificate of the new generation, a superseded server would be asked about its old state until it exits.
  if (server_ != nullptr && server_->is_halted()) return;
  const trust::Credentials& own = *admissions_.own();
  const Question asked = std::exchange(question_, Question::current);
  auto found = reply.status == 200 ? trust::parse_credentials(reply.body.data) : std::nullopt;
  pause_ = found ? Duration{} : base::Backoff{100ms, 5s}.next(pause_);
  ask_at_ = turn.now.instant + pause_;
  if (reply.status == 404) question_ = asked == Question::leaders ? Question::readmission : Question::leaders;
  if (asked == Question::readmission && reply.status / 100 == 4)
    turn.log(world::LogLevel::error, "agent", "this machine's certificate cannot be renewed",
             {{"error", reply.body.data}});
  if (!found) return;
  found->newest_generation = own.newest_generation;
  question_ = found->index < own.index && asked != Question::leaders ? Question::leaders : Question::next;
  if (question_ == Question::leaders || trust::credentials_text(*found) == trust::credentials_text(own)) return;
  if (found->certificate != own.certificate) {
    turn.out.emplace_back(world::UseCertificate{found->certificate});
    turn.log(world::LogLevel::info, "agent", "renewed the TLS certificate",
             {{"ends", describe::wall_time_text(found->expiration_time)}});
  }
  admissions_.replace(std::move(*found));
  store(turn);
}

void Renewal::store(Turn& turn) {
  store_at_ = Instant::never();
  world::DiskBatch batch;
  for (world::FileContents& file : trust::files_of(*admissions_.own()))
    server::replace_file(batch.ops, trust::folder, file.name.c_str(), std::move(file.bytes));
  ask(turn, calls_, std::move(batch), no_limit, [this](Turn& later, const world::DiskBatchDone& done) {
    later.notify(WarningChanged{model::machine_warning::renewal_failed, done.error});
    if (done.error.empty()) return;
    later.log(world::LogLevel::warn, "agent", "failed to store the new certificate; retrying", {{"error", done.error}});
    store_at_ = later.now.instant + 30s;
  });
}

void Renewal::add_metrics(Now now, std::vector<base::Metric>& out) const {
  if (admissions_.own()) CertificateEnd(admissions_.own()->expiration_time).add_metrics(now.wall, out);
}

}  // namespace core::agent

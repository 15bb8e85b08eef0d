// What the API says about a request, carried out: an answer, or a question to the server, the host or another agent
// whose answer becomes one.
#include <algorithm>
#include <concepts>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "core/agent/impl.hpp"
#include "core/api/agent/metrics.hpp"

namespace core::agent {
namespace {

// Before a write is tried again for which the leader had no ear, since it was handing its leadership over.
constexpr Duration transfer_pause = 100ms;

gossip::KeyOperation operation_of(api::GossipKeys::Operation operation) {
  switch (operation) {
    case api::GossipKeys::Operation::install:
      return gossip::KeyOperation::install;
    case api::GossipKeys::Operation::use:
      return gossip::KeyOperation::use;
    case api::GossipKeys::Operation::remove:
      return gossip::KeyOperation::remove;
    case api::GossipKeys::Operation::list:
      break;
  }
  return gossip::KeyOperation::list;
}

}  // namespace

void Agent::Impl::carry_out(Now now, ApiRequest& request, api::Outcome& outcome, world::Effects& effects) {
  const Caller caller = request.caller;
  // Whoever waits for something to be committed, and is told no more than that it was.
  const auto when_committed = [&](std::function<api::Answer(std::uint64_t)> reply) {
    return ask_server<server::Committed>(
        caller, [this, caller, reply = std::move(reply)](Now, server::Committed& done, world::Effects& out) {
          answer(caller, reply(done.index), out);
        });
  };
  std::visit(
      [&]<class T>(T& what) {
        if constexpr (std::same_as<T, api::Answer>) {
          answer(caller, std::move(what), effects);
        } else if constexpr (std::same_as<T, api::Write>) {
          write(now, request, what, effects);
        } else if constexpr (std::same_as<T, api::Wait>) {
          if (blocking_.full()) return answer(caller, api::failure(429, "too many blocking queries"), effects);
          request.request.verified = false;  // by the time it is answered, another may lead
          blocking_.add(std::move(request), std::move(what.on), what.until);
        } else if constexpr (std::same_as<T, api::ToLeader>) {
          to_leader(now, request, effects);
        } else if constexpr (std::same_as<T, api::VerifyLeader>) {
          verify_leader(now, request, effects);
        } else if constexpr (std::same_as<T, api::ToNode>) {
          to_node(now, request, what.node_id, effects);
        } else if constexpr (std::same_as<T, api::CallNode>) {
          call_node(now, request, what, effects);
        } else if constexpr (std::same_as<T, api::ReadInRegion>) {
          ask_for_step(now, request, std::move(what.next),
                       {.request = {.method = "GET",
                                    .target = std::move(what.target),
                                    .headers = {{"x-nomad-token", std::move(what.secret)}}}},
                       effects);
        } else if constexpr (std::same_as<T, api::ToRegion>) {
          to_region(now, request, what.region, effects);
        } else if constexpr (std::same_as<T, api::AskIdentity>) {
          ask_identity(now, request, what.secret, effects);
        } else if constexpr (std::same_as<T, api::FetchDocument>) {
          fetch_document(request, std::move(what), effects);
        } else if constexpr (std::same_as<T, api::ReadResetIndex>) {
          read_reset_index(request, effects);
        } else if constexpr (std::same_as<T, api::ReadFile>) {
          what.read.token = ask_host<world::AllocFileRead>(
              caller,
              [this, caller, reply = std::move(what.answer)](
                  Now, const world::AllocFileRead& read, world::Effects& out) { answer(caller, reply(read), out); });
          effects.push_back(std::move(what.read));
        } else if constexpr (std::same_as<T, api::ListFiles>) {
          what.list.token =
              ask_host<world::AllocDirListed>(caller, [this, caller, reply = std::move(what.answer)](
                                                          Now, const world::AllocDirListed& listed,
                                                          world::Effects& out) { answer(caller, reply(listed), out); });
          effects.push_back(std::move(what.list));
        } else if constexpr (std::same_as<T, api::TellTasks>) {
          tell_tasks(now, caller, what, effects);
        } else if constexpr (std::same_as<T, api::CollectAllocs>) {
          collect_allocs(now, caller, what, effects);
        } else if constexpr (std::same_as<T, api::RenewNodeIdentity>) {
          feed_client(now, client::IdentityRenewalWanted{}, effects);
          answer(caller, {200, {{"Content-Type", "application/json"}}, "{}"}, effects);
        } else if constexpr (std::same_as<T, api::TalkToTask>) {
          talk_to_task(now, caller, what, effects);
        } else if constexpr (std::same_as<T, api::Measure>) {
          if (!api::asks_for_metrics(request.request)) return begin_measuring(now, caller, std::move(what), effects);
          const auto go_on = [this, asked = std::make_shared<ApiRequest>(std::move(request)),
                              reply = std::move(what.answer)](Now at, const api::Usage& usage, world::Effects& out) {
            asked->request.next = api::answering_metrics(reply, usage);
            route(at, std::move(*asked), false, out);
          };
          begin_measuring(now, caller, std::move(what), effects, go_on);
        } else if constexpr (std::same_as<T, api::ToServer>) {
          to_server(now, request, what.name, effects);
        } else if constexpr (std::same_as<T, api::Inspect>) {
          inspect(request, what.what, {.answer = std::move(what.answer)}, effects);
        } else if constexpr (std::same_as<T, api::ExportLogs>) {
          inspect(request, what.what, {.plain = what.plain}, effects);
        } else if constexpr (std::same_as<T, api::FollowLog>) {
          follow_log(now, request, what, effects);
        } else if constexpr (std::same_as<T, api::MonitorLogs>) {
          monitors_.emplace(caller, Monitor{what});
          answer(caller, {200, {{"Content-Type", what.plain ? "text/plain" : "application/json"}}, ""}, effects, true);
        } else if constexpr (std::same_as<T, api::FollowEvents>) {
          follow_events(now, caller, what, effects);
        } else if constexpr (std::same_as<T, api::JoinServers>) {
          join(
              now, what.addresses,
              [this, caller, reply = std::move(what.answer)](Now, int count, const std::string& error,
                                                             world::Effects& out) {
                answer(caller, reply(count, error), out);
              },
              effects);
        } else if constexpr (std::same_as<T, api::UseServers>) {
          resolve(
              now, what.addresses, default_rpc_port,
              [this, caller, reply = std::move(what.answer)](Now at, std::vector<Address> addresses,
                                                             const std::string& error, world::Effects& out) {
                const int found = static_cast<int>(addresses.size());
                if (found > 0) feed_client(at, client::ServersSet{std::move(addresses)}, out);
                answer(caller, reply(found, error), out);
              },
              effects);
        } else if constexpr (std::same_as<T, api::ChangeMetadata>) {
          const world::HostToken token =
              ask_host<client::MetadataKept>(caller, [this, caller, reply = std::move(what.answer)](
                                                         Now, const client::MetadataKept& kept, world::Effects& out) {
                answer(caller,
                       kept.error.empty() ? reply(metadata_json(client_->metadata()))
                                          : api::failure(500, "could not store the metadata: " + kept.error),
                       out);
              });
          feed_client(now, client::MetadataChanged{token, std::move(what.values)}, effects);
        } else if constexpr (std::same_as<T, api::ReloadAgent>) {
          request_reload(caller, effects);
        } else if constexpr (std::same_as<T, api::ForceLeave>) {
          feed_server(now, server::ForceLeaveRequested{what.node, what.prune}, effects);
          answer(caller, {}, effects);
        } else if constexpr (std::same_as<T, api::SetSchedulers>) {
          feed_server(now, server::SettingsChanged{.schedulers = std::move(what.workers)}, effects);
          answer(caller, std::move(what.answer), effects);
        } else if constexpr (std::same_as<T, api::GossipKeys>) {
          const server::Tag tag = ask_server<server::KeysDone>(
              caller, [this, caller, reply = std::move(what.answer)](Now, server::KeysDone& done, world::Effects& out) {
                answer(
                    caller,
                    reply({done.tally.nodes, std::move(done.tally.messages), std::move(done.tally.keys)}, done.error),
                    out);
              });
          feed_server(now,
                      server::KeysRequested{tag, operation_of(what.operation), std::move(what.key), what.relay_factor},
                      effects);
        } else if constexpr (std::same_as<T, api::RemovePeer>) {
          const server::Tag tag = when_committed([](std::uint64_t) { return api::Answer{}; });
          feed_server(now, server::RemovePeerRequested{tag, what.id, what.address}, effects);
        } else if constexpr (std::same_as<T, api::TransferLeadership>) {
          const server::Tag tag = when_committed([reply = std::move(what.answer)](std::uint64_t) { return reply(); });
          feed_server(now, server::TransferRequested{tag, what.id, what.address}, effects);
        } else if constexpr (std::same_as<T, api::SaveSnapshot>) {
          const server::Tag tag = ask_server<server::SnapshotSaved>(
              caller,
              [this, caller, reply = std::move(what.answer)](Now, server::SnapshotSaved& saved, world::Effects& out) {
                answer(caller, reply(std::move(saved.archive)), out);
              });
          feed_server(now, server::SnapshotRequested{tag}, effects);
        } else if constexpr (std::same_as<T, api::RestoreArchive>) {
          const server::Tag tag = when_committed(
              [](std::uint64_t index) { return api::Answer{200, {{"X-Nomad-Index", std::to_string(index)}}, ""}; });
          auto archive = std::make_shared<const std::string>(std::move(what.archive));
          feed_server(now, server::RestoreRequested{tag, std::move(archive)}, effects);
        }
      },
      outcome);
}

void Agent::Impl::write(Now now, ApiRequest& request, api::Write& what, world::Effects& effects) {
  const bool may_repeat = (what.again_when_refused || what.then_again) && ++request.writes < max_writes;
  const auto written = std::make_shared<ApiRequest>(std::move(request));
  const server::Tag tag = ask_server<server::Committed>(
      written->caller,
      [this, written, reply = std::move(what.answer), may_repeat, always = what.then_again,
       next = std::move(what.next)](Now at, server::Committed& done, world::Effects& out) {
        if (next != nullptr) {
          written->request.next = next;
          written->request.step_result = {};
          if (!done.applied.error.empty()) written->request.step_result = std::unexpected(done.applied.error);
          return route(at, std::move(*written), false, out);
        }
        if (may_repeat && (always || !done.applied.error.empty())) return route(at, std::move(*written), false, out);
        answer(written->caller, reply(done.index, done.applied, server_->state()), out);
      },
      [this, written](Now at, const server::Refused& refused, world::Effects& out) {
        const Instant until = written->asked + hold_timeout;
        if (refused.error != server::transferring_text || until <= at.instant || held_.size() >= max_waiting_requests)
          return answer(written->caller, api::failure(refused.bad_request ? 400 : 500, refused.error), out);
        held_.push_back({std::move(*written), until, at.instant + transfer_pause, server_->leader_address()});
      });
  feed_server(now, server::WriteRequested{tag, std::make_shared<const state::Command>(std::move(what.command))},
              effects);
}

void Agent::Impl::verify_leader(Now now, ApiRequest& request, world::Effects& effects) {
  if (awaited_.size() >= max_waiting_requests)
    return answer(request.caller, api::failure(429, "too many consistent reads"), effects);
  const auto read = std::make_shared<ApiRequest>(std::move(request));
  const server::Tag tag = ask_server<server::ReadReady>(
      read->caller,
      [this, read](Now at, server::ReadReady&, world::Effects& out) {
        read->request.verified = true;
        route(at, std::move(*read), false, out);
      },
      // Another may lead by now, or this server in a moment.
      [this, read](Now at, const server::Refused&, world::Effects& out) { to_leader(at, *read, out); });
  feed_server(now, server::ReadRequested{tag}, effects);
}

void Agent::Impl::collect_allocs(Now now, const Caller& caller, const api::CollectAllocs& what,
                                 world::Effects& effects) {
  const bool names_one = !what.alloc_id.empty();
  if (!client_ || (names_one && client_->alloc(what.alloc_id) == nullptr))
    return answer(caller, api::failure(404, fmt::format("Unknown allocation \"{}\"", what.alloc_id)), effects);
  if (names_one && !client_->can_collect(what.alloc_id))
    return answer(caller, api::failure(500, "No such allocation on client, or allocation not eligible for GC"),
                  effects);
  feed_client(now, client::CollectionRequested{what.alloc_id}, effects);
  answer(caller, {}, effects);
}

void Agent::Impl::tell_tasks(Now now, const Caller& caller, const api::TellTasks& what, world::Effects& effects) {
  const model::Allocation* const alloc = client_ ? client_->alloc(what.alloc_id) : nullptr;
  if (alloc == nullptr)
    return answer(caller, api::failure(404, fmt::format("Unknown allocation \"{}\"", what.alloc_id)), effects);
  if (!what.task.empty() && !alloc->task_states.contains(what.task))
    return answer(caller, api::failure(404, fmt::format("Could not find task runner for task: {}", what.task)),
                  effects);
  const auto signals = client_->node().attributes.find("os.signals");
  if (!what.signal.empty() && signals != client_->node().attributes.end() &&
      !("," + signals->second + ",").contains("," + what.signal + ","))
    return answer(caller, api::failure(400, fmt::format("invalid signal \"{}\"", what.signal)), effects);
  if (what.in_turn && (alloc->server_terminal() || alloc->client_terminal()))
    return answer(caller, api::failure(500, "restart of an alloc that should not run"), effects);
  const bool any_runs =
      what.in_turn || std::ranges::any_of(alloc->task_states, [&](const auto& task) {
        return (what.task.empty() || what.task == task.first) && task.second.state == model::TaskRunState::running;
      });
  if (!any_runs) return answer(caller, api::failure(400, "Task not running"), effects);
  feed_client(now, client::TasksTold{what.alloc_id, what.task, what.signal, what.in_turn}, effects);
  answer(caller, {200, {{"Content-Type", "application/json"}}, "{}"}, effects);
}

}  // namespace core::agent

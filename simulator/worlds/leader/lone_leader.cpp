#include "simulator/worlds/leader/lone_leader.hpp"

#include <utility>

#include <boost/mp11.hpp>

#include "core/server/leader/leadership.hpp"
#include "simulator/worlds/leader/leader_view.hpp"

namespace simulator::quick {

namespace rpc = core::wire::rpc;
namespace server = core::server;
namespace state = core::state;

// These duties need Raft, keys, or calls to other agents. All others run here.
using OmittedDuties = boost::mp11::mp_list<server::Restoring, server::PeerSet, server::Keyring, server::Replication,
                                           server::CsiClaims, server::ServerAddresses, server::ServerHints>;

struct LoneLeader::Duties
    : boost::mp11::mp_apply<server::DutyList,
                            boost::mp11::mp_set_difference<server::Leadership::Duties, OmittedDuties>> {
  using DutyList::DutyList;
};

LoneLeader::LoneLeader(Agenda& agenda, server::Config config, core::Rng rng, core::Duration slowness, Applied applied)
    : agenda_(agenda),
      config_(std::move(config)),
      rng_(rng),
      chances_{rng_.fork(), rng_.fork(), rng_.fork()},
      slowness_(slowness),
      on_applied_(std::move(applied)) {
  state_.raise_level({state::level_of_full_history, ""});
  begin();
}

LoneLeader::~LoneLeader() = default;

void LoneLeader::turn(core::base::FunctionRef<void(core::Now, server::Effects&)> act) {
  core::world::Effects world;
  std::vector<server::Output> outputs;
  std::vector<state::Touched> touched;
  server::Effects effects{world, outputs, touched};
  act(agenda_.now(), effects);
  duties_->get<server::Scheduling>().schedule(agenda_.now(), effects);
  for (const core::world::Effect& effect : world) {
    const auto* const compute = core::base::get_if<core::world::Compute>(&effect);
    if (compute == nullptr) continue;
    compute->work->run();
    agenda_.after(rng_.between(core::Duration{1}, 4 * slowness_), [this, token = compute->token] {
      turn([&](core::Now now, server::Effects& next) { duties_->computed(now, token, next); });
    });
  }
  for (server::Output& output : outputs)
    if (auto* const reply = core::base::get_if<server::Reply>(&output))
      if (const auto call = calls_.extract(reply->call.value)) call.mapped()(reply->body);
}

void LoneLeader::begin() {
  duties_ = std::make_unique<Duties>(static_cast<server::Leader&>(*this));
  turn([&](core::Now now, server::Effects& effects) { duties_->begin(now, effects); });
}

void LoneLeader::change_leader() {
  ++term_;
  const std::deque<Entry> open = std::exchange(log_, {});
  const std::size_t committed = rng_.below(open.size() + 1);
  for (std::size_t i = 0; i < committed; ++i) apply(open[i].command);
  const auto calls = std::exchange(calls_, {});
  begin();
  for (const auto& [id, answered] : calls) answered(rpc::Failure{"No cluster leader", rpc::FailureCode::no_leader});
}

core::Instant LoneLeader::deadline() const { return duties_->deadline(); }

void LoneLeader::wake() {
  turn([&](core::Now now, server::Effects& effects) { duties_->wake(now, effects); });
}

bool LoneLeader::is_idle() const {
  const auto broker = duties_->get<server::Scheduling>().broker();
  return log_.empty() && broker.ready + broker.waiting + broker.outstanding == 0;
}

void LoneLeader::request(core::api::Request request, std::function<void(const core::api::Answer&)> answered) {
  request.verified = true;
  core::api::Outcome outcome =
      core::api::route(LeaderView(state_), request, agenda_.now(), agenda_.instant(), false, rng_);
  if (const auto* const answer = core::base::get_if<core::api::Answer>(&outcome)) return answered(*answer);
  auto* const write = core::base::get_if<core::api::Write>(&outcome);
  core::check(write != nullptr, "a generated request must either be answered directly or write a command");
  auto applied = [this, request = std::move(request), answered = std::move(answered), answer = std::move(write->answer),
                  next = write->next, always = write->then_again,
                  when_refused = write->again_when_refused](const state::Applied& result) {
    if (next != nullptr) {
      core::api::Request continued = request;
      continued.next = next;
      continued.step_result = {};
      if (!result.error.empty()) continued.step_result = std::unexpected(result.error);
      return this->request(std::move(continued), answered);
    }
    if (always || (when_refused && !result.error.empty())) return this->request(request, answered);
    answered(answer(state_.index(), result, state_));
  };
  append({std::move(write->command), {}, std::move(applied)});
}

void LoneLeader::write(state::Command command, std::function<void(const state::Applied&)> applied) {
  append({std::move(command), {}, std::move(applied)});
}

void LoneLeader::call(const Body& body, std::function<void(const Body&)> answered) {
  const server::Caller caller{{}, rpc::CallId{++last_token_}};
  calls_.emplace(caller.call.value, std::move(answered));
  turn([&](core::Now now, server::Effects& effects) { duties_->serve(now, caller, body, effects); });
}

void LoneLeader::propose(core::Now, state::Command command, server::Proposal proposal, server::Effects&) {
  append({std::move(command), std::move(proposal), nullptr});
}

// NOLINTNEXTLINE(performance-unnecessary-value-param): the signature is that of Leader
void LoneLeader::ask_region(std::string, rpc::ApiForward, RegionAnswer, server::Effects&) {
  core::check(false, "the simulated leader must not call another region");
}

bool LoneLeader::is_taking_instances() const {
  return std::ranges::any_of(log_, [](const Entry& entry) { return entry.proposal.takes_instances; });
}

void LoneLeader::append(Entry entry) {
  log_.push_back(std::move(entry));
  commit_soon();
}

// Schedules one commit after a random delay. Each timer commits the oldest pending entry, which keeps the log in order.
void LoneLeader::commit_soon() {
  agenda_.after(rng_.between(core::Duration{1}, slowness_), [this, term = term_] {
    if (term == term_) commit();
  });
}

state::Applied LoneLeader::apply(const state::Command& command) {
  state::Applied result = state_.apply(state_.log_index() + 1, command);
  on_applied_(command, result);
  return result;
}

void LoneLeader::commit() {
  const Entry entry = std::move(log_.front());
  log_.pop_front();
  const state::Applied result = apply(entry.command);
  turn([&](core::Now now, server::Effects& effects) {
    duties_->applied(now, entry.command, result, effects);
    server::settle(now, entry.proposal, server::outcome_of(state_.index(), result), effects);
  });
  if (entry.applied) entry.applied(result);
}

}  // namespace simulator::quick

// Generated users of the HTTP API. Each takes the next step when its last request has been answered. Blocking queries,
// further pages and event streams continue in the background. The users judge nothing: they record a history for
// rules/api.
//
// Call begin(), let the world run, call end(), and let it run until is_finished().
#pragma once

#include <set>

#include "io-sim/world.hpp"
#include "simulator/drive/api/requests.hpp"
#include "simulator/rules/api/history.hpp"

namespace simulator::api_users {

/// How the users reach the agents, which must have ACLs enabled and allow tokens with a TTL of 5 seconds.
struct Transport {
  io_sim::World& world;
  std::function<std::vector<io_sim::NodeId>()> agents;  // that may be asked now
  std::function<bool()> has_faults;                     // or still recovers from one
};

struct Plan {
  std::size_t users = 1;
  core::Duration max_pause{};         // between a user's steps; most pauses are much shorter
  std::vector<io_sim::Stream> steps;  // the choices of each step
  std::vector<std::string> features;  // empty: drawn
};

class Users {
 public:
  /// `history` has no exchanges yet. The users bootstrap the ACL system with its root secret.
  Users(Transport transport, Plan plan, api_model::History history, io_sim::Choices& choices);

  void begin();
  bool has_steps_left() const { return steps_started_ < plan_.steps.size(); }
  /// Takes no more steps, waits for the open requests, and reads everything once more.
  void end();
  bool is_finished() const { return has_ended_ && open_requests_ == 0 && unread_.empty(); }
  const api_model::History& history() const { return history_; }

  std::function<void(const api_model::Exchange&)> on_answer;

 private:
  using Exchange = api_model::Exchange;
  using Then = std::function<void(const Exchange&)>;

  void draw_features();
  void after(core::Duration time, std::function<void()> action);
  void observe_world();
  void observe_regularly();
  void prepare(std::size_t stage);
  void take_step(const std::string& user);
  void start_request(const std::string& user, io_sim::Stream& chance);
  const Template& draw_template(io_sim::Stream& chance);
  Exchange draw_request(std::string_view text, io_sim::Stream& chance);
  std::string draw_learned(std::string_view name, io_sim::Stream& chance);
  std::string draw_secret(io_sim::Stream& chance);
  void follow_up(const Exchange& read, io_sim::Stream& chance);
  void send(Exchange request, io_sim::Stream& chance, const Then& then,
            core::Duration timeout = std::chrono::seconds(25));
  void learn(const Exchange& exchange);
  void read_next_final();
  /// Whether the run has one of these features, which are separated by spaces. True for "".
  bool uses(std::string_view features) const;

  // In operator.cpp.
  enum class SurveyStage { first_index, lists, views, health, last_index, done };
  void begin_operations();
  void operate(std::string_view script, io_sim::Stream& chance);
  void survey(io_sim::Stream& chance, const std::function<void()>& then, SurveyStage stage = SurveyStage::first_index);
  std::vector<Exchange> survey_reads(SurveyStage stage, io_sim::Stream& chance);
  void learn_list(const Exchange& list);

  Transport transport_;
  Plan plan_;
  api_model::History history_;
  io_sim::Stream setup_;
  std::size_t next_step_ = 0;
  std::size_t steps_started_ = 0;  // whose pause is over
  std::size_t open_requests_ = 0;
  std::size_t open_writes_ = 0;
  bool has_open_snapshot_ = false;
  bool is_prepared_ = false;
  bool has_ended_ = false;

  std::string_view last_feature_;
  Bindings bindings_;                                                     // of the last request
  std::map<std::string, std::vector<std::string>, std::less<>> learned_;  // by name, oldest first
  std::set<std::string> unread_;                                          // targets of the final reads

  core::Instant calm_since_;
  std::set<std::int64_t> clock_offsets_;  // the lowest and the highest so far, against the true clock
};

/// Counts the notable situations in a history, by the sentences of their coverage points.
std::map<std::string, std::uint64_t> situations_in(const api_model::History& history);

}  // namespace simulator::api_users

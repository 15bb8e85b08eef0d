// Sends the requests of a UserInput to the agents of a run, each at its time.
//
// A request gives the same trace whether it is scheduled at the start or just before it is due, provided that nothing
// else is due at its nanosecond when it is added. So a served run and its replay agree.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "simulator/report/story.hpp"
#include "simulator/run/user_input.hpp"
#include "simulator/worlds/cluster/cluster.hpp"

namespace simulator {

class User {
 public:
  /// `input` may be null.
  User(Cluster& cluster, Story& story, const UserInput* input);
  User(const User&) = delete;
  User& operator=(const User&) = delete;
  ~User() = default;

  /// Those that were sent and those that are still to come.
  const std::vector<UserRequest>& requests() const { return input_.requests; }
  /// Replaces them. The new list must agree with the old one up to now.
  void set_requests(std::vector<UserRequest> requests);
  /// Gets the time of a request and its response, or nothing if the agent ended first.
  std::function<void(TrueTime sent, std::optional<core::world::ApiAnswered>)> on_response;

  /// While a user is attached, a run that holds does not end.
  void attach() { is_attached_ = true; }
  void detach();
  bool is_attached() const { return is_attached_; }
  /// The run asks this again and again once its scenario has held. It ends when this returns false.
  bool extends_run();
  bool has_extended_run() const { return has_extended_run_; }

  /// The input that repeats the run up to now.
  UserInput recorded() const;

 private:
  void send_due_request();

  Cluster& cluster_;
  Story& story_;
  UserInput input_;
  std::set<TrueTime> scheduled_;
  bool is_attached_ = false;
  bool has_extended_run_ = false;
};

}  // namespace simulator

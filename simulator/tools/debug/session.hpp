// The debugger as its user meets it: commands, the moments that are kept, and where one is.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "simulator/run/user_input.hpp"
#include "simulator/tools/debug/api_response.hpp"
#include "simulator/tools/debug/channel.hpp"
#include "simulator/tools/debug/request.hpp"

namespace simulator::debug {

class Session {
 public:
  /// `begin` starts the run with this end of a channel in its inspector, in a process of its own; it does not return.
  explicit Session(const std::function<void(Channel)>& begin);

  /// What came of a command. An error is a sentence.
  struct Outcome {
    std::string text;
    bool wrong = false;
    bool quit = false;
  };
  Outcome carry_out(const std::string& line);
  /// "#1234 at 12.345s"
  std::string where() const;

  static std::string help();
  std::vector<std::string> node_names();

  // The rest is for a served run (Inspector::serve_api), and is in session_api.cpp.

  /// The virtual time that the run has reached. It may be later than the last event.
  core::Instant time() const { return core::Instant{time_ns_}; }
  /// Runs until `end`, even past a failure or the scenario's end. Returns a line about each of those.
  std::string pass_until(core::Instant end);
  /// Whether the run cannot go on, because its scenario is wrong or its process has exited.
  bool is_lost() const { return at_.over && !at_.fell; }
  /// Empty without ACLs.
  std::string operator_token();
  /// Asks a copy of the run. An empty `agent` means the leader. See read_api() in api_read.hpp.
  ApiResponse read_api(UserRequest request, bool is_endless);
  /// Adds a request to the branch now, in place of all later ones. Returns it with its time and agent, or why the agent
  /// cannot take it. `news` is as for pass_until().
  std::expected<UserRequest, std::string> write_api(UserRequest request, std::string& news);
  /// The responses to writes that have come since the last call.
  std::vector<ApiResponse> take_write_responses();

 private:
  struct Moment {
    std::uint64_t event = 0;
    std::int64_t time_ns = 0;
    Channel channel;
  };
  using Words = std::vector<std::string>;

  Outcome dispatch(const Words& words);
  Outcome run(Run run);
  Outcome go_to_event(std::uint64_t event);
  Outcome go_to_time(std::int64_t ns);
  Outcome go_to(const Words& words);
  Outcome print(const Words& words);
  Outcome diff(const Words& words);
  Outcome set_breakpoint(const Words& words);
  Outcome clear_breakpoint(const Words& words);
  Outcome fork(const Words& words);
  Outcome branch(const Words& words);
  Outcome save(const Words& words);
  Outcome messages(const Words& words);
  std::string breakpoints() const;
  std::expected<std::string, std::string> choose_agent(const std::string& name);
  void set_requests(const std::vector<UserRequest>& requests);

  /// Sends a request; moments that come before its answer are kept.
  Frame ask(const Channel& to, const std::string& request);
  Channel wake(const Channel& moment);
  void begin_from(std::size_t moment);
  void keep(Moment moment);

  std::vector<Moment> moments_;  // in the order of time; the first is the beginning
  Channel here_;
  bool here_has_exited_ = false;  // during this command
  Frame at_;
  std::int64_t time_ns_ = 0;
  std::optional<std::string> set_requests_;  // tells a checkpoint of the writes that were made after it was taken
  std::vector<Breakpoint> breakpoints_;
  std::uint32_t moments_every_ms_ = 40;
};

}  // namespace simulator::debug

// A client with all that is around it: a host whose processes are the truth, a disk that forgets what was not
// synced, and servers that hold what they want run here. One virtual clock; crashes between any two events.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/client.hpp"

namespace tests {

struct Process {
  core::world::TaskHandle handle;
  bool running = false;
  core::world::TaskExited end;
  bool ignores_signals = false;
};

class Rig {
 public:
  explicit Rig(core::client::Config config = default_config(), std::uint64_t seed = 1);
  static core::client::Config default_config();

  /// A new life of the agent over the same disk and host.
  void boot();
  /// The agent is gone at once; tasks and what the disk has synced stay.
  void crash();
  /// Carries out the next effect and tells its answer. False: there is none left.
  bool step();
  /// As the answer to the drivers' probes.
  core::world::HostFingerprinted fingerprint() const;
  /// Lets time pass, with all that comes due in it.
  void run(core::Duration time);
  void tell(const core::client::Event& event);

  /// The servers want this run here; its job has one task "t" unless given.
  void place(const std::string& id, core::model::Job job);
  void place(const std::string& id);
  /// The same, in the place of an allocation that is here.
  void place_after(const std::string& previous, const std::string& id, core::model::Job job);
  /// The allocation as the servers hold it. Change it before the client has had time to ask for it.
  core::model::Allocation& placed(const std::string& id) { return server_allocs_.at(id); }
  /// From now on the servers name these as waiting for a predecessor on another node.
  void set_waiting(std::vector<std::string> ids);
  void stop(const std::string& id);
  void purge(const std::string& id);
  static core::model::Job job_of(std::vector<core::model::Task> tasks, const std::string& type = "service");
  static core::model::Task task(const std::string& name);

  void exit_task(const std::string& id, const std::string& task, int code);
  /// How many processes run under the name: never more than one.
  int running(const std::string& id, const std::string& task = "t") const;
  /// What the servers were last told.
  const core::model::Allocation& told(const std::string& id) const { return server_allocs_.at(id); }
  std::vector<std::string> events(const std::string& id, const std::string& task = "t") const;
  std::vector<std::string> log_lines(const std::string& message) const;
  core::wire::rpc::CallId last_call() const { return said_.back().second.call; }
  template <class T>
  std::vector<std::pair<core::Instant, T>> calls() const {
    std::vector<std::pair<core::Instant, T>> out;
    for (const auto& [at, call] : said_)
      if (const auto* body = core::base::get_if<T>(&call.body)) out.emplace_back(at, *body);
    return out;
  }

  core::Now now_{{1000000000}, {1700000000000000000}};
  std::optional<core::client::Client> client_;
  bool left_ = false;
  std::string boot_id_ = "boot";
  bool reports_shutdown_ = true;  // of the supervisors that start from now on
  std::string broken_;            // why this life could not begin
  std::string server_failure_;    // what every call is answered with
  std::uint32_t api_status_ = 200;
  std::string api_body_;  // of the servers' answers to API requests; empty: they have no API
  bool server_silent_ = false;
  bool stores_health_ = true;          // false: the servers are of an older release
  bool loses_report_replies_ = false;  // reports are stored, but their calls fail
  bool engine_silent_ = false;
  bool probes_silent_ = false;  // programs have not said their versions yet
  bool node_known_ = false;
  std::string identity_;          // that servers sign for whoever asks for one
  std::string refused_identity_;  // that they take for none
  core::Duration ttl_ = std::chrono::seconds(15);
  std::string disk_error_;      // of each write
  bool disk_hangs_ = false;     // writes are answered when this is false again
  bool programs_hang_ = false;  // they are never answered
  std::string read_error_;
  bool dir_error_ = false;
  std::string start_error_;
  std::map<std::string, std::string> fetch_errors_;           // by source; those that are not there come in
  std::deque<core::world::ArtifactFetched> failed_attempts_;  // the answers to the next fetches
  std::string install_error_;
  std::map<core::world::WorkToken, core::world::FetchArtifact> staged_;  // also of attempts that failed
  std::vector<core::world::FoundTask> found_tasks_;
  bool found_tasks_survive_ = false;
  bool lists_only_changes_ = false;                                   // to a client that takes that
  std::map<std::string, std::string> http_bodies_;                    // by path and query
  bool host_holds_work_ = false;                                      // what steps ask for is not answered
  std::map<std::pair<std::string, std::string>, std::string> files_;  // by allocation and path
  int program_exit_code_ = 0;
  std::string program_output_;                         // of all but CNI plugins
  std::map<std::string, std::uint16_t> http_answers_;  // by path; others are well
  bool host_holds_starts_ = false;                     // processes are made, answers kept back
  /// A host with CNI plugins: its network namespaces, and what each plugin has made for an allocation.
  bool has_plugins_ = false;
  std::set<std::string> namespaces_;
  std::map<std::string, std::set<std::string>> plugged_;
  std::map<std::string, int> plugin_failures_;  // by name: so many calls to come
  std::map<std::pair<std::string, std::string>, std::vector<Process>> processes_;
  std::set<std::string> dirs_;
  std::map<std::string, std::string> disk_;  // path to contents, synced
  std::vector<core::world::Effect> effects_seen_;
  std::vector<std::string> violations_;
  /// Sees each effect first. True: it has taken it, and tells the answer itself.
  std::function<bool(const core::world::Effect&)> intercept_;
  /// Of effects and calls, for tests that measure memory.
  void forget_history() {
    effects_seen_.clear();
    said_.clear();
  }

 private:
  void absorb(core::world::Effects& effects, std::vector<core::client::Call>& calls, bool left);
  void carry_out(const core::world::Effect& effect);
  core::world::ProgramRan run_program(const core::world::RunProgram& program);
  void answer(const core::client::Call& call);
  void answer_watch();
  core::wire::rpc::Body reply_to(const core::wire::rpc::Body& body);
  std::string carry_out_ops(const std::vector<core::world::DiskOp>& ops);
  void end(Process& process, const core::world::TaskKey& key, int code, int signal);
  Process* current(const core::world::TaskKey& key);

  core::client::Config config_;
  core::Rng rng_;
  std::deque<core::world::Effect> todo_;
  std::deque<core::client::Event> to_tell_;
  std::deque<core::client::Event> hanging_;
  core::world::HostToken drivers_probe_;
  std::vector<std::pair<core::Instant, core::client::Call>> said_;
  std::optional<core::client::Call> waiting_watch_;
  std::map<std::string, core::model::Allocation> server_allocs_;
  std::vector<std::string> waiting_;
  std::string node_id_;  // as registered
  bool is_draining_ = false;
  std::uint64_t index_ = 10;
  std::int64_t next_pid_ = 100;
};

}  // namespace tests

// The facts about a machine from which an adoption is planned. The command gathers them without changing anything.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/adoption/marker.hpp"
#include "core/adoption/nomad_client.hpp"
#include "core/adoption/processes.hpp"
#include "core/client/client.hpp"

namespace core::adoption {

struct Folders {
  std::string data;
  std::string state;  // has Nomad's `state.db`, and our `tasks`
  std::string alloc;

  std::string records() const { return data + "/client"; }
  std::string server() const { return data + "/server"; }
  std::string nomad_server() const { return data + "/server.hashicorp"; }
  std::string state_db() const { return state + "/state.db"; }
  std::string state_db_aside() const { return state + "/state.db.hashicorp"; }
  std::string nomad_state(const Contents& contents) const {
    return contents.is_state_aside ? state_db_aside() : state_db();
  }
  std::string of_task(const world::TaskKey& key) const { return alloc + '/' + key.alloc_id + '/' + key.task; }
};

struct Exit {
  std::int32_t code = 0;
  std::int32_t signal = 0;
  bool oom_killed = false;
};

struct Machine {
  Folders folders;
  std::optional<client::Config> client;  // unset if the client is not enabled
  bool is_server = false;
  Contents contents;
  bool has_server_folder = false;
  bool has_nomad_server_aside = false;

  std::string node_id;
  std::string secret_id;
  NomadClient nomad;

  WallTime now;
  std::string boot_id;
  bool has_rebooted = false;  // since Nomad last ran
  std::uint64_t free_bytes = 0;
  std::vector<Process> processes;
  std::set<std::string> present;                  // those of Nomad's directories and namespaces that exist
  std::map<std::string, std::string> cni_cache;   // by allocation: what libcni has noted about its network
  std::map<std::string, std::string> old_leases;  // the files in `old_lease_folder`, by address
  std::map<world::TaskKey, std::string> vault_tokens;
  /// The tasks that have exited under an executor since Nomad stopped. The error is why the executor did not tell how.
  std::map<world::TaskKey, std::expected<Exit, std::string>> exits;
};

/// What the new cluster knows about the machine, from a snapshot or from its servers.
struct ClusterView {
  struct Alloc {
    std::string name;
    std::uint64_t job_version = 0;
    bool is_live = false;  // neither stopped nor ended
    bool has_started = false;
    std::vector<std::string> tasks;
  };
  bool knows_node = false;
  std::string secret_id;  // empty if it is not shown
  std::string nomad_version;
  std::map<std::string, Alloc> allocs;
  bool may_schedule = false;    // the snapshot shows that the old cluster was not paused
  std::string cloud{};          // that the node's attributes come from
  std::uint64_t paused_at = 0;  // the index of a snapshot of a paused cluster
};

}  // namespace core::adoption

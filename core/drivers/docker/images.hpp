// Images: there already, loaded from an archive, or pulled, once for all tasks that want the same one; and removed some
// time after the last task that used them has gone, if it was us who brought them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/drivers/docker/api.hpp"
#include "core/drivers/docker/config.hpp"
#include "core/drivers/docker/credentials.hpp"
#include "core/drivers/docker/image_name.hpp"
#include "core/drivers/docker/pull_progress.hpp"

namespace core::drivers::docker {

class Images {
 public:
  struct Wish {
    ImageName name;
    bool fresh = false;   // the registry is asked though it is there
    std::string archive;  // a file that has it, from the allocation's folder
    RegistryLogin login;
    bool login_may_fail = false;
    Duration pull_timeout{};
  };
  /// What a wish ended in.
  struct Result {
    world::TaskKey key;
    std::string id;
    std::string stop_signal;  // the image's own word for how its program is asked to end
    bool fetched = false;     // by us, so it is ours to remove
    std::optional<Refused> refused;
  };

  Images(Api& api, const PluginConfig& config, Programs& programs)
      : api_(api), config_(config), credentials_(config.auth, programs) {}

  /// Ends in one Result. The image is then held for the task.
  void want(Turn& turn, const world::TaskKey& key, Wish wish);
  /// The task is not started any more.
  void cancel(Turn& turn, const world::TaskKey& key);
  /// A task that an earlier life of the agent started has it.
  void hold(const world::TaskKey& key, const std::string& id, bool fetched);
  void release(Turn& turn, const world::TaskKey& key);

  bool handle(Turn& turn, const Answer& answer);
  void wake(Turn& turn);
  Instant deadline() const;
  std::vector<Result> take_results() { return std::exchange(results_, {}); }

 private:
  struct Pull {
    world::EngineCallId call;
    std::set<world::TaskKey> waiting;
    PullProgress progress;
    std::string refusal;  // the engine's, as far as it has come
    Instant gives_up;
    Instant reports;
  };
  struct Held {
    std::set<world::TaskKey> by;
    bool fetched = false;
    std::set<std::string> names;  // by which this life of the agent has fetched it
    Instant removed_at = Instant::never();
    unsigned attempts = 0;
  };
  using Step = void (Images::*)(Turn&, const world::TaskKey&, const Answer&);

  void ask(Turn& turn, const world::TaskKey& key, world::CallEngine call, Step then);
  void look(Turn& turn, const world::TaskKey& key, Step then);
  void on_looked(Turn& turn, const world::TaskKey& key, const Answer& answer);
  void bring(Turn& turn, const world::TaskKey& key);
  void on_loaded(Turn& turn, const world::TaskKey& key, const Answer& answer);
  void on_fetched(Turn& turn, const world::TaskKey& key, const Answer& answer);
  void fetch(Turn& turn, const world::TaskKey& key);
  void join_pull(Turn& turn, const world::TaskKey& key, const std::string& header);
  bool on_pulling(Turn& turn, const Answer& answer);
  void end_pull(const std::string& name, const std::string& why);
  void ready(const world::TaskKey& key, const Answer& answer, bool fetched);
  void refuse(const world::TaskKey& key, std::string why, bool recoverable);
  void remove(Turn& turn, const std::string& id, Held& held);
  void on_removed(Turn& turn, const std::string& id, const Answer& answer);
  void remove_names(Turn& turn, const std::string& id, const Answer& image);

  Api& api_;
  const PluginConfig& config_;
  Credentials credentials_;
  std::map<world::TaskKey, Wish> wishes_;
  std::map<world::EngineCallId, std::pair<world::TaskKey, Step>> asked_;
  std::map<std::string, Pull> pulls_;  // by the image's name
  std::map<std::string, Held> held_;   // by the image's id
  std::map<world::EngineCallId, std::string> removals_;
  std::map<world::EngineCallId, std::string> name_lookups_;  // of images that could not be removed by their id
  std::vector<Result> results_;
};

}  // namespace core::drivers::docker

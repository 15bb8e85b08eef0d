// Images: there already, loaded from an archive, or pulled, once for all tasks that want the same one; and removed some
// time after the last task that used them has gone, if it was us who brought them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/drivers/engine/api.hpp"
#include "core/drivers/engine/credentials.hpp"
#include "core/drivers/engine/dialect.hpp"
#include "core/drivers/engine/pull_progress.hpp"
#include "core/drivers/engine/settings.hpp"

namespace core::drivers::engine {

class Images {
 public:
  /// What a wish ended in.
  struct Result {
    world::TaskKey key;
    Image image;
    std::optional<Refused> refused;
  };

  Images(Api& api, const Dialect& dialect, const Settings& settings, Programs& programs)
      : api_(api), dialect_(dialect), settings_(settings), credentials_(settings, programs) {}

  /// Ends in one Result. The image is then held for the task.
  void want(Turn& turn, const world::TaskKey& key, ImageWish wish);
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
    std::string image;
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
  /// `told` is what the engine has called the image, where it has.
  void look(Turn& turn, const world::TaskKey& key, const std::string& told, Step then);
  void on_looked(Turn& turn, const world::TaskKey& key, const Answer& answer);
  void bring(Turn& turn, const world::TaskKey& key);
  void on_loaded(Turn& turn, const world::TaskKey& key, const Answer& answer);
  void on_fetched(Turn& turn, const world::TaskKey& key, const Answer& answer);
  void fetch(Turn& turn, const world::TaskKey& key);
  void join_pull(Turn& turn, const world::TaskKey& key, const std::string& header);
  bool on_pulling(Turn& turn, const Answer& answer);
  void end_pull(const std::string& which, const std::string& why);
  void ready(const world::TaskKey& key, const Answer& answer, bool fetched);
  void refuse(const world::TaskKey& key, std::string why, bool recoverable);
  void remove(Turn& turn, const std::string& id, Held& held);
  void on_removed(Turn& turn, const std::string& id, const Answer& answer);
  void remove_names(Turn& turn, const std::string& id, const Answer& image);

  Api& api_;
  const Dialect& dialect_;
  const Settings& settings_;
  Credentials credentials_;
  std::map<world::TaskKey, ImageWish> wishes_;
  std::map<world::TaskKey, std::uint64_t> login_lookups_;  // the number of the one that each wish waits for
  std::uint64_t last_login_lookup_ = 0;
  std::map<world::EngineCallId, std::pair<world::TaskKey, Step>> asked_;
  std::map<std::string, Pull> pulls_;  // by the image's name and the options of the pull
  std::map<std::string, Held> held_;   // by the image's id
  std::map<world::EngineCallId, std::string> removals_;
  std::map<world::EngineCallId, std::string> name_lookups_;  // of images that could not be removed by their id
  std::vector<Result> results_;
};

}  // namespace core::drivers::engine

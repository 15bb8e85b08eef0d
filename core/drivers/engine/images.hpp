// Finds images locally, loads them from archives or pulls them. Tasks that need the same image share one pull. Images
// that the driver fetched are removed some time after their last task ends.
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
  /// The outcome of an image request.
  struct Result {
    world::TaskKey key;
    Image image;
    std::optional<Refused> refused;
  };

  Images(Api& api, const Dialect& dialect, const Settings& settings, Programs& programs)
      : api_(api), dialect_(dialect), settings_(settings), credentials_(settings, programs) {}

  /// Requests an image and produces one Result. The task then holds a reference to the image.
  void want(Turn& turn, const world::TaskKey& key, ImageWish wish);
  /// Cancels the task's image request.
  void cancel(Turn& turn, const world::TaskKey& key);
  /// Adds an image reference for a task recovered after an agent restart.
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
    std::string refusal;  // the part of the engine's error received so far
    Instant gives_up;
    Instant reports;
  };
  struct Held {
    std::set<world::TaskKey> by;
    bool fetched = false;
    std::set<std::string> names;  // names under which this agent process fetched the image
    Instant removed_at = Instant::never();
    unsigned attempts = 0;
  };
  using Step = void (Images::*)(Turn&, const world::TaskKey&, const Answer&);

  void ask(Turn& turn, const world::TaskKey& key, world::CallEngine call, Step then);
  /// Inspects the task's image. `told` is the name or ID that the engine reported; if it is empty, the requested name
  /// is used.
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
  std::map<world::TaskKey, std::uint64_t> login_lookups_;  // the ID of each task's pending credential lookup
  std::uint64_t last_login_lookup_ = 0;
  std::map<world::EngineCallId, std::pair<world::TaskKey, Step>> asked_;
  std::map<std::string, Pull> pulls_;  // keyed by image name plus pull options
  std::map<std::string, Held> held_;   // keyed by image ID
  std::map<world::EngineCallId, std::string> removals_;
  std::map<world::EngineCallId, std::string> name_lookups_;  // tag lookups for images that could not be removed by ID
  std::vector<Result> results_;
};

}  // namespace core::drivers::engine

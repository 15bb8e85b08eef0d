// Builds the feed of recent activity. The history of changes gives the authors, and what happened to objects that are
// gone. Timestamps in the state add launches, failures, node events, and whatever is older than the history.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "core/api/call.hpp"

namespace core::api {

class ActivityFeed {
 public:
  static constexpr std::size_t most_entries = 30;

  explicit ActivityFeed(const Call& call) : call_(call) {}

  /// Adds the object's recent activity. Pass only objects that the API caller may see.
  /// Add all jobs, then call add_versions(), then add the nodes. `owner` keeps a scanned job alive.
  void add(const model::Job& job, const state::Ref<model::Job>& owner = nullptr);
  /// Adds the versions of the jobs that were submitted last. Those of the other jobs are not read.
  void add_versions();
  void add(const model::Node& node);
  /// Returns the entries as JSON, newest first.
  boost::json::value json() const;

 private:
  struct Entry {
    std::int64_t time = 0;   // Unix nanoseconds
    std::string_view level;  // "info", "success" or "error"
    std::string text;
    const model::Job* job = nullptr;
    const model::Node* node = nullptr;
    std::size_t nodes = 1;  // how many had this event at about the same time; `node` is the last of them
    state::Ref<model::Job> owner{};
    std::size_t order = 0;                        // decides between entries of jobs that have the same time
    std::uint64_t index = 0;                      // of a version or a node event
    const model::HistoryEntry* change = nullptr;  // without `job` and `node`, it is the whole entry
  };

  bool is_recent(std::int64_t time) const { return entries_.size() < most_entries || time > entries_.back().time; }
  static void insert(std::vector<Entry>& entries, Entry entry);
  std::vector<Entry> node_entries() const;
  void merge_history(std::vector<Entry>& entries) const;

  const Call& call_;
  std::vector<Entry> entries_;  // of jobs
  std::map<std::string_view, std::vector<std::pair<const model::NodeEvent*, const model::Node*>>>
      node_events_;               // by message
  std::vector<Entry> submitted_;  // the jobs for add_versions()
  std::size_t jobs_ = 0;          // how many were added
};

}  // namespace core::api

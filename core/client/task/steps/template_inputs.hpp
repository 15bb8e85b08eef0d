// Tracks the inputs of a task's templates and which templates use each input.
//
// Invariant: a query stays open as long as at least one template uses it, and is closed when none does.
#pragma once

#include <cstddef>
#include <expected>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/client/task/steps/template_sources.hpp"

namespace core::client {

/// A dependency and its latest result. A copy is safe to read on another thread.
struct TemplateInput {
  std::expected<TemplateSource::Query, std::string> query;
  TemplateSource::Answer answer;

  bool is_known() const { return !query || answer != nullptr; }
};

/// Returns the key that identifies a dependency. It includes the function name, because different functions may return
/// the same data in different forms.
std::string input_key(const templates::Dependency& dependency);

class TemplateInputs {
 public:
  /// The index of a template in the task.
  using User = std::size_t;

  explicit TemplateInputs(const TemplateSource::Changed& changed);

  /// Replaces the dependencies of `user`. Returns true if a newly added dependency already has a result.
  bool use(StepTurn& turn, User user, const std::vector<templates::Dependency>& dependencies);
  /// Returns the inputs of `user`, keyed by input_key().
  std::map<std::string, TemplateInput> used_by(User user) const;
  /// Collects the latest results from all sources and returns the templates whose inputs changed.
  std::set<User> refresh(StepTurn& turn);
  /// Returns "NAME: error" for each input whose last read failed.
  std::set<std::string> failures(const StepTurn& turn) const;
  /// Returns "NAME: error" for the first input that has no result and has failed permanently, or "" if there is none.
  std::string given_up(const StepTurn& turn) const;
  std::size_t size() const { return entries_.size(); }

  void ask(StepTurn& turn);
  Instant deadline() const;
  /// Closes all queries.
  void clear(StepTurn& turn);

  /// save(), restore() and forget_restored() call the function of the same name on each TemplateSource.
  boost::json::object save() const;
  void restore(Now now, const boost::json::object& saved);
  void forget_restored();

 private:
  struct Entry {
    TemplateInput input;
    std::size_t source = 0;  // index into `sources_`; valid only if the input has a query
    std::string name{};      // the name shown in events and logs
    std::set<User> users{};
  };

  Entry open(StepTurn& turn, const templates::Dependency& wanted);
  bool take_answer(StepTurn& turn, Entry& entry);
  void release(StepTurn& turn, User user, const std::string& key);

  std::vector<std::unique_ptr<TemplateSource>> sources_;
  std::map<std::string, Entry> entries_;
  std::map<User, std::set<std::string>> keys_;
  std::map<std::pair<std::size_t, std::string>, std::size_t> shares_;  // reference counts, by source and query ID
};

}  // namespace core::client

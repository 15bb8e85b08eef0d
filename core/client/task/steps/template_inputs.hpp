// What the templates of one task read, and which template reads what.
//
// Invariant: a query is open at its source exactly while a template uses it.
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

/// A dependency with what is known of it. A copy can be read on another thread.
struct TemplateInput {
  std::expected<TemplateSource::Query, std::string> query;
  TemplateSource::Answer answer;

  bool is_known() const { return !query || answer != nullptr; }
};

/// Functions that read the same thing may give it in different forms, so the function is part of the key.
std::string input_key(const templates::Dependency& dependency);

class TemplateInputs {
 public:
  /// The index of a template among those of the task.
  using User = std::size_t;

  explicit TemplateInputs(const TemplateSource::Changed& changed);

  /// From now on `user` reads these and nothing else. True: one of them is new to it, and is known already.
  bool use(StepTurn& turn, User user, const std::vector<templates::Dependency>& dependencies);
  /// All that `user` reads, by input_key().
  std::map<std::string, TemplateInput> used_by(User user) const;
  /// Takes the newest answers of all sources, and returns those who read something that has changed.
  std::set<User> refresh(StepTurn& turn);
  /// "NAME: error" for each input whose last read has failed.
  std::set<std::string> failures(const StepTurn& turn) const;
  /// The same for the first that has no answer and is not worth waiting for. Empty: there is none.
  std::string given_up(const StepTurn& turn) const;
  std::size_t size() const { return entries_.size(); }

  void ask(StepTurn& turn);
  Instant deadline() const;
  /// Nobody reads anything any more.
  void clear(StepTurn& turn);

  /// These three are those of TemplateSource.
  boost::json::object save() const;
  void restore(Now now, const boost::json::object& saved);
  void forget_restored();

 private:
  struct Entry {
    TemplateInput input;
    std::size_t source = 0;  // only with a query
    std::string name{};      // as operators are told
    std::set<User> users{};
  };

  Entry open(StepTurn& turn, const templates::Dependency& wanted);
  bool take_answer(StepTurn& turn, Entry& entry);
  void release(StepTurn& turn, User user, const std::string& key);

  std::vector<std::unique_ptr<TemplateSource>> sources_;
  std::map<std::string, Entry> entries_;
  std::map<User, std::set<std::string>> keys_;
  std::map<std::pair<std::size_t, std::string>, std::size_t> shares_;  // entries, by source and query ID
};

}  // namespace core::client

#include "core/client/task/steps/template_inputs.hpp"

#include <algorithm>

namespace core::client {

std::string input_key(const templates::Dependency& dependency) { return dependency.function + ' ' + dependency.name(); }

TemplateInputs::TemplateInputs(const TemplateSource::Changed& changed) {
  for (const auto make : template_source_rows()) sources_.push_back(make(changed));
}

TemplateInputs::Entry TemplateInputs::open(StepTurn& turn, const templates::Dependency& wanted) {
  for (std::size_t source = 0; source < sources_.size(); ++source) {
    if (!sources_[source]->serves(turn, wanted)) continue;
    Entry entry{{sources_[source]->open(turn, wanted), nullptr}, source, wanted.shown()};
    if (entry.input.query) ++shares_[{source, entry.input.query->id}];
    take_answer(turn, entry);
    return entry;
  }
  return {{std::unexpected(templates::Source().find(wanted).error()), nullptr}};
}

// Returns true if the result changed.
bool TemplateInputs::take_answer(StepTurn& turn, Entry& entry) {
  if (!entry.input.query) return false;
  const TemplateSource::Query& query = *entry.input.query;
  TemplateSource::Answer answer = sources_[entry.source]->answer(turn, query.id);
  if (answer == nullptr || answer == entry.input.answer || (query.waits_for_value && answer->is_null())) return false;
  if (query.add_secrets != nullptr) query.add_secrets(*answer, turn.secrets);
  const TemplateSource::Answer before = std::exchange(entry.input.answer, std::move(answer));
  return before == nullptr || query.is_same == nullptr || !query.is_same(*before, *entry.input.answer);
}

void TemplateInputs::release(StepTurn& turn, User user, const std::string& key) {
  Entry& entry = entries_.at(key);
  entry.users.erase(user);
  if (!entry.users.empty()) return;
  if (entry.input.query) {
    const auto share = shares_.find({entry.source, entry.input.query->id});
    if (--share->second == 0) {
      sources_[entry.source]->close(turn, entry.input.query->id);
      shares_.erase(share);
    }
  }
  entries_.erase(key);
}

bool TemplateInputs::use(StepTurn& turn, User user, const std::vector<templates::Dependency>& dependencies) {
  bool knows_more = false;
  std::set<std::string> keys;
  for (const templates::Dependency& dependency : dependencies) {
    const std::string& key = *keys.insert(input_key(dependency)).first;
    auto found = entries_.find(key);
    if (found == entries_.end()) found = entries_.emplace(key, open(turn, dependency)).first;
    if (found->second.users.insert(user).second && found->second.input.is_known()) knows_more = true;
  }
  // Release old inputs after adding the new ones, so that shared queries stay open.
  for (const std::string& key : keys_[user])
    if (!keys.contains(key)) release(turn, user, key);
  keys_[user] = std::move(keys);
  return knows_more;
}

std::map<std::string, TemplateInput> TemplateInputs::used_by(User user) const {
  std::map<std::string, TemplateInput> out;
  if (const auto found = keys_.find(user); found != keys_.end())
    for (const std::string& key : found->second) out.emplace_hint(out.end(), key, entries_.at(key).input);
  return out;
}

std::set<TemplateInputs::User> TemplateInputs::refresh(StepTurn& turn) {
  std::set<User> out;
  for (auto& [key, entry] : entries_)
    if (take_answer(turn, entry)) out.insert(entry.users.begin(), entry.users.end());
  return out;
}

std::set<std::string> TemplateInputs::failures(const StepTurn& turn) const {
  std::set<std::string> out;
  for (const auto& [key, entry] : entries_) {
    if (!entry.input.query) continue;
    const base::Failures failures = sources_[entry.source]->failures(turn, entry.input.query->id);
    if (failures.any()) out.insert(entry.name + ": " + failures.text());
  }
  return out;
}

std::string TemplateInputs::given_up(const StepTurn& turn) const {
  for (const auto& [key, entry] : entries_) {
    if (entry.input.is_known()) continue;
    const base::Failures failures = sources_[entry.source]->failures(turn, entry.input.query->id);
    if (failures.is_given_up()) return entry.name + ": " + failures.text();
  }
  return "";
}

boost::json::object TemplateInputs::save() const {
  boost::json::object out;
  for (const auto& source : sources_) source->save(out);
  return out;
}

void TemplateInputs::restore(Now now, const boost::json::object& saved) {
  for (const auto& source : sources_) source->restore(now, saved);
}

void TemplateInputs::forget_restored() {
  for (const auto& source : sources_) source->forget_restored();
}

void TemplateInputs::ask(StepTurn& turn) {
  for (const auto& source : sources_) source->ask(turn);
}

Instant TemplateInputs::deadline() const {
  Instant earliest = Instant::never();
  for (const auto& source : sources_) earliest = std::min(earliest, source->deadline());
  return earliest;
}

void TemplateInputs::clear(StepTurn& turn) {
  for (const auto& [user, keys] : std::exchange(keys_, {}))
    for (const std::string& key : keys) release(turn, user, key);
  check(entries_.empty() && shares_.empty(), "no query is open without a template that uses it");
}

}  // namespace core::client

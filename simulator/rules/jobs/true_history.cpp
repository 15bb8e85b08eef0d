// PAST: the history of changes has exactly the entries that the changes of rows imply, with their numbers, times and
// authors. No entry is rewritten, and one is dropped only for a limit.
#include <algorithm>
#include <deque>
#include <map>
#include <tuple>

#include <fmt/format.h>

#include "core/describe/text.hpp"
#include "simulator/rules/jobs/implied_history.hpp"
#include "simulator/rules/jobs/list.hpp"
#include "simulator/rules/jobs/row_changes.hpp"

namespace simulator::promises {
namespace {

class TrueHistory final : public Promise {
 public:
  using Promise::Promise;

  void restored(const Moment& moment) override {
    moment.state.rows<Entries>("", [&](const Entry& entry) { return remember(entry), true; });
  }

  Wrong changed(const Change& change) override {
    if (!change.after.keeps_history()) return std::nullopt;
    std::vector<ImpliedEntry> implied = implied_entries(change, past_);
    for (const Entry& entry : new_entries(change)) {
      if (const Wrong wrong = judge(change, *entry, implied))
        return fmt::format("the history's entry \"{}\" for {} {}", core::describe::text_of(entry->kind),
                           entry->subject_id, *wrong);
      make_room_for(*entry);
      remember(entry);
    }
    for (const ImpliedEntry& left : implied)
      if (judged(left.is_required) && !is_starting(change))
        return fmt::format("the history lacks the entry \"{}\" for {}", core::describe::text_of(left.kinds[0]),
                           left.subject_id);
    return std::nullopt;
  }

  Wrong looked(const Moment& moment) override {
    const std::uint64_t index = moment.state.table_index(Entries::id);
    if (std::exchange(compared_at_, index) == index) return std::nullopt;
    for (std::size_t topic = 0; topic < by_topic_.size(); ++topic) {
      auto next = by_topic_[topic].begin();
      bool is_same = true;
      moment.state.history_of_topic(static_cast<Topic>(topic), [&](const Entry& entry) {
        is_same = next != by_topic_[topic].end() && next->first == place_of(*entry) && next->second->to == entry->to &&
                  next->second->time == entry->time;
        return is_same && (++next, true);
      });
      if (judged(!is_same || next != by_topic_[topic].end()))
        return fmt::format("the history of the type {} has kept or dropped other entries than its limits say",
                           core::describe::text_of(static_cast<Topic>(topic)));
    }
    return std::nullopt;
  }

 private:
  using Entries = core::state::HistoryEntries;
  using Entry = Ref<model::HistoryEntry>;
  using Kind = model::HistoryKind;
  using Topic = model::HistoryTopic;
  using Place = std::pair<std::uint64_t, std::uint64_t>;

  static Place place_of(const model::HistoryEntry& entry) { return {entry.index, entry.position}; }

  static std::vector<Entry> new_entries(const Change& change) {
    std::vector<Entry> out;
    if (!writes_to(change, Entries::id)) return out;
    for (const Kind kind : {Kind::submitted, Kind::node_down, Kind::dispatched, Kind::variable_written, Kind::logged_in,
                            Kind::token_written}) {
      const model::HistoryEntry first{
          .kind = kind, .namespace_ = kind == Kind::node_down ? "" : "any", .index = change.after.index()};
      change.after.rows<Entries>(
          "", [&](const Entry& entry) { return entry->topic() == first.topic() && (out.push_back(entry), true); },
          Entries::key(first));
    }
    return out;
  }

  // A request that was read before the history began has no author.
  static bool is_starting(const Change& change) {
    return excused("the history has just begun",
                   change.was_right([](const State& one) { return !one.keeps_history(); }));
  }

  std::deque<Entry>& own_of(const model::HistoryEntry& entry) {
    return by_subject_[{entry.topic(), entry.namespace_, entry.subject_id}];
  }
  std::map<Place, Entry>& topic_of(const model::HistoryEntry& entry) {
    return by_topic_[static_cast<std::size_t>(entry.topic())];
  }

  // Returns the entry that this one adds up with and replaces, or null.
  Entry continued_by(const model::HistoryEntry& entry) {
    const std::deque<Entry>& own = own_of(entry);
    const bool adds_up = entry.kind == Kind::rescheduled || entry.kind == Kind::preempted;
    return adds_up && !own.empty() && own.back()->kind == entry.kind ? own.back() : nullptr;
  }

  void make_room_for(const model::HistoryEntry& entry) {
    Entry dropped = continued_by(entry);
    if (dropped == nullptr && own_of(entry).size() >= 50) dropped = own_of(entry).front();
    if (dropped == nullptr && topic_of(entry).size() >= (entry.topic() == Topic::job ? 4000U : 1000U))
      dropped = topic_of(entry).begin()->second;
    if (dropped == nullptr) return;
    std::erase(own_of(*dropped), dropped);
    topic_of(entry).erase(place_of(*dropped));
  }

  void remember(const Entry& entry) {
    own_of(*entry).push_back(entry);
    topic_of(*entry).emplace(place_of(*entry), entry);
  }

  // Removes the implied entry that `entry` stands for.
  Wrong judge(const Change& change, const model::HistoryEntry& entry, std::vector<ImpliedEntry>& implied) {
    if (entry.time <= 0) return "has no time";
    if (entry.topic() == Topic::acl || entry.topic() == Topic::login) return judge_acl(change, entry);
    const auto found = std::ranges::find_if(implied, [&](const ImpliedEntry& one) {
      return one.subject_id == entry.subject_id && one.namespace_ == entry.namespace_ &&
             std::ranges::count(one.kinds, entry.kind) > 0 && one.detail.value_or(entry.detail) == entry.detail;
    });
    if (judged(found == implied.end())) {
      const bool may_be_hold =
          (entry.kind == Kind::held || entry.kind == Kind::released) && !edits_of<core::state::JobSummaries>(change);
      // Two launches for one second make one child.
      const bool may_be_repeated = entry.kind == Kind::launched && change.jobs.empty();
      const bool may_be_of_wait =
          entry.topic() == Topic::job && changes_wait_of(change, entry.namespace_, entry.subject_id);
      if (may_be_hold || excused("a launch is repeated", may_be_repeated) ||
          excused("the version has waited", may_be_of_wait))
        return std::nullopt;
      return "tells of a change that did not happen";
    }
    const ImpliedEntry wanted = std::move(*found);
    implied.erase(found);
    if (wanted.version.value_or(entry.version) != entry.version)
      return changes_wait_of(change, entry.namespace_, entry.subject_id) ? Wrong() : "names another version";
    const Entry earlier = continued_by(entry);
    const std::int64_t own_part = entry.to - (earlier != nullptr ? earlier->to : 0);
    if (wanted.from.value_or(entry.from) != entry.from || wanted.to.value_or(own_part) != own_part)
      return fmt::format("has the wrong numbers {} and {}", entry.from, entry.to);
    if (wanted.time.value_or(entry.time) != entry.time && !changes_wait_of(change, entry.namespace_, entry.subject_id))
      return "has another time than its change";
    if (wanted.has_author == (entry.author == nullptr) && !is_starting(change))
      return entry.author == nullptr ? "has no author" : "has an author, although the cluster acted by itself";
    return judge_version(change, entry);
  }

  static Wrong judge_version(const Change& change, const model::HistoryEntry& entry) {
    if (entry.kind != Kind::submitted && entry.kind != Kind::scaled && entry.kind != Kind::stopped &&
        entry.kind != Kind::reverted)
      return std::nullopt;
    const auto version = change.after.submitted_version(entry.namespace_, entry.subject_id, entry.version);
    if (version == nullptr) return "names a version that is not stored";
    if (version->nomad_token_id != (entry.author != nullptr ? entry.author->accessor_id : ""))
      return "has another author than its version";
    if (entry.kind != Kind::reverted) return std::nullopt;
    const auto old =
        change.before.submitted_version(entry.namespace_, entry.subject_id, static_cast<std::uint64_t>(entry.to));
    const std::string_view field = old != nullptr ? difference_in_file(*old, *version) : "";
    return field.empty() ? Wrong() : fmt::format("names version {}, which differs in {}", entry.to, field);
  }

  static Wrong judge_acl(const Change& change, const model::HistoryEntry& entry) {
    Wrong wrong = entry.author == nullptr ? Wrong("has no author") : Wrong();
    const auto compare = [&]<class Of>(Of, Kind written, Kind deleted) {
      if (entry.kind != written && entry.kind != deleted) return;
      const auto before = change.before.row<Of>(entry.subject_id);
      const auto after = change.after.row<Of>(entry.subject_id);
      if (judged(before == after || (after == nullptr) != (entry.kind == deleted)))
        wrong = "tells of a change that did not happen";
      if (std::cmp_not_equal(entry.from, before != nullptr ? before->modify_index : 0)) wrong = "has a wrong index";
    };
    compare(core::state::AclTokens{}, Kind::token_written, Kind::token_deleted);
    compare(core::state::AclPolicies{}, Kind::policy_written, Kind::policy_deleted);
    compare(core::state::AclRoles{}, Kind::role_written, Kind::role_deleted);
    compare(core::state::AuthMethods{}, Kind::auth_method_written, Kind::auth_method_deleted);
    compare(core::state::BindingRules{}, Kind::binding_rule_written, Kind::binding_rule_deleted);
    return wrong;
  }

  // What the history should have, oldest first.
  std::array<std::map<Place, Entry>, model::history_topic_count> by_topic_;
  std::map<std::tuple<Topic, std::string, std::string>, std::deque<Entry>> by_subject_;
  std::uint64_t compared_at_ = 0;
};

}  // namespace

std::unique_ptr<Promise> make_true_history(const Terms& terms, const Past& past) {
  return std::make_unique<TrueHistory>(terms, past);
}

}  // namespace simulator::promises

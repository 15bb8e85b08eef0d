#include "simulator/worlds/raft/invalid_input.hpp"

#include <algorithm>

namespace simulator::worlds {
namespace {

using InvalidEvents = std::vector<std::pair<const char*, core::raft::Event>>;

InvalidEvents invalid_events_for(const core::raft::Raft& server) {
  using namespace core::raft;
  InvalidEvents out;
  const auto add = [&](const char* what, Message message) {
    out.emplace_back(what, MessageReceived{"peer", std::move(message)});
  };
  const Term term = server.term().next();
  const Index last = server.last_index();
  const Payload garbage = std::make_shared<const std::string>("\x0a\x7f");
  const auto append = [&](Entries entries) {
    return AppendEntries{term, last, server.log().last_term(), {}, 0, std::move(entries)};
  };
  add("entries with a gap", append({{term, last.next().next(), EntryKind::noop, {}}}));
  add("an entry from a later term", append({{term.next(), last.next(), EntryKind::noop, {}}}));
  add("entries with falling terms",
      append({{term, last.next(), EntryKind::noop, {}}, {server.term(), last.next().next(), EntryKind::noop, {}}}));
  add("an entry of an unknown kind", append({{term, last.next(), static_cast<EntryKind>(200), {}}}));
  add("an unreadable configuration", append({{term, last.next(), EntryKind::configuration, garbage}}));
  for (const Configuration& invalid : {Configuration{}, Configuration{{{"a", ""}}}, Configuration{{{"", "a:1"}}},
                                       Configuration{{{"a", "a:1"}, {"a", "a:2"}}}}) {
    add("an invalid configuration", append({{term, last.next(), EntryKind::configuration, encode(invalid)}}));
    out.emplace_back("an invalid first configuration", Bootstrap{invalid});
  }
  add("a previous entry from a later term", AppendEntries{term, last, term.next(), {}, 0, {}});
  add("the highest index", AppendEntries{term, {max_number}, term, {}, 0, {}});
  add("the highest term", Heartbeat{.term = {max_number}});
  const Configuration valid{{{"a", "a:1"}}};
  const Payload members = encode(valid);
  add("a snapshot of nothing", InstallSnapshot{term, {0}, term, {0}, members, 0, 1, garbage});
  add("a snapshot from a later term", InstallSnapshot{term, {1}, term.next(), {1}, members, 0, 1, garbage});
  add("a snapshot with a later configuration", InstallSnapshot{term, {1}, term, {2}, members, 0, 1, garbage});
  add("a snapshot with an unreadable configuration", InstallSnapshot{term, {1}, term, {1}, garbage, 0, 1, garbage});
  add("a chunk after the last one", InstallSnapshot{term, {1}, term, {1}, members, 1, 1, garbage});
  add("an empty chunk", InstallSnapshot{term, {1}, term, {1}, members, 0, 1, std::make_shared<const std::string>()});
  add("TimeoutNow from a server that does not lead", TimeoutNow{server.term()});
  out.emplace_back("a message from itself", MessageReceived{server.config().self, Heartbeat{.term = term}});
  if (server.leader()) add("a second leader of its term", Heartbeat{.term = server.term()});
  if (server.term() == Term{}) return out;
  add("a term that is too far ahead", Heartbeat{.term = {term.value + max_term_leap}});
  out.emplace_back("a second bootstrap", Bootstrap{valid});
  for (const Progress& peer : server.progress())
    for (const Message& reply :
         {Message(AppendEntriesReply{.term = server.term(), .success = true, .match = last.next()}),
          Message(HeartbeatReply{.term = server.term(), .match = last.next()}),
          Message(InstallSnapshotReply{server.term(), last.next(), server.term(), 0, true})})
      out.emplace_back("an acknowledgement beyond its log", MessageReceived{peer.id, reply});
  return out;
}

}  // namespace

std::optional<std::string> find_accepted_invalid_input(const core::raft::Raft& server, core::Instant now) {
  if (server.deadline() <= now) return std::nullopt;  // any event would also fire the timer
  for (const auto& [what, event] : invalid_events_for(server)) {
    core::raft::Raft copy = server;
    core::raft::Effects effects;
    copy.handle(now, event, effects);
    const auto match = &core::raft::Progress::match;
    if (!std::ranges::all_of(effects,
                             [](const auto& effect) { return std::holds_alternative<core::raft::Note>(effect); }) ||
        !std::ranges::equal(copy.progress(), server.progress(), {}, match, match))
      return what;
  }
  return std::nullopt;
}

}  // namespace simulator::worlds

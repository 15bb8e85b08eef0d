#include "simulator/scenario/happening.hpp"

#include <array>
#include <vector>

#include <fmt/format.h>

namespace simulator {
namespace {

using HappeningKind = Happening::Kind;

constexpr std::array<HappeningPhrase, 30> all_happenings{{
    {"leader", "elected", HappeningKind::leader_elected, false, "a server becomes the leader"},
    {"leader", "lost", HappeningKind::leader_lost, false, "the leader steps down or stops"},
    {"vote", "cast", HappeningKind::vote_cast, false, "a server has voted, but the vote is not yet on disk"},
    {"vote", "durable", HappeningKind::vote_durable, false,
     "a server's vote is on disk, and the response is being sent"},
    {"entries", "appended", HappeningKind::entries_appended, false,
     "a server has appended log entries that are not yet on disk"},
    {"entries", "durable", HappeningKind::entries_durable, false, "a server's new log entries are on disk"},
    {"commit", "advanced", HappeningKind::commit_advanced, false, "a server's commit index increases"},
    {"log", "cut", HappeningKind::log_cut, false, "a follower's log gets shorter"},
    {"snapshot", "taken", HappeningKind::snapshot_taken, false, "a server compacts its log, or installs a snapshot"},
    {"agent", "started", HappeningKind::process_started, true, "an agent's process starts"},
    {"agent", "ended", HappeningKind::process_ended, true, "an agent crashes, loses power or exits"},
    {"node", "ready", HappeningKind::node_ready, true, "the leader marks a client as ready"},
    {"node", "down", HappeningKind::node_down, true, "the leader marks a client as down"},
    {"job", "registered", HappeningKind::job_registered, true, "a job or a new job version is registered"},
    {"job", "running", HappeningKind::job_running, true, "a job's running allocations equal its groups' total count"},
    {"job", "complete", HappeningKind::job_complete, true,
     "a job's complete allocations equal its groups' total count"},
    {"allocation", "placed", HappeningKind::allocation_placed, false, "an allocation is placed"},
    {"allocation", "running", HappeningKind::allocation_running, false, "an allocation starts running"},
    {"allocation", "failed", HappeningKind::allocation_failed, false, "an allocation has failed"},
    {"allocation", "lost", HappeningKind::allocation_lost, false, "an allocation is marked as lost"},
    {"step", "done", HappeningKind::step_done, false,
     "a client has received a response from its disk, its host or an external service, and has sent its next request"},
    {"sync", "asked", HappeningKind::sync_asked, false,
     "a server has submitted a batch of disk writes with a sync, but nothing is written yet"},
    {"sync", "written", HappeningKind::sync_written, false,
     "a server's batch of writes is in the disk cache, but is not yet durable"},
    {"sync", "done", HappeningKind::sync_done, false,
     "a server's batch of writes is durable, but the server has not been notified"},
    {"sync", "heard", HappeningKind::sync_heard, false,
     "a server has been notified of a completed write, but has not acted on it"},
    {"message", "sent", HappeningKind::message_sent, false, "a server has sent a message"},
    {"message", "early", HappeningKind::message_early, false,
     "a server has sent a message while one of its syncs was in progress"},
    {"promise", "sent", HappeningKind::promise_sent, false,
     "a server has sent a message, such as a vote, as a disk write completed"},
    {"message", "received", HappeningKind::message_received, false,
     "a message has arrived at a server, but has not been read"},
    {"message", "read", HappeningKind::message_read, false, "a server has read a message, but has not acted on it"},
}};

}  // namespace

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> out;
  for (std::size_t i = 0; i < text.size();) {
    const std::size_t end = std::min(text.find(' ', i), text.size());
    if (end > i) out.push_back(text.substr(i, end - i));
    i = end + 1;
  }
  return out;
}

std::span<const HappeningPhrase> happening_phrases() { return all_happenings; }

std::optional<Happening> parse_happening(std::string_view text, std::string& hint) {
  const auto words = words_of(text);
  for (const HappeningPhrase& phrase : all_happenings) {
    const bool plain = words.size() == 2 && words[0] == phrase.subject && words[1] == phrase.verb;
    const bool named = phrase.named && words.size() == 3 && words[0] == phrase.subject && words[2] == phrase.verb;
    if (plain || named) return Happening{phrase.kind, named ? std::string(words[1]) : "", {}};
  }
  std::vector<std::string> known;
  for (const HappeningPhrase& phrase : all_happenings) {
    const std::string name = words.size() == 3 && phrase.named ? std::string(words[1]) + " " : "";
    known.push_back(fmt::format("{} {}{}", phrase.subject, name, phrase.verb));
  }
  hint = nearest(text, {known.begin(), known.end()});
  return std::nullopt;
}

std::string happening_text(const Happening& happening) {
  for (const HappeningPhrase& phrase : all_happenings)
    if (phrase.kind == happening.kind)
      return fmt::format("{} {}{}", phrase.subject, happening.name.empty() ? "" : happening.name + " ", phrase.verb);
  return "";
}

}  // namespace simulator

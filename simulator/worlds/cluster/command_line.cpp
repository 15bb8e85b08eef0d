#include "simulator/worlds/cluster/command_line.hpp"

#include <optional>

#include "agent/cli/cli.hpp"
#include "simulator/scenario/cli_words.hpp"
#include "simulator/scenario/job_files.hpp"
#include "simulator/worlds/cluster/terminal.hpp"

namespace simulator {

struct CommandLine::Session {
  Terminal terminal;
  std::function<void(const Ended&)> done;
  Ended ended{};
  std::optional<Fiber> fiber{};
};

CommandLine::CommandLine(io_sim::World& world, const Files::Texts& files, std::string token)
    : world_(world), files_(files), token_(std::move(token)) {}
CommandLine::~CommandLine() = default;

void CommandLine::go_on(std::size_t number) {
  Session& session = *sessions_[number];
  session.fiber->resume();
  if (!session.fiber->ended()) return;
  const auto over = std::move(sessions_[number]);
  over->done(over->ended);
}

void CommandLine::run(const Command& command, io_sim::NodeId node, std::function<void(const Ended&)> done) {
  const std::size_t number = sessions_.size();
  const auto resume = [this, number] {
    if (sessions_[number] != nullptr) go_on(number);
  };
  sessions_.push_back(
      std::make_unique<Session>(Terminal(world_, node, patience, resume, command.streams_end), std::move(done)));
  Session& session = *sessions_.back();

  agent::cli::Streams streams;
  if (!token_.empty()) streams.environment["NOMAD_TOKEN"] = token_;
  streams.out = [&session](std::string_view bytes) { session.ended.output += bytes; };
  streams.err = [&session](std::string_view bytes) { session.ended.errors += bytes; };
  streams.read_line = []() -> std::optional<std::string> { return std::nullopt; };
  streams.read_all = [input = command.input] { return input; };
  streams.has_input = !command.input.empty();
  streams.now = [this] { return io_sim::world_began_unix_ns + world_.now().ns; };
  streams.sleep = [&session](std::int64_t ns) { session.terminal.sleep(*session.fiber, core::Duration{ns}); };
  read_from(files_, command.folder, ~number, streams);
  streams.read_file = [this,
                       read = streams.read_file](const std::string& path) -> std::expected<std::string, std::string> {
    if (const auto mine = written_.find(path); mine != written_.end()) return mine->second;
    return read(path);
  };
  streams.write_file = [this](const std::string& path, std::string_view bytes) -> std::expected<void, std::string> {
    if (!written_.emplace(path, bytes).second) return std::unexpected("file exists");
    return {};
  };
  streams.http = [&session](const auto& call) { return session.terminal.http(*session.fiber, call); };
  streams.talk = [&session](const auto& call) { return session.terminal.talk(*session.fiber, call); };
  session.fiber.emplace([&session, words = command.words, streams = std::move(streams)]() mutable {
    auto split = split_words(words).value_or(std::vector<std::string>{});
    if (!split.empty() && split.front() == "nomad") split.erase(split.begin());
    session.ended.exit = agent::cli::run(split, streams);
  });
  go_on(number);
}

}  // namespace simulator

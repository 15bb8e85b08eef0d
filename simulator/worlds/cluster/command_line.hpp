// Operators at the real command line: the commands of `nomad`, run as they are, with a simulated network and clock
// beneath them.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "io-sim/world.hpp"
#include "simulator/scenario/files.hpp"
#include "simulator/worlds/cluster/fiber.hpp"

namespace simulator {

class CommandLine {
 public:
  struct Command {
    std::string words;
    std::filesystem::path folder;
    std::string input{};
    std::optional<io_sim::TrueTime> streams_end{};  // see Terminal
  };
  struct Ended {
    int exit = 0;
    std::string output;
    std::string errors;
  };

  /// Files are read from `files`, and from what commands have written.
  /// `token`: what they show, unless they name another.
  CommandLine(io_sim::World& world, const Files::Texts& files, std::string token = "");
  ~CommandLine();

  /// Types the command at a terminal that asks `node`; `done` hears how it ended.
  void run(const Command& command, io_sim::NodeId node, std::function<void(const Ended&)> done);
  void run(const std::string& words, const std::filesystem::path& folder, io_sim::NodeId node,
           std::function<void(const Ended&)> done);

  /// A call that is not answered in this time is given up, as a user would.
  static constexpr core::Duration patience{60'000'000'000};

 private:
  struct Session;
  void go_on(std::size_t session);

  io_sim::World& world_;
  Files files_;
  std::string token_;
  Files::Texts written_;
  std::vector<std::unique_ptr<Session>> sessions_;  // in the order they began; null: over
};

}  // namespace simulator

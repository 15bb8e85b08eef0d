// Provides a test fixture with a Fetcher, a temporary folder and an HTTP server to download from.
#pragma once

#include <sys/types.h>

#include <cstdio>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "io-real/fetch/fetch.hpp"

namespace io_real::fetch {

/// Runs server.py, which prints a line for each event.
class Server {
 public:
  explicit Server(const std::filesystem::path& folder);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  std::string url(const std::string& path) const { return "http://127.0.0.1:" + port_ + path; }
  std::string line() const;

 private:
  pid_t pid_ = 0;
  int input_ = -1;
  FILE* output_ = nullptr;
  std::string port_;
};

inline const std::string alloc_id = "8a7f1c2e-0000-4000-8000-000000000001";

class FetchTest : public testing::Test {
 protected:
  FetchTest();
  ~FetchTest() override;

  core::world::FetchArtifact order(const std::string& path) const;
  /// Makes one download attempt.
  core::world::ArtifactFetched attempt(const core::world::FetchArtifact& artifact);
  /// Returns the error, or "" on success.
  std::string install(core::world::WorkToken staged);
  /// Waits until no staging area is left.
  void expect_no_leftovers();
  /// Makes one attempt, then installs the result or discards it on failure. Returns the error of either step.
  core::world::ArtifactFetched fetch(const core::world::FetchArtifact& artifact);
  /// Fetches a path on the server into web/local. Returns the error, or "" on success.
  std::string fetch(const std::string& path) { return fetch(order(path)).error; }
  core::world::Event next_event();
  core::world::ArtifactFetched next_answer() { return core::base::get<core::world::ArtifactFetched>(next_event()); }

  std::filesystem::path task() const { return config.alloc_dir / alloc_id / "web"; }
  std::string text(const std::string& path) const;
  /// Returns all paths under web/local, sorted and separated by spaces.
  std::string files() const;
  /// Counts the entries that downloads have left in the staging area.
  std::size_t leftovers() const;

  std::filesystem::path root;
  Fetcher::Config config;
  std::optional<Server> server;
  boost::asio::io_context loop;
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{loop.get_executor()};
  std::vector<core::world::Event> events;
  std::unique_ptr<Fetcher> fetcher;
};

/// Entry point that acts as an agent: fetches `argv[3]` into the folder `argv[2]`.
int agent_main(char** argv);
inline constexpr const char* agent_argument = "__agent";

}  // namespace io_real::fetch

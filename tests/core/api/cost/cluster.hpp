// One server with ACLs and populated tables. It executes requests like an agent and measures their cost.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <string>

#include "core/api/limits.hpp"
#include "core/keyring/root_keys.hpp"
#include "tests/core/api/cost/heap.hpp"
#include "tests/core/api/cost/inputs.hpp"
#include "tests/core/api/fixture.hpp"

namespace core::api::tests {

struct Served {
  /// Has status 200 and no body if the API passes the request on to a node, the disk or a stream.
  Answer answer;
  base::Cost spent;
  HeapUse heap;        // from admission to response, including writes
  std::string broken;  // why a log entry that was accepted cannot be read back
};

/// Encodes the command as a log entry and decodes it. Returns an error if it could not be applied to the state.
std::expected<std::shared_ptr<const state::Command>, std::string> through_log(const state::Command& command);

/// A single-server test cluster. Copying it is cheap, and the copy is independent of the original.
class Cluster {
 public:
  /// Creates about `rows` rows in each table, and about `rows` allocations of the job `web`.
  explicit Cluster(std::size_t rows);

  Request request_of(const Input& input, std::size_t size);
  Served serve(Request request, base::Cost limit = request_budget);
  Served serve(const Input& input, std::size_t size) { return serve(request_of(input, size)); }
  const state::State& state() const { return view_.held; }
  /// Adds completed batch jobs, each with an evaluation and an allocation.
  void add_ended_jobs(std::size_t count);
  void set_dead_jobs_cold(bool are_cold) { view_.held = view_.held.with_dead_jobs_cold(are_cold); }
  void seed(std::uint64_t seed) { rng_ = Rng(seed); }

  /// The job `wide` has the groups g1000000, g1000001 and so on.
  static constexpr std::size_t wide_groups = 16;

 private:
  class ServerAndClient : public TestView {
   public:
    model::RootKey make_root_key(std::string key_id, WallTime at) const override {
      return keyring::make_root_key("secret", std::move(key_id), at);
    }
    const model::Allocation* alloc(const std::string& id) const override { return held.alloc(id).get(); }
    std::optional<boost::json::value> checks(const std::string& /*alloc_id*/) const override {
      return boost::json::object{};
    }
    std::string issuer() const override { return "https://nomad.example"; }
  };

  std::string with_ids(std::string text) const;
  Outcome step(const Request& request, base::Cost limit, base::Cost& spent);
  void apply(const state::Command& command);
  boost::json::value must(const std::string& method, const std::string& target, const std::string& body = "");
  void add_nodes(std::size_t rows);
  void add_allocations(std::size_t rows);
  void add_named_rows(const std::string& suffix);

  ServerAndClient view_;
  Rng rng_{7};
  Now now_{{1'000'000'000}, {1'795'349'799'000'000'000}};
  std::string token_;
  std::map<std::string, std::string> ids_;
};

}  // namespace core::api::tests

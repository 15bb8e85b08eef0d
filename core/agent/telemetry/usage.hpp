// Measures the resource usage of the host and its tasks. The kernel provides only counters, so a percentage needs two
// readings. The latest readings are cached, so only the first request waits for a second reading.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/agent/halves/client_half.hpp"
#include "core/agent/requests/replies.hpp"

namespace core::agent {

class Usage {
 public:
  using Then = std::function<void(Turn&, const api::Usage&)>;

  Usage(Calls& calls, ClientHalf& client, Replies& replies) : table_(calls), client_(client), replies_(replies) {}
  Calls& call_table() const { return table_; }

  /// Calls `then` with the usage, possibly immediately, unless the caller disconnects first. Internal requests pass an
  /// empty Caller.
  void measure(Turn& turn, const Caller& caller, const api::Measure& what, Then then);

  using Hooks = parts::Hooks<parts::Timer, Routed<api::Measure>, CallersLeft>;
  void on(Turn& turn, const Routed<api::Measure>& routed);
  void on(Turn& turn, const CallersLeft& left);
  void wake(Turn& turn);
  Instant deadline() const;

 private:
  template <class Measured>
  struct Counters {
    std::optional<std::pair<Instant, Measured>> before{};
    std::optional<std::pair<Instant, Measured>> now{};
    void add(Instant at, const Measured& what);
    api::Readings<Measured> readings() const { return {before->second, now->second, now->first - before->first}; }
  };
  struct Measurement {
    Calls::Owner calls;
    Caller caller;
    Then then;
    bool of_host = false;
    bool of_process = false;
    std::vector<world::TaskKey> tasks{};
    std::map<std::string, double> process{};
    std::size_t open = 0;              // pending readings
    Instant again = Instant::never();  // when a second reading is taken
  };

  void read(Turn& turn, std::uint64_t id);
  void read_task(Turn& turn, std::uint64_t id, const world::TaskKey& key);
  void one_less(Turn& turn, std::uint64_t id);
  /// Returns nullopt if a requested counter has only one reading.
  std::optional<api::Usage> usage_of(const Measurement& measurement) const;

  Calls& table_;
  ClientHalf& client_;
  Replies& replies_;
  Counters<world::HostMeasured> host_;
  std::map<world::TaskKey, Counters<world::TaskMeasured>> tasks_;
  std::map<std::uint64_t, Measurement> measurements_;
  std::uint64_t last_id_ = 0;
};

}  // namespace core::agent

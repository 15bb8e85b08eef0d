// Effects and events for pushing metrics to collectors and for inspecting the agent's process.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/time.hpp"
#include "core/world/host.hpp"

namespace core::world {

enum class MetricsProtocol { udp, tcp, unix_datagram, console };
BOOST_DESCRIBE_ENUM(MetricsProtocol, udp, tcp, unix_datagram, console)

struct MetricsDestination {
  MetricsProtocol protocol = MetricsProtocol::udp;
  std::string host;  // hostname, IP address or Unix socket path
  std::uint16_t port = 0;
};
/// Effect: send metrics. There is no answer. On failure the I/O layer drops the metrics and logs the error.
struct SendMetrics {
  MetricsDestination to;
  std::vector<std::string> packets;  // each packet holds whole lines and is sized for one datagram
};
/// Event: the agent received SIGUSR1, which requests a dump of its metrics.
struct MetricsDumpRequested {};

enum class Inspection { usage, command_line, host, cpu, trace, memory, threads, log_file, journal };
BOOST_DESCRIBE_ENUM(Inspection, usage, command_line, host, cpu, trace, memory, threads, log_file, journal)

/// Effect: inspect the agent's process, host or logs. Answered by ProcessInspected.
struct InspectProcess {
  HostToken token;
  Inspection what = Inspection::usage;
  Duration duration{};   // cpu, trace: how long to record; journal: how far to go back
  bool as_text = false;  // memory, threads: return text instead of pprof's format
  std::string unit{};    // journal: the systemd unit
  bool follow = false;   // journal: wait for new lines
};
/// Event: the result of an inspection. If `more` is set, this is one chunk, and the next chunk is read only after
/// ContinueInspection.
struct ProcessInspected {
  HostToken token;
  std::string bytes{};
  bool more = false;
  std::string error{};
  std::map<std::string, double> figures{};  // for `usage`; keys follow Prometheus' process collector
};
struct ContinueInspection {
  HostToken token;
};
/// Effect: cancel an inspection. An answer that is already in flight may still arrive.
struct EndInspection {
  HostToken token;
};

BOOST_DESCRIBE_STRUCT(MetricsDestination, (), (protocol, host, port))
BOOST_DESCRIBE_STRUCT(SendMetrics, (), (to, packets))
BOOST_DESCRIBE_STRUCT(MetricsDumpRequested, (), ())
BOOST_DESCRIBE_STRUCT(InspectProcess, (), (token, what, duration, as_text, unit, follow))
BOOST_DESCRIBE_STRUCT(ProcessInspected, (), (token, bytes, more, error, figures))
BOOST_DESCRIBE_STRUCT(ContinueInspection, (), (token))
BOOST_DESCRIBE_STRUCT(EndInspection, (), (token))

}  // namespace core::world

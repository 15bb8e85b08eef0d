// The network as core sees it: datagrams, byte streams, names.
//
// A stream's id is chosen by whoever makes it: core for those it opens (even numbers), the shell for those
// it accepts (odd numbers). An id is never used twice. After StreamClosed, or once CloseStream was sent,
// nothing more is said of that stream by either side; what was sent before CloseStream is still delivered.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>

#include "core/base/address.hpp"
#include "core/base/strong.hpp"

namespace core::world {

using StreamId = base::Strong<struct StreamIdTag>;
using ResolveToken = base::Strong<struct ResolveTokenTag>;

enum class Listener { rpc, serf, http };
BOOST_DESCRIBE_ENUM(Listener, rpc, serf, http)

/// Event: a datagram reached the Serf port.
struct DatagramReceived {
  Address from;
  std::string bytes;
};
/// Effect: sent from the Serf port. May be lost, without a word.
struct SendDatagram {
  Address to;
  std::string bytes;
};
/// Event: somebody connected to one of our ports.
struct StreamAccepted {
  StreamId stream;
  Listener listener = Listener::rpc;
  Address peer;
};
/// Event: somebody would connect to one of our ports and could not. `peer` is set where that is known: not when the
/// system has no descriptor left for the connection.
struct ConnectionRefused {
  Listener listener = Listener::rpc;
  Address peer;
  std::string reason;
};
/// Effect: connect. Answered by StreamConnected or by StreamClosed.
struct OpenStream {
  StreamId stream;
  Address to;
};
struct StreamConnected {
  StreamId stream;
};
/// Effect: connect, and speak TLS. Answered by StreamConnected when somebody listens there, then by StreamSecured: only
/// then may anything be sent. StreamClosed between the two: the other side does not speak TLS.
struct OpenTlsStream {
  StreamId stream;
  Address to;
};
/// Event: a stream speaks TLS from here on, one that we opened with OpenTlsStream or one whose other side began it. The
/// shell judges signatures, dates and authorities; whether `names` may speak to us is for core to say.
struct StreamSecured {
  StreamId stream;
  std::vector<std::string> names;  // of the other side's certificate: the common name, then the DNS names
  std::string problem;             // why that certificate is not to be trusted, in Go's words; empty: it is valid
  std::string chain{};             // the certificates as shown, in PEM
};
/// Effect: from now on, all ports show this chain, in PEM, for the key that the agent has.
struct UseCertificate {
  std::string chain;
};
BOOST_DESCRIBE_STRUCT(UseCertificate, (), (chain))

/// How an agent speaks on its RPC port, and to others'.
struct RpcTls {
  bool enabled = false;
  bool upgrade = false;       // those who do not speak TLS are spoken to as well
  bool verify_names = false;  // certificates name a role and a region: "server.global.nomad"
};
struct StreamReceived {
  StreamId stream;
  std::string bytes;
};
/// Event: the stream could not be opened, or ended. `reason` is the system's text
/// ("connect: connection refused"), or "EOF" when the peer closed in order.
struct StreamClosed {
  StreamId stream;
  std::string reason;
};
struct SendStream {
  StreamId stream;
  std::string bytes;
};
struct CloseStream {
  StreamId stream;
};
/// Effect: look a host name up. `name` has no port. One of the form "_service._tcp.domain" stands for its SRV records.
struct ResolveName {
  ResolveToken token;
  std::string name;
};
/// Event: the addresses (port 0 where the source names none), or why there are none.
struct NameResolved {
  ResolveToken token;
  std::vector<Address> addresses;
  std::string error;
};
BOOST_DESCRIBE_STRUCT(DatagramReceived, (), (from, bytes))
BOOST_DESCRIBE_STRUCT(SendDatagram, (), (to, bytes))
BOOST_DESCRIBE_STRUCT(StreamAccepted, (), (stream, listener, peer))
BOOST_DESCRIBE_STRUCT(ConnectionRefused, (), (listener, peer, reason))
BOOST_DESCRIBE_STRUCT(OpenStream, (), (stream, to))
BOOST_DESCRIBE_STRUCT(StreamConnected, (), (stream))
BOOST_DESCRIBE_STRUCT(OpenTlsStream, (), (stream, to))
BOOST_DESCRIBE_STRUCT(StreamSecured, (), (stream, names, problem, chain))
BOOST_DESCRIBE_STRUCT(RpcTls, (), (enabled, upgrade, verify_names))
BOOST_DESCRIBE_STRUCT(StreamReceived, (), (stream, bytes))
BOOST_DESCRIBE_STRUCT(StreamClosed, (), (stream, reason))
BOOST_DESCRIBE_STRUCT(SendStream, (), (stream, bytes))
BOOST_DESCRIBE_STRUCT(CloseStream, (), (stream))
BOOST_DESCRIBE_STRUCT(ResolveName, (), (token, name))
BOOST_DESCRIBE_STRUCT(NameResolved, (), (token, addresses, error))

}  // namespace core::world

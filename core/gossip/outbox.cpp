#include "core/gossip/outbox.hpp"

#include <cstring>
#include <utility>

#include "core/base/check.hpp"

namespace core::gossip {
namespace {

// Below it packets hardly shrink, and trying takes longer than sending the few bytes.
constexpr std::size_t worth_compressing_bytes = 512;
constexpr std::size_t most_remembered_bytes = 8 << 10;

}  // namespace

Outbox::Outbox(const Config& config) : config_(config) {
  for (const std::string& key : config.keys)
    check(security_.keyring.add(key).has_value(), "the configured gossip keys are valid");
  check(config.label.size() <= wire::serf::max_label_bytes, "a label has at most 255 bytes");
  security_.label = config.label;
  security_.skip_label_check = config.skip_label_check;
  security_.verify_incoming = config.verify_incoming;
  security_.verify_outgoing = config.verify_outgoing;
}

wire::serf::Nonce Outbox::nonce(Turn& turn) const {
  wire::serf::Nonce nonce{};
  if (!security_.seals()) return nonce;
  const std::uint64_t first = turn.rng.next();
  const std::uint64_t second = turn.rng.next();
  std::memcpy(nonce.data(), &first, sizeof first);
  std::memcpy(nonce.data() + sizeof first, &second, nonce.size() - sizeof first);
  return nonce;
}

std::size_t Outbox::packet_room() const {
  const std::size_t overhead = security_.datagram_overhead();
  return config_.profile.packet_bytes > overhead ? config_.profile.packet_bytes - overhead : 0;
}

const std::string& Outbox::compressed(const std::string& message) {
  if (last_packed_.empty() || message != last_plain_) {
    last_packed_ = wire::serf::compress(message);
    last_plain_ = message;
  }
  return last_packed_;
}

void Outbox::send(Turn& turn, const Address& to, std::string packet, bool crc) {
  if (config_.compress && packet.size() >= worth_compressing_bytes)
    if (const std::string& packed = compressed(packet); packed.size() < packet.size()) packet = packed;
  std::string bytes = wire::serf::wrap_packet(std::move(packet), {false, crc}, security_, nonce(turn));
  counts_.udp_sent.add(static_cast<double>(bytes.size()));
  turn.out.push_back(SendDatagram{to, std::move(bytes)});
}

void Outbox::write(Turn& turn, StreamId stream, std::string message, wire::serf::StreamEnd from) {
  const bool is_small = message.size() <= most_remembered_bytes;
  if (config_.compress && is_small) message = compressed(message);
  std::string bytes =
      wire::serf::wrap_stream(std::move(message), from, config_.compress && !is_small, security_, nonce(turn));
  counts_.tcp_sent.add(static_cast<double>(bytes.size()));
  turn.out.push_back(SendStream{stream, std::move(bytes)});
}

}  // namespace core::gossip

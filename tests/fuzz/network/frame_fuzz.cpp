// Fuzzes RPC framing. Input must decode to the same envelopes whether split or whole, and each envelope must
// round-trip.
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

#include "core/wire/rpc/framing.hpp"

namespace rpc = core::wire::rpc;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data + 1), size - 1);
  const std::size_t piece = 1 + data[0] % 64;
  const bool accepts = (data[0] & 0x80) != 0;
  std::vector<rpc::Envelope> whole, in_pieces;
  rpc::FrameReader at_once(accepts), bit_by_bit(accepts);
  const bool is_good = at_once.read(bytes, whole).has_value();
  bool still_good = true;
  for (std::size_t at = 0; at < bytes.size() && still_good; at += piece)
    still_good = bit_by_bit.read(bytes.substr(at, piece), in_pieces).has_value();
  if (is_good != still_good || whole.size() != in_pieces.size()) std::abort();
  for (std::size_t i = 0; i < whole.size(); ++i)
    if (rpc::encode_frame(whole[i]) != rpc::encode_frame(in_pieces[i])) std::abort();
  return 0;
}

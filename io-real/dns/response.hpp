// Writes DNS responses (RFC 1035 §4.1).
#pragma once

#include <cstddef>
#include <string>

#include "core/world/dns.hpp"
#include "io-real/dns/parser.hpp"

namespace io_real::dns {

/// The largest UDP response to `query`: 512 bytes, or what it asks for with EDNS.
std::size_t datagram_limit(const Message& query);
/// Returns a response of at most `limit` bytes. It repeats the question in the case in which it was sent.
std::string encode_response(const Message& query, const core::world::AnswerDns& answer, std::size_t limit);
/// Returns a response without records.
std::string encode_error(const Message& query, Rcode rcode);

}  // namespace io_real::dns

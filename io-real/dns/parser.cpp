#include "io-real/dns/parser.hpp"

// Without this, ldns redefines `bool`, `true` and `false`.
#define HAVE_STDBOOL_H 1
#include <ldns/ldns.h>

#include <algorithm>
#include <memory>

#include "io-real/host/system/library.hpp"

namespace io_real::dns {

struct Parser::Ldns {
  Ldns() {
    library.find(wire2pkt, "ldns_wire2pkt");
    library.find(pkt_free, "ldns_pkt_free");
    library.find(pkt_question, "ldns_pkt_question");
    library.find(pkt_arcount, "ldns_pkt_arcount");
    library.find(pkt_tsig, "ldns_pkt_tsig");
    library.find(pkt_edns_udp_size, "ldns_pkt_edns_udp_size");
    library.find(pkt_edns_version, "ldns_pkt_edns_version");
    library.find(pkt_edns_do, "ldns_pkt_edns_do");
    library.find(rr_list_rr, "ldns_rr_list_rr");
    library.find(rr_owner, "ldns_rr_owner");
    library.find(rr_get_type, "ldns_rr_get_type");
    library.find(rr_get_class, "ldns_rr_get_class");
    library.find(rdf_data, "ldns_rdf_data");
    library.find(rdf_size, "ldns_rdf_size");
  }

  host::Library library{{"libldns.so.3"}, "libldns3"};
  decltype(&::ldns_wire2pkt) wire2pkt{};
  decltype(&::ldns_pkt_free) pkt_free{};
  decltype(&::ldns_pkt_question) pkt_question{};
  decltype(&::ldns_pkt_arcount) pkt_arcount{};
  decltype(&::ldns_pkt_tsig) pkt_tsig{};
  decltype(&::ldns_pkt_edns_udp_size) pkt_edns_udp_size{};
  decltype(&::ldns_pkt_edns_version) pkt_edns_version{};
  decltype(&::ldns_pkt_edns_do) pkt_edns_do{};
  decltype(&::ldns_rr_list_rr) rr_list_rr{};
  decltype(&::ldns_rr_owner) rr_owner{};
  // These return C enums with any 16-bit value, which a C++ enum may not hold.
  unsigned (*rr_get_type)(const ldns_rr*){};
  unsigned (*rr_get_class)(const ldns_rr*){};
  decltype(&::ldns_rdf_data) rdf_data{};
  decltype(&::ldns_rdf_size) rdf_size{};
};

std::uint16_t number_at(std::string_view bytes, std::size_t offset) {
  return static_cast<std::uint16_t>(static_cast<unsigned char>(bytes[offset]) * 256U +
                                    static_cast<unsigned char>(bytes[offset + 1]));
}

void append_number(std::string& out, std::size_t number) {
  out += static_cast<char>(number >> 8U);
  out += static_cast<char>(number);
}

std::expected<Parser, std::string> Parser::load() {
  static const Ldns ldns;
  if (!ldns.library.error().empty()) return std::unexpected(ldns.library.error());
  return Parser(ldns);
}

std::optional<Message> Parser::parse(std::string_view bytes) const {
  if (bytes.size() < header_bytes) return std::nullopt;
  Message out{number_at(bytes, 0), number_at(bytes, 2)};
  const std::uint16_t questions = number_at(bytes, LDNS_QDCOUNT_OFF);
  const std::uint16_t additional = number_at(bytes, LDNS_ARCOUNT_OFF);
  if (questions != 1) return out;
  ldns_pkt* parsed = nullptr;
  if (ldns_->wire2pkt(&parsed, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size()) != LDNS_STATUS_OK)
    return out;
  const std::unique_ptr<ldns_pkt, void (*)(ldns_pkt*)> owner(parsed, ldns_->pkt_free);
  // ldns takes OPT and TSIG records out of the additional section.
  const int opt_records = additional - ldns_->pkt_arcount(parsed) - (ldns_->pkt_tsig(parsed) != nullptr ? 1 : 0);
  if (opt_records > 1) return out;
  if (opt_records == 1) {
    out.edns_bytes = ldns_->pkt_edns_udp_size(parsed);
    out.edns_version = ldns_->pkt_edns_version(parsed);
    out.dnssec_ok = ldns_->pkt_edns_do(parsed);
  }
  const ldns_rr* const question = ldns_->rr_list_rr(ldns_->pkt_question(parsed), 0);
  const ldns_rdf* const name = ldns_->rr_owner(question);
  out.name.assign(reinterpret_cast<const char*>(ldns_->rdf_data(name)), ldns_->rdf_size(name));
  out.type = static_cast<std::uint16_t>(ldns_->rr_get_type(question));
  out.class_ = static_cast<std::uint16_t>(ldns_->rr_get_class(question));
  return out;
}

std::vector<std::string> Message::labels() const {
  std::vector<std::string> out;
  for (std::size_t at = 0; at < name.size() && name[at] != 0; at += out.back().size() + 1)
    out.push_back(name.substr(at + 1, static_cast<unsigned char>(name[at])));
  return out;
}

Rcode Message::rejection() const {
  constexpr unsigned opcode_bits = 0x7800;
  if ((flags & opcode_bits) != 0) return Rcode::not_implemented;
  if (name.empty()) return Rcode::format_error;
  if (edns_version != 0) return Rcode::bad_version;
  const bool is_transfer = type == LDNS_RR_TYPE_AXFR || type == LDNS_RR_TYPE_IXFR;
  return class_ != LDNS_RR_CLASS_IN || is_transfer ? Rcode::refused : Rcode::no_error;
}

bool Message::responds_to(const Message& query) const {
  if (!is_response() || id != query.id) return false;
  // Some servers omit the question from an error, or truncate in the middle of a record.
  if (name.empty()) return is_truncated() || (rcode() != Rcode::no_error && rcode() != Rcode::no_such_name);
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  return type == query.type && class_ == query.class_ && std::ranges::equal(name, query.name, {}, lower, lower);
}

}  // namespace io_real::dns

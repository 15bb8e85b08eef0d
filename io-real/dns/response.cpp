#include "io-real/dns/response.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace io_real::dns {
namespace {

namespace world = core::world;

constexpr std::size_t plain_datagram_bytes = 512;
constexpr std::size_t edns_datagram_bytes = 1232;
constexpr std::size_t max_datagram_bytes = 65507;
constexpr std::size_t opt_record_bytes = 11;
constexpr std::size_t opt_type = 41;
constexpr std::size_t class_internet = 1;
constexpr std::size_t max_label_bytes = 63;
constexpr std::size_t max_name_bytes = 253;
constexpr std::size_t pointer_to_question = 0xc000 + header_bytes;

constexpr unsigned response_flag = 0x8000;
constexpr unsigned authoritative_flag = 0x0400;
constexpr unsigned truncated_flag = 0x0200;
constexpr unsigned recursion_available_flag = 0x0080;
constexpr unsigned copied_flags = 0x7910;  // the opcode, RD and CD
constexpr unsigned dnssec_ok_flag = 0x8000;

class ResponseWriter {
 public:
  ResponseWriter(const Message& query, std::size_t limit, std::uint32_t ttl)
      : query_(query), limit_(limit - (query.edns_bytes ? opt_record_bytes : 0)), ttl_(ttl) {
    out_.reserve(plain_datagram_bytes);
    out_.resize(header_bytes);
    if (query.name.empty()) return;
    out_ += query.name;
    append_number(out_, query.type);
    append_number(out_, query.class_);
  }

  /// Adds the next section, and returns false if some of it did not fit. Skips a record with an invalid name, which a
  /// job can register as its address.
  bool add_section(const std::vector<world::DnsRecord>& records) {
    std::size_t& count = counts_.at(sections_++);
    for (const world::DnsRecord& record : records) {
      const std::size_t start = out_.size();
      const bool is_valid = add(record);
      if (is_valid && out_.size() <= limit_) {
        ++count;
        continue;
      }
      out_.resize(start);
      if (is_valid) return false;
    }
    return true;
  }

  std::string finish(Rcode rcode, unsigned flags) {
    const auto code = static_cast<unsigned>(rcode);
    if (query_.edns_bytes) {
      ++counts_.back();
      out_ += '\0';
      append_number(out_, opt_type);
      append_number(out_, edns_datagram_bytes);
      add_long((code >> 4U << 24U) | (query_.dnssec_ok ? dnssec_ok_flag : 0));
      append_number(out_, 0);
    }
    std::string header;
    append_number(header, query_.id);
    append_number(header, response_flag | flags | (query_.flags & copied_flags) | (code & 0xfU));
    append_number(header, query_.name.empty() ? 0 : 1);
    for (const std::size_t count : counts_) append_number(header, count);
    std::ranges::copy(header, out_.begin());
    return std::move(out_);
  }

 private:
  void add_long(std::uint32_t number) {
    append_number(out_, number >> 16U);
    append_number(out_, number);
  }

  bool add_name(std::string_view name) {
    if (name.size() > max_name_bytes) return false;
    while (!name.empty()) {
      const std::string_view label = name.substr(0, name.find('.'));
      if (label.empty() || label.size() > max_label_bytes) return false;
      out_ += static_cast<char>(label.size());
      out_ += label;
      name.remove_prefix(std::min(label.size() + 1, name.size()));
    }
    out_ += '\0';
    return true;
  }

  bool add_data(const world::DnsRecord& record) {
    if (record.type == world::dns_type::srv) {
      append_number(out_, 1);  // priority
      append_number(out_, 1);  // weight
      append_number(out_, record.address.port);
      return add_name(record.target);
    }
    if (record.type == world::dns_type::ns) return add_name(record.target);
    if (record.type != world::dns_type::soa) {
      out_ += record.address.ip;
      return true;
    }
    if (!add_name(record.name) || !add_name("hostmaster." + record.name)) return false;
    // The serial number and the three timers are for secondary servers, which this zone cannot have.
    for (const std::uint32_t number : {1U, 3600U, 600U, 86400U, ttl_}) add_long(number);
    return true;
  }

  bool add(const world::DnsRecord& record) {
    if (record.name.empty())
      append_number(out_, pointer_to_question);
    else if (!add_name(record.name))
      return false;
    append_number(out_, record.type);
    append_number(out_, class_internet);
    add_long(ttl_);
    append_number(out_, 0);
    const std::size_t start = out_.size();
    if (!add_data(record)) return false;
    out_[start - 2] = static_cast<char>((out_.size() - start) >> 8U);
    out_[start - 1] = static_cast<char>(out_.size() - start);
    return true;
  }

  const Message& query_;
  std::size_t limit_;
  std::uint32_t ttl_;
  std::string out_;
  std::array<std::size_t, 3> counts_{};
  std::size_t sections_ = 0;
};

Rcode rcode_of(world::DnsCode code) {
  if (code == world::DnsCode::no_error) return Rcode::no_error;
  if (code == world::DnsCode::no_such_name) return Rcode::no_such_name;
  return code == world::DnsCode::refused ? Rcode::refused : Rcode::server_failure;
}

}  // namespace

std::size_t datagram_limit(const Message& query) {
  return std::clamp<std::size_t>(query.edns_bytes.value_or(0), plain_datagram_bytes, max_datagram_bytes);
}

std::string encode_response(const Message& query, const world::AnswerDns& answer, std::size_t limit) {
  const Rcode rcode = rcode_of(answer.code);
  unsigned flags = answer.recursion_available ? recursion_available_flag : 0;
  if (rcode == Rcode::no_error || rcode == Rcode::no_such_name) flags |= authoritative_flag;
  // A truncated response keeps the records that fit, for resolvers without TCP. Missing additional records do not make
  // it truncated (RFC 2181 §9).
  ResponseWriter writer(query, limit, answer.ttl_seconds);
  if (writer.add_section(answer.answers) && writer.add_section(answer.authority))
    writer.add_section(answer.additional);
  else
    flags |= truncated_flag;
  return writer.finish(rcode, flags);
}

std::string encode_error(const Message& query, Rcode rcode) {
  return ResponseWriter(query, plain_datagram_bytes, 0).finish(rcode, 0);
}

}  // namespace io_real::dns

#include "io-real/telemetry/pprof.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string_view>

#include <fmt/format.h>

#include "io-real/net/http/gzip.hpp"

namespace io_real::telemetry {
namespace {

std::string varint(std::uint64_t value) {
  std::string out;
  for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
  return out + static_cast<char>(value);
}
std::string field(std::uint64_t number, std::uint64_t value) { return varint(number << 3) + varint(value); }
std::string field(std::uint64_t number, const std::string& bytes) {
  return varint(number << 3 | 2) + varint(bytes.size()) + bytes;
}

// Field numbers of the protobuf message Profile.
constexpr std::uint64_t sample_type_field = 1, sample_field = 2, mapping_field = 3, location_field = 4,
                        function_field = 5, string_field = 6, time_field = 9, duration_field = 10,
                        period_type_field = 11, period_field = 12, comment_field = 13;

// Builds the profile's tables of strings, locations and functions. Each entry is written once and referenced by ID.
class ProfileTables {
 public:
  ProfileTables() { string(""); }

  std::uint64_t string(const std::string& text) {
    const auto [entry, is_new] = strings_.emplace(text, strings_.size());
    if (is_new) bytes_ += field(string_field, text);
    return entry->second;
  }
  std::uint64_t location(const std::string& name) {
    std::uint64_t& id = by_name_[name];
    if (id != 0) return id;
    id = ++last_id_;
    const std::string line = line_in(name);
    bytes_ += field(location_field, field(1, id) + line);
    return id;
  }
  std::uint64_t location(std::uint64_t address, const Profile& profile) {
    const std::vector<Mapping>& mappings = profile.mappings;
    std::uint64_t& id = by_address_[address];
    if (id != 0) return id;
    id = ++last_id_;
    std::uint64_t mapping_id = 0;
    for (std::size_t i = 0; i < mappings.size(); ++i)
      if (mappings[i].start <= address && address < mappings[i].limit) mapping_id = i + 1;
    const auto name = profile.functions.find(address);
    const std::string line = name == profile.functions.end() ? "" : line_in(name->second);
    bytes_ += field(location_field, field(1, id) + field(2, mapping_id) + field(3, address) + line);
    return id;
  }
  const std::string& bytes() const { return bytes_; }

 private:
  // Encodes the `line` field of a location. A function's ID is the index of its name in the string table. The name is
  // written mangled, and pprof demangles it.
  std::string line_in(const std::string& function) {
    const std::uint64_t id = string(function);
    if (functions_.insert(id).second) bytes_ += field(function_field, field(1, id) + field(2, id) + field(3, id));
    return field(4, field(1, id));
  }

  std::set<std::uint64_t> functions_;
  std::string bytes_;
  std::map<std::string, std::uint64_t> strings_;
  std::map<std::string, std::uint64_t> by_name_;
  std::map<std::uint64_t, std::uint64_t> by_address_;
  std::uint64_t last_id_ = 0;
};

}  // namespace

std::string encode(const Profile& profile) {
  ProfileTables tables;
  const std::string type = field(1, tables.string(profile.type)) + field(2, tables.string(profile.unit));
  const core::Duration began = std::chrono::system_clock::now().time_since_epoch() - profile.duration;
  std::string out =
      field(sample_type_field, type) + field(period_type_field, type) + field(period_field, profile.period);
  out += field(time_field, static_cast<std::uint64_t>(began.count()));
  out += field(duration_field, static_cast<std::uint64_t>(profile.duration.count()));
  out += field(comment_field, tables.string(profile.comment));
  std::uint64_t id = 0;
  for (const Mapping& one : profile.mappings)
    out += field(mapping_field, field(1, ++id) + field(2, one.start) + field(3, one.limit) + field(4, one.offset) +
                                    field(5, tables.string(one.file)) + field(7, 1));  // field 7 is has_functions
  for (const Profile::Sample& sample : profile.samples) {
    std::string stack;
    for (const std::string& name : sample.names) stack += varint(tables.location(name));
    for (const std::uint64_t address : sample.addresses) stack += varint(tables.location(address, profile));
    out += field(sample_field, field(1, stack) + field(2, sample.value));
  }
  return net::http::gzip(out + tables.bytes());
}

std::string as_text(Profile profile) {
  std::ranges::stable_sort(profile.samples, std::greater{}, &Profile::Sample::value);
  std::string out = fmt::format("# {}\n# {} ({})\n", profile.comment, profile.type, profile.unit);
  for (const Profile::Sample& sample : profile.samples)
    out += fmt::format("{} {}\n", sample.value, fmt::join(sample.names.rbegin(), sample.names.rend(), ": "));
  return out;
}

}  // namespace io_real::telemetry
